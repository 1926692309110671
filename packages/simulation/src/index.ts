/**
 * Deterministic simulation of whole clusters: production's nodes and clients on virtual time, a virtual network and
 * virtual disks. A seed decides everything that happens.
 * @packageDocumentation
 */
export { traceText } from "./observation/trace.ts";
export { drawRunOptions } from "./options/draw-run-options.ts";
export { createArtifact, parseArtifact } from "./run/run-artifact.ts";
export { shrinkRun } from "./run/shrink-run.ts";
export { simulateRun } from "./run/simulate-run.ts";
export { runScenario } from "./scenario/run-scenario.ts";
export { ScenarioCluster } from "./scenario/scenario-cluster.ts";
export { renderTimeline } from "./timeline/timeline.ts";

export type { StateDisk } from "./disk/state-disk.ts";
export type { PlannedFault } from "./faults/fault-plan.ts";
export type { TraceKind, TraceLine, Violation } from "./observation/trace.ts";
export type { RunChoices, RunOptions } from "./options/run-options.ts";
export type { ArtifactOptions, ReplayableRun, RunArtifact } from "./run/run-artifact.ts";
export type { RunMetrics } from "./run/run-metrics.ts";
export type { ShrinkOptions, ShrunkRun } from "./run/shrink-run.ts";
export type { RunEnvironment, RunReport } from "./run/simulate-run.ts";
export type { Scenario, ScenarioOptions, ScenarioReport } from "./scenario/run-scenario.ts";
