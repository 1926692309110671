import type { LogRetention } from "@aspenjs/data-directory";
import { LOG_RETENTION_DEFAULTS } from "@aspenjs/data-directory/internal";
import { limits as apiLimits } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import type { RaftNodeOptions } from "@aspenjs/raft";
import { raftOptionsProblem } from "@aspenjs/raft/internal";
import { AspenError } from "@aspenjs/runtime";
import { spaceSettingsProblem } from "../core/space/space-budget.ts";
import { limits } from "../limits.ts";

/** The settings of a node besides its parts. Every value has a default. */
export interface NodeConfig extends LogRetention {
  /** The unit in which consensus counts time. The other durations are rounded to it. */
  readonly tickMs: number;
  readonly heartbeatMs: number;
  readonly electionMsMin: number;
  readonly electionMsMax: number;
  /**
   * Longest random delay before a follower that lost its connection to the leader starts an election; 0 disables it.
   */
  readonly failoverMsMax: number;
  /** Subtracted from every leader lease, for clocks that run at different rates; `undefined` disables leader leases. */
  readonly leaseDriftMs: number | undefined;
  /** The log is compacted when it can drop this many entries. */
  readonly compactionEntries: number;
  /**
   * The memory that the node sizes its caches and unflushed changes for; at least 128 MiB. Connections and calls under
   * way take more. Default: 160 MiB in `open`, and elsewhere a cache of an eighth of what the process may use.
   * Without this setting, the unflushed changes of a large state may take up to a twelfth of what the process may use.
   */
  readonly memoryBytesMax?: number | undefined;
  /** The memory for caching entries of the state. By default it follows from `memoryBytesMax`. */
  readonly cacheBytesMax: number | undefined;
  /**
   * The most entries in one message to a follower. `inflightMessagesMax` limits how many such messages are unanswered
   * at a time.
   */
  readonly messageEntriesMax: number;
  readonly inflightMessagesMax: number;
  /**
   * The most writes of this node that may wait for consensus, and with `readsMax` the most reads. More are rejected.
   */
  readonly proposalsMax: number;
  readonly readsMax: number;
  /** Minimum time between a change of the membership and the next promotion that is not forced. */
  readonly membershipCooldownMs: number;
  /**
   * How many of the nodes that have a list of members vote. With a name for several nodes, it is also how many of them
   * must run at the first start. Default: the current number of voters, and at least 3.
   */
  readonly voters?: number | undefined;
  /**
   * With `false`, the node holds a copy of the data, and never gets a vote or founds a cluster. It joins only by
   * `formCluster`. Default `true`.
   */
  readonly voter?: boolean | undefined;
  /**
   * How long a node that stops may wait for other nodes to take over its vote and content, from 1,000 to 3,600,000.
   * Set it 6 s below the time after which the process is killed. Default 24,000.
   */
  readonly handOverMs?: number | undefined;
  /** Whether the leader promotes learners to voters by itself when they have caught up. */
  readonly isPromotingLearners: boolean;
  /**
   * Clients that may be connected to this node; one ticket gets nine tenths of them. Default 10,000. A node with a data
   * directory lowers it if the process may not open enough files.
   */
  readonly clientsMax?: number | undefined;
  /** Watches of all clients of this node; one ticket gets nine tenths of them. Default 100,000. */
  readonly watchesMax?: number | undefined;
  /**
   * For machines whose wall clock may be wrong at their start: times to live, delays and rate limits then pause while
   * the cluster has no leader. Set it on all nodes. Default `false`.
   */
  readonly isClockUnreliable?: boolean | undefined;
  /**
   * The bytes of changes that may be queued for one client. Beyond that, the client's watches catch up from the history
   * later.
   */
  readonly watchQueueBytesMax: number;
  /** Values larger than this are stored as blobs, outside of the log. It can be at most 1 MiB. */
  readonly inlineValueBytesMax: number;
  /** The size of the largest value that the cluster accepts. */
  readonly valueBytesMax: number;
  /**
   * Members that must have a large value before its write is answered. `undefined`: all voters that can be reached, at
   * most three and at least two of three.
   */
  readonly valueReplicas: number | undefined;
  /** How long the content of a large value stays after the last key has stopped referencing it. */
  readonly blobGraceMs: number;
  /**
   * Free disk space that data must not take; at least 64 MiB. Default: an eighth of the disk, from 16 to 256 MiB, plus
   * room for a snapshot of the state.
   */
  readonly reserveBytes?: number | undefined;
  /**
   * The most bytes that keys, large values and documents may take on this node together; at least 1 MiB. Default: no
   * quota.
   */
  readonly quotaBytes?: number | undefined;
}

