// For the other packages of Aspen. Any release may change or remove these names.
export { salvageDocument, salvageKeys } from "./document-repair.ts";
export { copyClosedFile } from "./sqlite-store.ts";
export { SqliteStore } from "./sqlite-store.ts";
