// For the other packages of Aspen. Any release may change or remove these names.
export { deepEqual, equal, fail, isDeepEqual, notEqual, ok, rejects, show } from "./assertions.ts";
