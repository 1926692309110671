// For the other packages of Aspen. Any release may change or remove these names.
export { resolveNodeConfig } from "./node-config.ts";
export { DRIFT_BOUNDS_DEFAULT, driftBoundsProblem } from "./observation/clock-estimate.ts";
