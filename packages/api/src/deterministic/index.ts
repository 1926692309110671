/** This entry point has moved to `@aspenjs/runtime/deterministic`. All its names are deprecated. */
export * from "./deprecated.ts";
