/** The former place of `@aspenjs/kv-rules/memory`. All its names are deprecated. */
export * from "./deprecated.ts";
