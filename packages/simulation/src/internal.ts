// For the other packages of Aspen. Any release may change or remove these names.
export { simulateCoordination } from "./coordination/simulate-coordination.ts";
export { simulateRestores } from "./deploys/restores/simulate-restores.ts";
export { simulateDeploys, simulateDiscovery } from "./deploys/simulate-deploys.ts";
export { simulateExpiry } from "./expiry/simulate-expiry.ts";
export { FAULTS } from "./faults/fault-catalogue.ts";
export { OPERATIONS } from "./operator/operator-tasks.ts";
export { FAULT_POINTS } from "./options/parse-run-options.ts";
export { sumMetrics } from "./run/run-metrics.ts";
