import {
  isVoter,
  type EntryPayload,
  type HardState,
  type LogId,
  type LogIndex,
  type LogState,
  type Membership,
  type NodeId,
  type Random,
  type StorageFault,
  type StoredMembership,
  type Term,
  type TermRun,
} from "@aspenjs/api";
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
/** Numbers that one process may use up before it meets those of the next start value. Sums stay below 2^53. */
const COUNTER_STRIDE = 2 ** 20;

/** The connection to the leader broke, and there is no other leader yet; see `election/failover.ts`. */
export interface Failover {
  readonly lostLeader: NodeId;
  /** Range from which the next delay is drawn. */
  ticksMax: number;
}

/** The state of this node is damaged; see `leadership/standing-back.ts`. */
export interface StandingBack {
  /** When it first left an election to the others; `undefined` when a leader was heard since. */
  leaderlessSinceTick: number | undefined;
  handOver: HandOver;
  /** The node may have missed changes of the membership, so it could be elected by the wrong quorum. */
  readonly isBehindLog: boolean;
}

/** The attempts of a damaged leader to hand over in one term. */
export interface HandOver {
  readonly term: Term;
  /** Voters that did not take over in this round. */
  readonly tried: Set<NodeId>;
  /** After a round in which no voter took over, the next one begins later and later. */
  nextRoundTick: number;
  roundDelayTicks: number;
}

/**
 * The state of one node, and the changes that several parts of the algorithm share. The parts are functions over this
 * state, in one folder each. `RaftCore` is the entry point.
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
   * When a leader was last heard; minus infinity when never, or when its connection broke. Does not change with role or
   * term: for a while after it this node refuses votes (section 4.2.3), on which leases rely.
   */
  contactTick = Number.NEGATIVE_INFINITY;
  /** Until then this node keeps what it may have promised before it restarted; see `election/restart-promise.ts`. */
  readonly promisedTick: number;
  /** Pre-votes that this node answers at `promisedTick`, the latest of each candidate. */
  readonly heldPreVotes = new Map<NodeId, PreVoteRequest>();
  /** `undefined` when the leader is known, or when the delay has grown to an ordinary election timeout. */
  failover: Failover | undefined;
  /** `undefined` while the state of this node is whole. */
  standingBack: StandingBack | undefined;
  /** Everything up to here is committed as far as this node knows. Never decreases (R3). */
  committed: LogIndex;
  /** Everything up to here is durable here. Decreases only when a leader overwrites uncommitted entries. */
  durable: LogIndex;
  /** The state machine was told to apply up to here. */
  applying: LogIndex;
  /** The state machine has applied up to here. */
  applied: LogIndex;
  /** The state machine's state up to here survives a power cut: the log up to here may be purged. */
  stateDurable: LogIndex;
  // Numbers of this node's pre-votes, forwarded reads and snapshot transfers: each answer repeats the number that it is for.
  campaigns: number;
  readRequests: number;
  snapshotTransfers = 0;
  /** When the oldest write that is still under way was handed out; `undefined` when none is. */
  writeStalledSinceTick: number | undefined;
  /** From the latest tick. It only delays elections and stepping down, which no guarantee depends on. */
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
      // A snapshot of a later term was installed, and a power cut came before that term was durable here. Votes and answers
      // wait for the durable term, so this node has promised nothing in it.
      this.setHardState(start.log.last.term, undefined);
    }
    this.durable = start.log.last.index;
    this.committed = Math.min(Math.max(start.log.committed, start.applied.index), start.log.last.index);
    this.applying = start.applied.index;
    this.applied = start.applied.index;
    // After a restart the state machine may show entries that it has not synced. Purged entries were synced.
    this.stateDurable = start.log.purged.index;
    this.memberships.commit(this.committed);
    // A random start value: an answer to a request from before the restart must not match a new request.
    this.campaigns = random.below(RANDOM_BOUND) * COUNTER_STRIDE;
    this.readRequests = random.below(RANDOM_BOUND) * COUNTER_STRIDE;
    this.promisedTick = restartPromiseTicks(config, this.term, this.memberships.effective);
    this.role = this.firstRole();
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
   * A node whose disk stalls, or that is not a voter, must not campaign. While the entry that removes a voter is uncommitted,
   * that voter still may: it can be the only node that is able to commit the entry (section 4.2.2).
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

  /** Appends an entry. A membership is in force at once. */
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

  /** For vote requests, votes, and every answer that depends on the term. */
  sendOnceTermIsDurable(to: NodeId, message: Message): void {
    this.emit({ kind: "send", to, message, after: this.writes.hardStateSequenceToAwait() });
  }

  /** For answers that confirm entries: they leave when everything up to now is durable. */
  sendOnceLogIsDurable(to: NodeId, message: Message): void {
    this.emit({ kind: "send", to, message, after: this.writes.sequenceToAwait() });
  }

  /** For messages of a leader: its term was durable before its election. */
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

  private firstRole(): Follower {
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