/** The value of each setting that a node's configuration leaves out. */
export const NODE_CONFIG_DEFAULTS: NodeConfig = {
  tickMs: 10,
  heartbeatMs: 100,
  electionMsMin: 750,
  electionMsMax: 1_500,
  failoverMsMax: 120,
  leaseDriftMs: undefined,
  compactionEntries: 100_000,
  ...LOG_RETENTION_DEFAULTS,
  memoryBytesMax: undefined,
  cacheBytesMax: undefined,
  messageEntriesMax: 1_000,
  inflightMessagesMax: 32,
  proposalsMax: 8_192,
  readsMax: 65_536,
  membershipCooldownMs: 0,
  voters: undefined,
  voter: true,
  handOverMs: limits.departureMs,
  isPromotingLearners: false,
  isClockUnreliable: false,
  clientsMax: limits.clientsMax,
  watchesMax: limits.watchersMax,
  watchQueueBytesMax: limits.watchQueueBytesMax,
  inlineValueBytesMax: apiLimits.valueBytesMax,
  valueBytesMax: limits.valueBytesMax,
  valueReplicas: undefined,
  blobGraceMs: limits.blobGraceMs,
  reserveBytes: undefined,
  quotaBytes: undefined,
};

/**
 * Refuses a user's setting that another one switches off. With leader leases, a node always waits for the election timeout.
 * @throws AspenError `invalid_request`
 */
export function assertSettingsApply({ leaseDriftMs, failoverMsMax }: NodeConfig): void {
  if (leaseDriftMs === undefined || failoverMsMax === 0 || failoverMsMax === NODE_CONFIG_DEFAULTS.failoverMsMax) return;
  throw new AspenError("invalid_request", "failoverMsMax has no effect with leaseDriftMs; set only one of them");
}

/** The defaults with these overrides. @throws AspenError `invalid_request`: the values are inconsistent */
export function resolveNodeConfig(nodeId: NodeId, overrides: Partial<NodeConfig>): NodeConfig {
  const config = { ...NODE_CONFIG_DEFAULTS, ...overrides };
  const limitProblem =
    spaceSettingsProblem(config) ??
    clientProblem(config) ??
    voterProblem(config) ??
    memoryProblem(config) ??
    handOverProblem(config);
  if (limitProblem !== undefined) throw new AspenError("invalid_request", limitProblem);
  const problem = raftOptionsProblem(raftOptions(nodeId, config)) ?? watchProblem(config) ?? blobProblem(config);
  if (problem === undefined) return config;
  const timing = `heartbeat ${config.heartbeatMs} ms, election timeout ${config.electionMsMin} to ${config.electionMsMax} ms`;
  throw new AspenError("invalid_request", `the configuration is inconsistent: ${problem} (${timing})`);
}

export function raftOptions(nodeId: NodeId, config: NodeConfig): RaftNodeOptions {
  const { watchQueueBytesMax: _watching, membershipCooldownMs: _cooldown, memoryBytesMax: _memory, ...most } = config;
  const { clientsMax: _clients, watchesMax: _watches, voters: _voters, isClockUnreliable: _clock, ...others } = most;
  const {
    inlineValueBytesMax: _inline,
    valueBytesMax: _bytes,
    valueReplicas: _replicas,
    voter: _voter,
    ...more
  } = others;
  const { blobGraceMs: _grace, cacheBytesMax: _cache, reserveBytes: _reserve, quotaBytes: _quota, ...rest } = more;
  const { leaseDriftMs, retainedBytesMax, isPromotingLearners: _promoting, handOverMs: _handOver, ...timing } = rest;
  return {
    nodeId,
    ...timing,
    ...(leaseDriftMs === undefined ? {} : { leaseDriftMs }),
    ...(retainedBytesMax === undefined ? {} : { retainedBytesMax }),
  };
}

