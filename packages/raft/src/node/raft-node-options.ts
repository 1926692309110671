import type {
  Clock,
  Logger,
  LogIndex,
  LogStore,
  NodeId,
  PeerId,
  Random,
  StateMachine,
  StorageFault,
  StoredMembership,
  Term,
  Transport,
} from "@aspenjs/api";
import { raftConfigProblem, RAFT_CONFIG_DEFAULTS, type RaftConfig } from "../core/config.ts";
import type { RoleKind } from "../core/roles/role.ts";
import { messageLimits } from "../wire/message-codec.ts";
import { limits } from "./limits.ts";
import type { Retention } from "./log/log-retention.ts";

/** Maps node ids to peer ids and back. */
export interface RaftPeers {
  nodeIdOf(peerId: PeerId): NodeId | undefined;
  peerIdOf(nodeId: NodeId): PeerId | undefined;
}

/** Called within the node's turn: return soon, and do not call the node from here. */
export interface RaftListener {
  onRoleChanged?(role: RoleKind, term: Term, leader: NodeId | undefined): void;
  /** The membership in force, committed or not. */
  onMembershipChanged?(stored: StoredMembership): void;
  onApplied?(index: LogIndex): void;
  /** The node stopped because a disk failed or an invariant broke. Find the reason before you restart it. */
  onFailed?(failure: RaftFailure): void;
}

/** Why a node has stopped by itself: a fault of its storage, or a bug. */
export type RaftFailure =
  | { readonly kind: "storage"; readonly fault: StorageFault }
  | { readonly kind: "bug"; readonly error: unknown };

/** The log, state machine, transport and other ports that a node runs on. */
export interface RaftNodeDeps<Result> {
  readonly logStore: LogStore;
  readonly stateMachine: StateMachine<Result>;
  readonly transport: Transport;
  readonly peers: RaftPeers;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly listener?: RaftListener;
  /** For how much longer than an election timeout a leader, or its quorum, may be silent at the moment. @internal */
  readonly electionGraceMs?: () => number;
  /** Keeps other nodes from filling the disk of this one. Without it, the node stores whatever it is sent. */
  readonly room?: {
    /** `false` drops a message with entries, which the leader sends again later. */
    admitEntries(byteLength: number): boolean;
    /** Rejects if a snapshot of this size cannot be received and installed. */
    admitSnapshot(byteLength: number): Promise<void>;
  };
}

/** The id of a node, and the timings and limits that differ from the defaults. */
export interface RaftNodeOptions {
  readonly nodeId: NodeId;
  /** Protocol names on the transport. */
  readonly messageProtocol?: string;
  readonly snapshotProtocol?: string;
  readonly tickMs?: number;
  readonly heartbeatMs?: number;
  readonly electionMsMin?: number;
  readonly electionMsMax?: number;
  /** Delay of a fast failover after the connection to the leader breaks; 0 switches it off. */
  readonly failoverMsMax?: number;
  /** Enables leader leases. Each is shorter by this time, for clocks that run at unequal rates. */
  readonly leaseDriftMs?: number;
  /** The log is compacted when it can lose this many entries, or this many bytes. */
  readonly compactionEntries?: number;
  readonly compactionBytes?: number;
  /** Entries that compaction leaves in the log, for followers that are slightly behind. */
  readonly retainedEntriesMin?: number;
  /** Fewer stay when they take more than this. By default `compactionBytes`, and on a node with few writes 1 KiB for each. */
  readonly retainedBytesMax?: number;
  /** Entries in one append message, and messages under way to one follower. */
  readonly messageEntriesMax?: number;
  readonly inflightMessagesMax?: number;
  /** Writes that wait for consensus, and reads that do. Beyond it callers get `resource_exhausted`. */
  readonly proposalsMax?: number;
  readonly readsMax?: number;
}

const TICK_MS_DEFAULT = 10;

export interface RaftTiming {
  readonly tickMs: number;
  readonly compactionEntries: number;
  readonly compactionBytes: number;
  readonly retained: Retention;
  readonly quietRetainedBytes: number;
  readonly messageProtocol: string;
  readonly snapshotProtocol: string;
  readonly proposalsMax: number;
  readonly readsMax: number;
  readonly core: RaftConfig;
}

/** Names what is wrong with options; `undefined` when a node can be created with them. */
export function raftOptionsProblem(options: RaftNodeOptions): string | undefined {
  const { tickMs, compactionEntries, compactionBytes, retained, proposalsMax, readsMax, core } =
    resolveOptions(options);
  if (tickMs < 1) return "a tick is at least a millisecond";
  if (compactionEntries < 1 || compactionBytes < 1) return "a compaction is of at least one entry and one byte";
  if (retained.entries < 0 || retained.bytes < 0) return "the entries that stay in the log are not negative";
  if (proposalsMax < 1 || readsMax < 1) return "at least one write and one read may wait";
  // Followers refuse longer messages, and would never catch up.
  const entriesMax = messageLimits.entriesMax;
  if (core.messageEntriesMax > entriesMax) return `a message has at most ${entriesMax} entries`;
  return raftConfigProblem(core);
}

/** Converts milliseconds to ticks. The core asserts how settings relate. */
export function resolveOptions(options: RaftNodeOptions): RaftTiming {
  const tickMs = options.tickMs ?? TICK_MS_DEFAULT;
  const ticks = (durationMs: number) => Math.round(durationMs / tickMs);
  const failoverMsMax = options.failoverMsMax ?? 120;
  const core: RaftConfig = {
    ...RAFT_CONFIG_DEFAULTS,
    nodeId: options.nodeId,
    tickMs,
    heartbeatTicks: ticks(options.heartbeatMs ?? 100),
    electionTicksMin: ticks(options.electionMsMin ?? 750),
    electionTicksMax: ticks(options.electionMsMax ?? 1_500),
    failoverTicksMax: failoverMsMax === 0 ? 0 : Math.max(1, ticks(failoverMsMax)),
    lease:
      options.leaseDriftMs === undefined
        ? { kind: "disabled" }
        : { kind: "enabled", driftTicks: ticks(options.leaseDriftMs) },
    // The compactor retains entries by number and size. The core purges what it may.
    retainedEntriesMin: 0,
    messageEntriesMax: options.messageEntriesMax ?? RAFT_CONFIG_DEFAULTS.messageEntriesMax,
    inflightMessagesMax: options.inflightMessagesMax ?? RAFT_CONFIG_DEFAULTS.inflightMessagesMax,
  };
  const compactionBytes = options.compactionBytes ?? 64 * 1024 * 1024;
  const retainedEntries = options.retainedEntriesMin ?? RAFT_CONFIG_DEFAULTS.retainedEntriesMin;
  return {
    tickMs,
    compactionEntries: options.compactionEntries ?? 100_000,
    compactionBytes,
    retained: { entries: retainedEntries, bytes: options.retainedBytesMax ?? compactionBytes },
    quietRetainedBytes: options.retainedBytesMax ?? retainedEntries * limits.quietEntryBytes,
    messageProtocol: options.messageProtocol ?? "/aspen/raft/1",
    snapshotProtocol: options.snapshotProtocol ?? "/aspen/snapshot/1",
    proposalsMax: options.proposalsMax ?? limits.proposalsMax,
    readsMax: options.readsMax ?? limits.readsMax,
    core,
  };
}
