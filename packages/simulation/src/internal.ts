// For the other packages of Aspen. Any release may change or remove these names.
export { createCheckers } from "./checkers/all-checkers.ts";
export { WatchOrder } from "./checkers/clients/watch-order.ts";
export { AppliedHistory } from "./checkers/state/applied-history.ts";
export { SimulatedClient, ignoreAspenErrors } from "./cluster/simulated-client.ts";
export { SimulatedNode } from "./cluster/simulated-node.ts";
export { World, compileHashFunctions } from "./cluster/world.ts";
export { DocumentDisk } from "./disk/document-disk.ts";
export { SCAN_IN_SQL, entryOfRow } from "./disk/simulated-sql.ts";
export { VirtualStateDisk } from "./disk/state-disk.ts";
export { FAULTS, GENERAL_FAULTS } from "./faults/fault-catalogue.ts";
export { FaultInjector } from "./faults/fault-injector.ts";
export { drawFaultPlan } from "./faults/fault-plan.ts";
export { SimulatedProcess, TURN_US_MAX } from "./machine/simulated-process.ts";
export { OPERATIONS } from "./operator/operator-tasks.ts";
export { Operator } from "./operator/operator.ts";
export { FAULT_POINTS } from "./options/parse-run-options.ts";
export { sumMetrics } from "./run/run-metrics.ts";

export type { KeyVersion } from "./checkers/state/applied-history.ts";
export type { AppliedCommand } from "./checkers/state/shadow-state.ts";
export type { CrashKind } from "./cluster/simulated-node.ts";
export type { WorldOptions } from "./cluster/world.ts";
export type { Undo } from "./faults/fault.ts";
export type { Route } from "./network/virtual-network.ts";
export type { ClusterObserver } from "./observation/cluster-observer.ts";
