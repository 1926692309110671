// For the other packages of Aspen. Any release may change or remove these names.
export { salvageDocument } from "./document-repair.ts";
