import type { NodeConfig } from "@aspenjs/cluster";
import type { DiskPace } from "../cluster/simulated-node.ts";
import type { PlannedFault } from "../faults/fault-plan.ts";
import type { RouteQuality } from "../network/network-conditions.ts";

/** Everything that decides a run. Plain data, so that it can be saved in an artifact. */
export interface RunOptions {
  readonly seed: number;
  readonly nodeCount: number;
  readonly clientCount: number;
  /** The number of clients that take locks. */
  readonly lockHolderCount: number;
  readonly watcherCount: number;
  /** The number of groups of keys. A call with several keys stays within one group. */
  readonly groupCount: number;
  /** The longest pause of a client between two calls. */
  readonly thinkMsMax: number;
  readonly config: Partial<NodeConfig>;
  /**
   * Each process of a node adds one of these to `config`, as in rolling restarts. If empty, all have equal settings.
   */
  readonly processSettings: readonly Partial<NodeConfig>[];
  /**
   * How far clocks may drift, in parts per million. `undefined` means a run without leader leases and no such bound.
   */
  readonly driftPpmMax: number | undefined;
  readonly quality: RouteQuality;
  readonly pace: DiskPace;
  /** The number of past revisions whose changes the state machine keeps for watchers. */
  readonly historyRevisionsMax: number;
  /** Duration of the chaos phase: many clients, and many faults at the same time. */
  readonly chaosMs: number;
  /** The faults of the chaos phase. */
  readonly plan: readonly PlannedFault[];
  /** Duration of the everyday phase: few calls, and one fault at a time. */
  readonly everydayMs: number;
  /** The faults of the everyday phase, with times from its start. A fault is late if the one before it took longer. */
  readonly mishaps: readonly PlannedFault[];
  /** Whether the fault points are active, which make the code under test take its rare paths often. */
  readonly hasFaultPoints: boolean;
}

/** Options that a caller may choose. The others are drawn from the seed. */
export interface RunChoices {
  readonly nodeCount?: number | undefined;
  readonly clientCount?: number | undefined;
  readonly chaosMs?: number | undefined;
  readonly everydayMs?: number | undefined;
  /** Names of the faults that may be injected. Default: all. */
  readonly faults?: readonly string[] | undefined;
}

/**
 * How long an unused client session lasts in a run. Production's hour would be longer than the whole run. This value is
 * longer than the first phase, which has many faults, so sessions expire only in the calm last phase.
 */
export const SESSION_IDLE_MS_MAX = 90_000;
