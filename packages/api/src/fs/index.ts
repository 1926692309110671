/** This entry point has moved to `@aspenjs/runtime/fs`. All its names are deprecated. */
export * from "./deprecated.ts";
