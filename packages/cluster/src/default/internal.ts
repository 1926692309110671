// For the other packages of Aspen. Any release may change or remove these names.
export { loadBackends, withBackends, type OwnBackends } from "./backends-module.ts";
