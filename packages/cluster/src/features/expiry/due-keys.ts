/**
 * Lets a read wait until log time has passed the deadlines of its keys. The state machine skips a key from the entry whose
 * stamp reaches the key's deadline. Until then, a key whose deadline has come by the leader's clock is _due_.
 *
 * Invariants
 * KDK1  From write level 7 on, no read except a `stale` one sees a key that was due when the call reached the node.
 * KDK2  A read waits only if its answer may have a due key, and then for one small entry, which waiting reads share.
 * KDK3  Only the leader's clock advances log time. So no key ends early.
 */
import type { KeyRange, KeyValueEntry, ReadConsistency } from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import type { NodeRecord } from "@aspenjs/ports";
import { notLeaderError, type ClusterMessage } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { RECORD_TIME } from "../../core/replication/log-clock.ts";
import type { Needs } from "../../foundation/feature.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { logTimeBoundMs, type LeaderTime } from "./leader-time.ts";

/** The log times between which a read's due keys have their deadlines, both included. */
export interface DueSpan {
  readonly firstMs: number;
  readonly lastMs: number;
}

type TimeQuestion = Extract<ClusterMessage, { readonly kind: "endOverdue" | "advanceLogTime" }>;

const ALL_KEYS: KeyRange = { kind: "prefix", prefix: "" };
const COUNT = { limit: 0, reverse: false, keysOnly: true, after: undefined };
/** For a range, which may reach other keys after the wait. Log time then goes as far as the leader's clock. */
export const UNTIL_NOW: DueSpan = { firstMs: 0, lastMs: Number.MAX_SAFE_INTEGER };

export class DueKeys {
  readonly #deps: Needs<"raft" | "state" | "gate" | "logClock" | "peers" | "clock">;
  #leaderTime: LeaderTime | undefined;
  #appliedMs = 0;
  /** A time that the leader's clock had reached by `atMs`, from its latest response or from the log. */
  #reached: { readonly logTimeMs: number; readonly atMs: number } | undefined;
  /** The leader's latest entry that advances log time, until it is applied. Its stamp is at least `logTimeMs`. */
  #entry: { readonly logTimeMs: number; readonly applied: Promise<unknown> } | undefined;
  /** The request to the leader that the reads of this turn of the event loop share. */
  #request: { span: DueSpan; readonly done: Promise<void> } | undefined;

  constructor(deps: Needs<"raft" | "state" | "gate" | "logClock" | "peers" | "clock">) {
    this.#deps = deps;
  }

