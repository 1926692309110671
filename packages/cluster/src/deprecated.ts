// Earlier releases exported these names from `@aspenjs/cluster`.
export { /** @deprecated Internal. */ resolveNodeConfig } from "./node-config.ts";
export { /** @deprecated Internal. */ DRIFT_BOUNDS_DEFAULT } from "./observation/clock-estimate.ts";
export { /** @deprecated Internal. */ driftBoundsProblem } from "./observation/clock-estimate.ts";
