// For the other packages of Aspen. Any release may change or remove these names.
export { hasSoundPages } from "../sqlite/sound-pages.ts";
export { rebuildCatalog } from "./rebuild-catalog.ts";
