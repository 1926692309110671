/**
 * Runs scenarios, written as text, over cores, disks and messages that move only on command. This package tests itself with
 * them, and other packages can drive the core step by step.
 */
export { replay } from "./scenario.ts";
export { ScenarioCluster } from "./scenario-cluster.ts";
export { ScenarioDisk } from "./scenario-disk.ts";
export type { EffectObserver, Envelope, ScenarioNode } from "./scenario-cluster.ts";
