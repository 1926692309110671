import type {
  LogIndex,
  LogStore,
  NodeId,
  PeerId,
  StateMachine,
  StorageFault,
  StoredMembership,
  Term,
  Transport,
} from "@aspenjs/ports";
import type { Clock, Logger, Random } from "@aspenjs/runtime";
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

/**
 * Callbacks for changes of a node. They run inside the node's own work, so they must return soon and not call the node.
 */
export interface RaftListener {
  onRoleChanged?(role: RoleKind, term: Term, leader: NodeId | undefined): void;
  /** Called with the new membership in force, whether it is committed or not. */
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
  /**
   * Returns how much longer than an election timeout a leader, or its quorum, may be silent at the moment. @internal
   */
  readonly electionGraceMs?: () => number;
  /** Is called when a follower asks for a read index, which shows that its clients are waiting. @internal */
  readonly onForwardedRead?: () => void;
  /** Runs the work on one chunk of a snapshot, and may first let it wait for requests. @internal */
  readonly background?: { run<Value>(slice: () => Promise<Value>): Promise<Value> };
  /** Is asked before each write to the log, and returns a fault if the files of the log are gone. @internal */
  readonly findLoss?: (() => StorageFault | undefined) | undefined;
  /** Keeps other nodes from filling the disk of this one. Without it, the node stores whatever it is sent. */
  readonly room?: {
    /**
     * Whether there is room for a message with entries. `false` drops the message, and the leader sends it again later.
     */
    admitEntries(byteLength: number): boolean;
    /** Rejects if a snapshot of this size cannot be received and installed. */
    admitSnapshot(byteLength: number): Promise<void>;
  };
}

/** The id of a node, and the timings and limits that differ from the defaults. */
export interface RaftNodeOptions {
  readonly nodeId: NodeId;
  /**
   * The names under which the node's two protocols, for messages and for snapshots, are registered on the transport.
   */
  readonly messageProtocol?: string;
  readonly snapshotProtocol?: string;
  readonly tickMs?: number;
  readonly heartbeatMs?: number;
  readonly electionMsMin?: number;
  readonly electionMsMax?: number;
  /**
   * The longest delay before a follower campaigns after its connection to the leader breaks. 0 disables this fast
   * failover.
   */
  readonly failoverMsMax?: number;
  /** Enables leader leases. Each lease is shortened by this time, to allow for clocks that run at unequal rates. */
  readonly leaseDriftMs?: number;
  /** The log is compacted when this many entries, or `compactionBytes`, can be removed from it. */
  readonly compactionEntries?: number;
  readonly compactionBytes?: number;
  /** Entries that compaction leaves in the log, for followers that are slightly behind. */
  readonly retainedEntriesMin?: number;
  /**
   * The most bytes that the retained entries may take. The default is `compactionBytes`, and on a node with few writes
   * 1 KiB for each entry of `retainedEntriesMin`.
   */
  readonly retainedBytesMax?: number;
  /** The most entries in one append message and, in the next field, the most messages under way to one follower. */
  readonly messageEntriesMax?: number;
  readonly inflightMessagesMax?: number;
  /**
   * The most writes and, in the next field, reads that may wait for consensus. Further callers get
   * `resource_exhausted`.
   */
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
  const timing = resolveOptions(options);
  const { tickMs, compactionEntries, compactionBytes, retained, proposalsMax, readsMax, core } = timing;
  const { messageProtocol, snapshotProtocol } = timing;
  if (messageProtocol === snapshotProtocol) return "messages and snapshots have different protocols";
  if (tickMs < 1) return "a tick is at least a millisecond";
  if (compactionEntries < 1 || compactionBytes < 1) return "a compaction is of at least one entry and one byte";
  if (retained.entries < 0 || retained.bytes < 0) return "the entries that stay in the log are not negative";
  if (proposalsMax < 1 || readsMax < 1) return "at least one write and one read may wait";
  // Followers refuse a message with more entries than this, so they would never catch up.
  const entriesMax = messageLimits.entriesMax;
  if (core.messageEntriesMax > entriesMax) return `a message has at most ${entriesMax} entries`;
  return raftConfigProblem(core);
}

/** Fills in the defaults, and converts milliseconds to ticks. It does not check that the settings fit together. */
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
    // The core retains nothing by itself, because `Compactor` already leaves the retained entries out, by number and
    // size.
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
