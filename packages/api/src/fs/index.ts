/** The former place of `@aspenjs/runtime/fs`. All its names are deprecated. */
export * from "./deprecated.ts";