export function clientProblem({ clientsMax = 1, watchesMax = 1 }: Partial<NodeConfig>): string | undefined {
  const areValid = [clientsMax, watchesMax].every((max) => Number.isSafeInteger(max) && max >= 1);
  return areValid ? undefined : "clientsMax and watchesMax must be integers of at least 1";
}

const MEMORY_BYTES_MIN = 128 * 1_048_576;
/**
 * The memory that a busy node takes regardless of its data: the heaps of its threads, the history, the end of the log
 * and the pages of SQLite.
 */
const FIXED_MEMORY_BYTES = 112 * 1_048_576;
/**
 * The cache's share of the memory beyond the fixed part. The rest is for memtables (unflushed changes), whose limit
 * follows from that of the cache.
 */
const CACHE_SHARE = 0.6;

export function cacheBytesOf({ cacheBytesMax, memoryBytesMax }: Partial<NodeConfig>): number | undefined {
  return cacheBytesMax ?? (memoryBytesMax && (memoryBytesMax - FIXED_MEMORY_BYTES) * CACHE_SHARE);
}

export function memoryProblem({ memoryBytesMax = MEMORY_BYTES_MIN }: Partial<NodeConfig>): string | undefined {
  const isValid = Number.isSafeInteger(memoryBytesMax) && memoryBytesMax >= MEMORY_BYTES_MIN;
  return isValid ? undefined : `memoryBytesMax must be an integer of at least ${MEMORY_BYTES_MIN} (128 MiB)`;
}

function voterProblem({ voters = 1 }: NodeConfig): string | undefined {
  const isValid = Number.isInteger(voters) && voters >= 1 && voters <= apiLimits.peersMax;
  return isValid ? undefined : `voters must be an integer from 1 to ${apiLimits.peersMax}`;
}

export function handOverMsOf({ handOverMs = limits.departureMs }: Pick<NodeConfig, "handOverMs">): number {
  return handOverMs;
}

const HAND_OVER_MS_MIN = 1_000;

function handOverProblem(config: NodeConfig): string | undefined {
  const handOverMs = handOverMsOf(config);
  const { deadlineMsMax } = protocolLimits;
  const isValid = Number.isInteger(handOverMs) && handOverMs >= HAND_OVER_MS_MIN && handOverMs <= deadlineMsMax;
  return isValid ? undefined : `handOverMs must be an integer from ${HAND_OVER_MS_MIN} to ${deadlineMsMax}`;
}

function watchProblem({ watchQueueBytesMax }: NodeConfig): string | undefined {
  return watchQueueBytesMax < 1 ? "the queue of a client's watches holds at least one byte" : undefined;
}

function blobProblem(config: NodeConfig): string | undefined {
  const { inlineValueBytesMax, valueBytesMax, valueReplicas = 1, blobGraceMs } = config;
  if (inlineValueBytesMax < 1 || inlineValueBytesMax > apiLimits.valueBytesMax) {
    return `values in the log have 1 to ${apiLimits.valueBytesMax} bytes`;
  }
  if (valueBytesMax < inlineValueBytesMax || valueBytesMax > apiLimits.blobBytesMax) {
    return `the largest value has ${inlineValueBytesMax} to ${apiLimits.blobBytesMax} bytes`;
  }
  if (!Number.isInteger(valueReplicas) || valueReplicas < 1 || valueReplicas > apiLimits.peersMax) {
    return `a large value is on 1 to ${apiLimits.peersMax} nodes`;
  }
  return blobGraceMs >= 0 ? undefined : "the grace period of large values must not be negative";
}
