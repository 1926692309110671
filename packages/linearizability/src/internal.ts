// For the other packages of Aspen. Any release may change or remove these names.
export { findStaleReadViolation, type RevisionedCall } from "./stale-reads.ts";
