import {
  isVoter,
  type EntryPayload,
  type HardState,
  type LogId,
  type LogIndex,
  type LogState,
  type Membership,
  type NodeId,
  type StorageFault,
  type StoredMembership,
  type Term,
} from "@aspenjs/ports";
import type { Random, TermRun } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { assertRaftConfig, type RaftConfig } from "./config.ts";
import type { Effect, RefusalReason } from "./effect.ts";
import { isOnlyVoter, restartPromiseTicks } from "./election/restart-promise.ts";
import type { Token } from "./event.ts";
import { MembershipHistory } from "./membership/membership-history.ts";
import type { Message, PreVoteRequest } from "./message.ts";
import { RaftLog, type LogReader } from "./log/raft-log.ts";
import type { Follower, Role } from "./roles/role.ts";
import { WriteQueue } from "./log/write-queue.ts";

/** What a node knows when it starts. The shell reads it from the log store and the state machine. */
export interface RaftStart {
  readonly log: LogState;
  readonly termRuns: readonly TermRun[];
  readonly reader: LogReader;
  readonly applied: LogId;
  /** The membership at `applied`, then every one in the log after it, ascending. */
  readonly memberships: readonly StoredMembership[];
}

const RANDOM_BOUND = 2 ** 32;
/**
 * The distance between two random start values of a request counter, so a process can use this many numbers before it
 * may repeat those of another start. The counters stay below 2^53.
 */
const COUNTER_STRIDE = 2 ** 20;

/**
 * The state of a fast failover: the connection to the leader broke, and no new leader is known. See
 * `election/failover.ts`.
 */
export interface Failover {
  readonly lostLeader: NodeId;
  /** The upper bound of the random delay before the next campaign. */
  ticksMax: number;
}

/** The state of a node that leaves leading to others because its data is damaged. See `leadership/standing-back.ts`. */
export interface StandingBack {
  /**
   * The tick at which this node first left an election to the others. It is `undefined` if a leader was heard since.
   */
  leaderlessSinceTick: number | undefined;
  handOver: HandOver;
  /**
   * Whether the state ends before the log starts. The node may then have missed changes of the membership, so it must
   * not campaign: the wrong quorum could elect it.
   */
  readonly isBehindLog: boolean;
}

/** The attempts of a damaged leader to hand over in one term. */
export interface HandOver {
  readonly term: Term;
  /** The voters that were already asked to take over in this pass over all voters. */
  readonly tried: Set<NodeId>;
  /** When the next pass over the voters may begin. The delay doubles after each pass in which no voter took over. */
  nextRoundTick: number;
  roundDelayTicks: number;
}

/**
 * The state of one node, and the changes that several parts of the algorithm share. The parts are functions over this
 * state, in one folder each. `UncheckedCore` is the entry point.
 */
export class Raft {
  readonly config: RaftConfig;
  readonly random: Random;
  readonly log: RaftLog;
  readonly writes: WriteQueue;
  readonly memberships: MembershipHistory;
  role: Role;
  now = 0;
  /**
   * The tick at which a leader was last heard. It is minus infinity if none was, or if its connection broke. It
   * survives changes of role and term, because this node must refuse votes for a while after it (dissertation section
   * 4.2.3), on which leases rely.
   */
  contactTick = Number.NEGATIVE_INFINITY;
  /**
   * Until this tick the node keeps out of elections, as it may have promised a leader before it restarted. See
   * `election/restart-promise.ts`.
   */
  readonly promisedTick: number;
  /**
   * The pre-votes whose answers wait until `promisedTick`, the end of the wait after a restart. Each candidate has its
   * latest.
   */
  readonly heldPreVotes = new Map<NodeId, PreVoteRequest>();
  /**
   * The fast failover under way. It is `undefined` once a leader is known, or the delay has grown to an election
   * timeout.
   */
  failover: Failover | undefined;
  /** Set while this node's state is damaged, so that it leaves leading to the other voters. */
  standingBack: StandingBack | undefined;
  /** Everything up to here is committed as far as this node knows. Never decreases (R3). */
  committed: LogIndex;
  /**
   * The log is durable on this node up to this index. It decreases only when a leader overwrites uncommitted entries.
   */
  durable: LogIndex;
  /** The state machine was told to apply up to here. */
  applying: LogIndex;
  /** The state machine has applied up to here. */
  applied: LogIndex;
  /** The state machine's state up to here survives a power cut: the log up to here may be purged. */
  stateDurable: LogIndex;
  // These counters number this node's pre-votes, forwarded reads and snapshot transfers. Each answer repeats the number
  // of its request.
  campaigns: number;
  readRequests: number;
  snapshotTransfers = 0;
  /**
   * The tick since which the log store has had unfinished writes without finishing one. It is `undefined` if it has
   * none.
   */
  writeStalledSinceTick: number | undefined;
  /**
   * The extra ticks of silence that are tolerated, as the latest `tick` event has set them. They only delay elections
   * and stepping down, on which no guarantee depends.
   */
  graceTicks = 0;
  #hardState: HardState;
  #effects: Effect[] = [];

