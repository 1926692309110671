// For the other packages of Aspen. Any release may change or remove these names.
export { News, waitFor } from "./document/news.ts";
export { coveringPrefixes } from "./document/scope.ts";
export { visibleChanges, visibleValue } from "./document/visible-changes.ts";
