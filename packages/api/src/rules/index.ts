/** This entry point has moved to `@aspenjs/kv-rules`. All its names are deprecated. */
export * from "./deprecated.ts";
