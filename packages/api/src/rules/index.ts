/** The former place of `@aspenjs/kv-rules`. All its names are deprecated. */
export * from "./deprecated.ts";
