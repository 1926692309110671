import type { NodeId } from "@aspenjs/ports";
import { isNodeId } from "@aspenjs/ports/internal";
import { assert } from "@aspenjs/runtime/internal";

/**
 * The settings of the Raft core. Durations are in ticks, because the core has no clock. The code that runs the core
 * (the "shell") decides how long a tick is.
 */
export interface RaftConfig {
  readonly nodeId: NodeId;
  /** Length of a tick. Nodes tell each other durations in milliseconds, because their ticks may differ. */
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  /** An election starts after a number of ticks drawn from this range, again at every campaign. */
  readonly electionTicksMin: number;
  readonly electionTicksMax: number;
  /**
   * A follower whose connection to the leader breaks starts a pre-vote after at most this many ticks. 0 switches this fast
   * failover off. Ignored while leases are enabled, because a lease relies on voters that wait.
   */
  readonly failoverTicksMax: number;
  /**
   * Enables leader leases, with which a leader answers reads without asking a quorum. Each lease is shortened by
   * `driftTicks`, to allow for unequal clock rates.
   */
  readonly lease: { readonly kind: "disabled" } | { readonly kind: "enabled"; readonly driftTicks: number };
  /**
   * The longest time for which a voter promises a leader with a lease to keep out of elections. A node that restarts
   * waits as long before it votes, because it may have promised just before (R13). It must be equal on all nodes, so
   * `RaftNodeOptions` does not offer it.
   */
  readonly promiseMsMax: number;
  /** The most append messages that may be under way to one follower. */
  readonly inflightMessagesMax: number;
  /** The most payload bytes that may be under way to one follower. The append that reaches this bound may exceed it. */
  readonly inflightBytesMax: number;
  readonly messageEntriesMax: number;
  /** The most payload bytes in one append message. A larger entry is sent in a message of its own. */
  readonly messageBytesMax: number;
  /**
   * The most payload bytes in a probe, the append that searches for where a follower's log matches. A probe never
   * carries a larger entry, because it is repeated until the follower answers.
   */
  readonly probeBytesMax: number;
  /** The most reads that may wait for a quorum's confirmation or, on a follower, for the leader's answer. */
  readonly readsMax: number;
  /** Entries that compaction leaves in the log, so that a follower which is slightly behind needs no snapshot. */
  readonly retainedEntriesMin: number;
}

/** A configuration that needs only a `nodeId`, with elections after 750 to 1,500 ms. */
export const RAFT_CONFIG_DEFAULTS: Omit<RaftConfig, "nodeId"> = {
  tickMs: 10,
  heartbeatTicks: 10,
  electionTicksMin: 75,
  electionTicksMax: 150,
  failoverTicksMax: 12,
  lease: { kind: "disabled" },
  // This equals the default of the shortest election timeout, so the wait after a restart delays no election.
  promiseMsMax: 750,
  inflightMessagesMax: 32,
  inflightBytesMax: 4 * 1024 * 1024,
  messageEntriesMax: 1_000,
  messageBytesMax: 512 * 1024,
  probeBytesMax: 64 * 1024,
  readsMax: 10_000,
  retainedEntriesMin: 10_000,
};

/** Names a relation between settings that elections or leases need and that does not hold; `undefined` when all hold. */
export function raftConfigProblem(config: RaftConfig): string | undefined {
  return relationsOf(config).find(([holds]) => !holds)?.[1];
}

/** Asserts that the settings fit together. A violation is a bug of the caller. */
export function assertRaftConfig(config: RaftConfig): void {
  for (const [holds, relation] of relationsOf(config)) assert(holds, relation);
}

function relationsOf(config: RaftConfig): readonly (readonly [holds: boolean, relation: string])[] {
  const { heartbeatTicks, electionTicksMin, electionTicksMax, failoverTicksMax, lease } = config;
  return [
    [isNodeId(config.nodeId), "nodeId is a node id"],
    [config.tickMs >= 1, "a tick is at least a millisecond"],
    [heartbeatTicks >= 1, "a heartbeat is at least one tick"],
    [heartbeatTicks * 2 < electionTicksMin, "two heartbeats fit into the shortest election timeout"],
    [electionTicksMin < electionTicksMax, "the shortest election timeout is less than the longest"],
    [failoverTicksMax >= 0, "a failover delay is not negative"],
    [failoverTicksMax < electionTicksMin, "a failover delay is less than the shortest election timeout"],
    [config.promiseMsMax >= 0, "a promise is not negative"],
    [config.inflightMessagesMax >= 1, "inflightMessagesMax is at least 1"],
    [config.messageEntriesMax >= 1, "messageEntriesMax is at least 1"],
    [config.messageBytesMax >= 1, "messageBytesMax is at least 1"],
    [config.inflightBytesMax >= 1, "inflightBytesMax is at least 1"],
    [config.probeBytesMax >= 0, "probeBytesMax is not negative"],
    [config.readsMax >= 1, "readsMax is at least 1"],
    [config.retainedEntriesMin >= 0, "retainedEntriesMin is not negative"],
    ...(lease.kind === "disabled" ? [] : leaseRelations(lease.driftTicks, config)),
  ];
}

function leaseRelations(driftTicks: number, { electionTicksMin, heartbeatTicks }: RaftConfig) {
  return [
    [driftTicks >= 1, "a lease allows for at least one tick of drift"],
    [driftTicks < electionTicksMin - heartbeatTicks, "a lease lasts longer than a heartbeat"],
  ] as const;
}
