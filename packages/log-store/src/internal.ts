// For the other packages of Aspen. Any release may change or remove these names.
export { encodeEntry } from "./rows/entry-codec.ts";
export { emptyHeader } from "./rows/log-header.ts";