  /** How far the leader's clock is ahead of the applied log time. A follower knows only a lower bound. */
  get lagMs(): number {
    const { gate, state, logClock, clock } = this.#deps;
    if (gate.isLeading && gate.isOpen) return logClock.nowMs() - state.machine.logTimeMs;
    if (this.#reached === undefined) return 0;
    const { logTimeMs, atMs } = this.#reached;
    return Math.max(0, logTimeMs + Math.floor(clock.nowMs() - atMs) - state.machine.logTimeMs);
  }

  noteApplied(): void {
    const { logTimeMs } = this.#deps.state.machine;
    if (logTimeMs !== this.#appliedMs) this.#reached = { logTimeMs, atMs: this.#deps.clock.nowMs() };
    this.#appliedMs = logTimeMs;
  }

  /** Returns the deadlines of those entries that may be due, or `undefined` if the read may return them all. */
  spanOf(entries: readonly (KeyValueEntry | undefined)[], consistency: ReadConsistency): DueSpan | undefined {
    if (consistency === "stale") return undefined;
    let boundMs: number | undefined;
    let span: DueSpan | undefined;
    for (const entry of entries) {
      // Below write level 7 the key has a lease too, and stays until that ends.
      if (entry?.expiry === undefined || entry.leaseId !== undefined) continue;
      const { deadlineMs } = entry.expiry;
      boundMs ??= this.#boundMs();
      if (deadlineMs <= boundMs) span = joined({ firstMs: deadlineMs, lastMs: deadlineMs }, span);
    }
    return span;
  }

  /**
   * Whether a range may have a due key. Keys that reads skip already do not count, so their backlog causes no entries.
   * @param count the number of keys in the range, if the caller has it
   * @throws AspenError if the state cannot be read
   */
  mayBeIn(range: KeyRange, count?: number): boolean {
    const { machine } = this.#deps.state;
    const logTimeMs = Math.floor(Math.min(this.#boundMs(), UNTIL_NOW.lastMs));
    const [first] = logTimeMs > machine.logTimeMs ? machine.firstDeadlines(1, logTimeMs) : [];
    if (first === undefined || writeLevelIn(machine) < WRITE_LEVELS.deadlines) return false;
    if (range === ALL_KEYS && first.deadlineMs > machine.logTimeMs) return true;
    const query = { ...COUNT, range };
    return machine.scan({ ...query, logTimeMs }).count < (count ?? machine.scan(query).count);
  }

  /** As `pass`, for a read that may depend on any key. @throws AspenError as `pass` */
  async passAll(): Promise<void> {
    if (this.mayBeIn(ALL_KEYS)) await this.pass(UNTIL_NOW);
  }

  /**
   * Resolves when this node skips the keys of the span that are due now. A follower must have made a linearizable read
   * first. Keys that fall due meanwhile stay, because a steady trickle would keep the call waiting.
   * @throws AspenError as `RaftNode.propose` and `RaftNode.readIndex`; `unavailable`
   */
  async pass(span: DueSpan): Promise<void> {
    const { gate, clock } = this.#deps;
    if (gate.isLeading) return void (await this.advanceAsLeader(span));
    this.#request ??= { span, done: new Promise<void>((resolve) => clock.defer(resolve)).then(() => this.#send()) };
    this.#request.span = joined(span, this.#request.span);
    return this.#request.done;
  }

  /**
   * Advances log time through the part of the span that this leader's clock has reached (KDK3).
   * @returns the time of that clock
   * @throws AspenError as `RaftNode.propose`
   */
  advanceAsLeader({ firstMs, lastMs }: DueSpan): Promise<number> {
    const { gate, state, logClock } = this.#deps;
    return gate.asLeader(async () => {
      const nowMs = logClock.nowMs();
      const neededMs = Math.min(lastMs, nowMs);
      if (nowMs < firstMs || neededMs <= state.machine.logTimeMs) return nowMs;
      // `state` passes neither the fence nor the guard of space, so this works in a read-only or full cluster.
      if (this.#entry === undefined || this.#entry.logTimeMs < neededMs) {
        this.#entry = { logTimeMs: nowMs, applied: state.propose(RECORD_TIME) };
      }
      const entry = this.#entry;
      try {
        await entry.applied;
      } finally {
        if (this.#entry === entry) this.#entry = undefined;
      }
      return nowMs;
    });
  }

  /**
   * Asks the leader, and notes and returns the time of its clock. It resolves only when the leader serves.
   * @throws AspenError as `PeerClient.request`
   */
  async askLeader({ peerId }: NodeRecord, question: TimeQuestion): Promise<number> {
    const { gate, peers, clock } = this.#deps;
    const { term } = gate;
    const askedMs = clock.nowMs();
    const logTimeMs = await peers.request(peerId, question);
    if (term === gate.term) this.#leaderTime = { term, logTimeMs, askedMs };
    this.#reached = { logTimeMs, atMs: clock.nowMs() };
    return logTimeMs;
  }

  /** The leader's log time, or at a follower an upper bound of it. See `logTimeBoundMs` for the infinite value. */
  #boundMs(): number {
    const { gate, state, logClock, clock } = this.#deps;
    if (gate.isLeading) return gate.isServing() ? logClock.nowMs() : Infinity;
    const now = { term: gate.term, nowMs: clock.nowMs(), appliedLogTimeMs: state.machine.logTimeMs };
    return logTimeBoundMs(this.#leaderTime, now);
  }

  async #send(): Promise<void> {
    const { raft, gate, state } = this.#deps;
    const span = this.#request?.span ?? UNTIL_NOW;
    this.#request = undefined;
    if (gate.isLeading) return this.pass(span);
    raft.assertApplying();
    const { leader, membership } = raft.view;
    const record = membership.membership.nodes.find(({ nodeId }) => nodeId === leader);
    if (record === undefined) throw notLeaderError(undefined);
    const nowMs = await this.askLeader(record, { kind: "advanceLogTime", ...span }).catch((cause: unknown) => {
      const message = `the leader has not said whether a key of this call has expired: ${asAspenError(cause).message}`;
      throw new AspenError("unavailable", message, { cause, details: { outcome: "not_applied" } });
    });
    if (nowMs < span.firstMs || Math.min(span.lastMs, nowMs) <= state.machine.logTimeMs) return;
    // The leader responds when it has applied the entry, so a linearizable read here waits for it.
    await state.freshen("linearizable");
  }
}

function joined(span: DueSpan, other = span): DueSpan {
  return { firstMs: Math.min(span.firstMs, other.firstMs), lastMs: Math.max(span.lastMs, other.lastMs) };
}
