// For the other packages of Aspen. Any release may change or remove these names.
export { hasSoundPages, rebuildCatalog } from "./rebuild-catalog.ts";
