// Earlier releases exported these names from `@aspenjs/cluster`.
export { /** @deprecated Internal. */ resolveNodeConfig } from "./foundation/node-config.ts";
export { /** @deprecated Internal. */ DRIFT_BOUNDS_DEFAULT } from "./core/observation/clock-estimate.ts";
export { /** @deprecated Internal. */ driftBoundsProblem } from "./core/observation/clock-estimate.ts";
