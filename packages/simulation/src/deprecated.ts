// Earlier releases exported these names from `@aspenjs/simulation`.
export { /** @deprecated Internal. */ FAULTS } from "./faults/fault-catalogue.ts";
export type { /** @deprecated Internal. */ Fault } from "./faults/fault.ts";
export type { /** @deprecated Internal. */ FaultOutcome } from "./faults/fault.ts";
export type { /** @deprecated Internal. */ FaultTarget } from "./faults/fault.ts";
export type { /** @deprecated Internal. */ FaultTarget as Scene } from "./faults/fault.ts";
export type { /** @deprecated Internal. */ Undo } from "./faults/fault.ts";
export type { /** @deprecated Internal. */ OperationName } from "./operator/operator-tasks.ts";
export { /** @deprecated Internal. */ OPERATIONS } from "./operator/operator-tasks.ts";
export { /** @deprecated Internal. */ FAULT_POINTS } from "./options/parse-run-options.ts";
export { /** @deprecated Internal. */ sumMetrics } from "./run/run-metrics.ts";
