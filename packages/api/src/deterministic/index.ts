/** The former place of `@aspenjs/runtime/deterministic`. All its names are deprecated. */
export * from "./deprecated.ts";