  constructor(config: RaftConfig, random: Random, start: RaftStart) {
    assertRaftConfig(config);
    assert(start.applied.index <= start.log.last.index, "the log reaches as far as the state machine (RS6)");
    assert(start.log.purged.index <= start.applied.index, "what was purged was applied (RS6)");
    this.config = config;
    this.random = random;
    this.log = new RaftLog(start.reader, start.log, start.termRuns);
    this.writes = new WriteQueue(this.log);
    this.memberships = new MembershipHistory(start.memberships);
    this.#hardState = start.log.hardState;
    if (start.log.last.term > this.term) {
      // A snapshot of a later term was installed, and a power cut came before that term was durable here. Votes and
      // answers wait for the durable term, so this node has sent no vote in it.
      this.setHardState(start.log.last.term, undefined);
    }
    this.durable = start.log.last.index;
    this.committed = Math.min(Math.max(start.log.committed, start.applied.index), start.log.last.index);
    this.applying = start.applied.index;
    this.applied = start.applied.index;
    // Only purged entries are known to be durable in the state: after a restart it may show entries that it has not
    // synced.
    this.stateDurable = start.log.purged.index;
    this.memberships.commit(this.committed);
    // The counters start at random values, so that an answer to a request from before the restart matches no new
    // request.
    this.campaigns = random.below(RANDOM_BOUND) * COUNTER_STRIDE;
    this.readRequests = random.below(RANDOM_BOUND) * COUNTER_STRIDE;
    this.promisedTick = restartPromiseTicks(config, this.term, this.memberships.effective);
    this.role = this.#firstRole();
  }

  get nodeId(): NodeId {
    return this.config.nodeId;
  }

  get term(): Term {
    return this.#hardState.term;
  }

  get vote(): NodeId | undefined {
    return this.#hardState.vote;
  }

  /** The membership in force: the latest in the log, committed or not (R7). */
  get membership(): Membership {
    return this.memberships.effective.membership;
  }

  get leader(): NodeId | undefined {
    if (this.role.kind === "leader") return this.nodeId;
    return this.role.kind === "follower" ? this.role.leader : undefined;
  }

  /**
   * Whether this node may campaign. A node whose disk stalls, or that is not a voter, must not campaign. While the
   * entry that removes a voter is uncommitted, that voter still may: it can be the only node that is able to commit the
   * entry (section 4.2.2).
   */
  canCampaign(): boolean {
    const { logId, membership } = this.memberships.effective;
    const before = logId.index > this.committed ? this.memberships.at(logId.index - 1).membership : membership;
    const isElectable = isVoter(membership, this.nodeId) || isVoter(before, this.nodeId);
    return isElectable && !this.isWriteStalled();
  }

  isWriteStalled(): boolean {
    return (
      this.writeStalledSinceTick !== undefined &&
      this.now - this.writeStalledSinceTick > this.config.electionTicksMax + this.graceTicks
    );
  }

  /** Sets a later term, or this term's one vote. It is durable before any message that depends on it leaves (R1). */
  setHardState(term: Term, vote: NodeId | undefined): void {
    const before = this.#hardState;
    assert(term >= before.term, "terms never decrease (R1)");
    if (term === before.term) assert(before.vote === undefined || before.vote === vote, "one vote per term (R1)");
    if (term === before.term && vote === before.vote) return;
    this.#hardState = { term, vote };
    this.writes.setHardState(this.#hardState);
  }

  /** Appends an entry of this term to the log. A membership entry is in force at once, before it is committed. */
  append(payload: EntryPayload): LogId {
    const logId = this.log.append(this.term, payload);
    this.noteAppended(logId, payload);
    return logId;
  }

  noteAppended(logId: LogId, payload: EntryPayload): void {
    this.writes.noteAppended();
    if (payload.kind !== "membership") return;
    const stored = { logId, membership: payload.membership };
    this.memberships.append(stored);
    this.emit({ kind: "membershipChanged", membership: stored });
  }

  /** Removes uncommitted entries. */
  truncate(from: LogIndex): void {
    assert(from > this.committed, "committed entries are never truncated (R3)");
    this.log.truncate(from);
    this.writes.noteTruncated(from);
    this.durable = Math.min(this.durable, from - 1);
    if (this.memberships.truncate(from)) {
      this.emit({ kind: "membershipChanged", membership: this.memberships.effective });
    }
  }

  drawElectionTicks(): number {
    const { electionTicksMin, electionTicksMax } = this.config;
    return electionTicksMin + this.random.below(electionTicksMax - electionTicksMin + 1);
  }

  emit(effect: Effect): void {
    this.#effects.push(effect);
  }

  /**
   * Sends a message once the term and vote are durable. It is for vote requests, votes, and answers that depend on the
   * term.
   */
  sendOnceTermIsDurable(to: NodeId, message: Message): void {
    this.emit({ kind: "send", to, message, after: this.writes.hardStateSequenceToAwait() });
  }

  /** Sends a message once everything that was written so far is durable. It is for answers that confirm entries. */
  sendOnceLogIsDurable(to: NodeId, message: Message): void {
    this.emit({ kind: "send", to, message, after: this.writes.sequenceToAwait() });
  }

  /** Sends a message at once. That is safe for a leader, because its term was durable before its election. */
  send(to: NodeId, message: Message): void {
    this.emit({ kind: "send", to, message, after: 0 });
  }

  refuse(token: Token, reason: RefusalReason, detail: string): void {
    this.emit({ kind: "refused", token, reason, detail, leader: this.leader });
  }

  halt(fault: StorageFault): void {
    this.emit({ kind: "halt", fault });
  }

  takeEffects(): readonly Effect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #firstRole(): Follower {
    // A single voter need not wait for others.
    const electionTicks = isOnlyVoter(this.membership, this.nodeId) ? 1 : this.drawElectionTicks();
    return {
      kind: "follower",
      leader: undefined,
      electionTicks,
      electionTick: electionTicks,
      reads: new Map(),
    };
  }
}
