/**
 * Lets a call first end the overdue keys that it touches. A key is overdue when the deadline of its own time to live has
 * passed by the leader's log time. It is gone only when the entry that ends its lease is applied.
 *
 * Invariants
 * KOV1  No write, and no read except a `stale` one, sees a key that was overdue when the call reached the node.
 * KOV2  A call waits only for the overdue keys that it touches.
 * KOV3  Only the leader decides that a key is overdue, and each replica checks it again (KL3). So no key ends early.
 */
import type { KeyValueEntry, LeaseId, ReadConsistency, WriteCommand } from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import { notLeaderError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Needs } from "../../foundation/feature.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { deadlinesOf, isKeyDue } from "./due-leases.ts";
import { logTimeBoundMs, type LeaderTime } from "./leader-time.ts";
import { LeaseBatches } from "./lease-batches.ts";
import { namedOverdue, overdueInRanges } from "./overdue-search.ts";
import { touchedBy, type TouchedKeys } from "./touched-keys.ts";

export interface OverdueKeysDeps extends Needs<
  "raft" | "state" | "gate" | "logClock" | "peers" | "background" | "clock"
> {
  /** Is told how many keys get a time to live while others are overdue. */
  readonly onTtlWrite: (keyCount: number) => void;
}

/** How many slices of a search a write may take without waiting, which covers about a thousand keys of a range. */
const SLICES_AT_ONCE = 4;

export class OverdueKeys {
  readonly #deps: OverdueKeysDeps;
  readonly #floorMs: () => number;
  readonly #batches: LeaseBatches;
  #leaderTime: LeaderTime | undefined;
  /** How many keys the proposed writes of clients can remove before they are answered. */
  #removingCount = 0;

  constructor(deps: OverdueKeysDeps) {
    this.#deps = deps;
    this.#floorMs = deadlinesOf(deps.state.machine).keyFloorMs;
    this.#batches = new LeaseBatches(deps.clock, (leaseIds) => this.#send(leaseIds));
  }

  /** Whether a read with this consistency must call `end` before it may return a key with this lease. */
  mayBeOverdue(leaseId: LeaseId | undefined, consistency: ReadConsistency): boolean {
    if (leaseId === undefined || consistency === "stale") return false;
    const logTimeMs = this.#logTimeBoundMs();
    return this.#floorMs() <= logTimeMs && isKeyDue(this.#deps.state.machine, leaseId, logTimeMs);
  }

  /** Whether a read with this consistency must call `end` before it counts or queries keys. */
  mayHaveOverdue(consistency: ReadConsistency): boolean {
    const floorMs = this.#floorMs();
    return consistency !== "stale" && floorMs < Infinity && floorMs <= this.#logTimeBoundMs();
  }

  /**
   * Proposes a valid write once the overdue keys that it touches are gone. If it has to wait, a later write of its client
   * may overtake it, and is then rejected and sent again if it depends on this one (CO2).
   * @throws AspenError as `RaftNode.propose`
   */
  write<Result>(command: WriteCommand, propose: () => Promise<Result>): Promise<Result> {
    if (this.admits(command)) return this.#proposeCounted(command, propose);
    // Any number of keys may be removed while the write waits, so it needs its whole ranges free of overdue keys.
    const touched = touchedBy(command, Infinity);
    this.#deps.onTtlWrite(touched.ttlCount);
    return this.#deps.gate.asLeader(() => this.end(touched)).then(() => this.#proposeCounted(command, propose));
  }

  /**
   * Whether a valid write may be proposed at once, without `write`. The caller must then call `countRemovals`.
   * @throws AspenError if the state cannot be read
   */
  admits(command: WriteCommand): boolean {
    const { gate, state, logClock, onTtlWrite } = this.#deps;
    // A new leader knows its log time only when it serves.
    if (!gate.isServing()) return false;
    const logTimeMs = logClock.nowMs();
    if (this.#floorMs() > logTimeMs) return true;
    const touched = touchedBy(command, this.#removingCount);
    if (namedOverdue(state.machine, touched, logTimeMs).length > 0) return false;
    let sliceCount = 0;
    for (const found of overdueInRanges(state.machine, touched.ranges ?? [], logTimeMs)) {
      sliceCount += 1;
      if (found.length > 0 || sliceCount === SLICES_AT_ONCE) return false;
    }
    onTtlWrite(touched.ttlCount);
    return true;
  }

  /**
   * Notes that a write is proposed, because the keys that it removes let later writes reach further into their ranges.
   * @returns the function to call when the write has its response, or `undefined` if it removes no keys
   */
  countRemovals(command: WriteCommand): (() => void) | undefined {
    const count = command.kind === "set" ? 0 : touchedBy(command, 0).removedCount;
    if (count === 0) return undefined;
    this.#removingCount += count;
    return () => void (this.#removingCount -= count);
  }

  /** Ends the lease if it belongs to an overdue key. @throws AspenError as `RaftNode.propose` */
  prepareRenewal(leaseId: LeaseId): Promise<void> | undefined {
    const { gate } = this.#deps;
    if (gate.isServing() && !this.mayBeOverdue(leaseId, "linearizable")) return undefined;
    return gate.asLeader(() => this.end({ leaseIds: [leaseId] }));
  }

  /**
   * Ends the touched keys that are overdue now, and resolves when this node has applied that. A follower must have made a
   * linearizable read first. Keys that fall due meanwhile stay, because a steady trickle would keep the call waiting.
   * @param signal stops a long search, for a caller that has gone
   * @throws AspenError as `RaftNode.propose` and `RaftNode.readIndex`; `unavailable`
   */
  async end(touched: TouchedKeys, signal?: AbortSignal): Promise<void> {
    const { state, background } = this.#deps;
    while (this.#logTimeBoundMs() === Infinity) await this.#batches.add([]);
    const logTimeMs = this.#logTimeBoundMs();
    if (this.#floorMs() > logTimeMs) return;
    const named = namedOverdue(state.machine, touched, logTimeMs);
    if (named.length > 0) await this.#batches.add(named);
    const slices = overdueInRanges(state.machine, touched.ranges ?? [], logTimeMs);
    const endSlice = async (): Promise<boolean> => {
      if (signal?.aborted === true) throw new AspenError("unavailable", "the call has ended before its overdue keys");
      const { done, value: leaseIds } = slices.next();
      if (done === true) return false;
      if (leaseIds.length > 0) await this.#batches.add(leaseIds);
      else await new Promise<void>((resolve) => this.#deps.clock.defer(resolve));
      return true;
    };
    // Beyond its first slice, a call does the work of the background, and gives way to other requests as that does.
    for (let hasMore = await endSlice(); hasMore;) hasMore = await background.run(endSlice, signal);
  }

  /**
   * Returns a function that picks the leases of those entries that may be overdue now. It picks each lease once, because
   * the leader keeps a key that is due only by a follower's bound. Its time stands still, so that a loop over it ends.
   * @throws AspenError as `end`
   */
  async finderOfDue(): Promise<(entries: readonly Pick<KeyValueEntry, "leaseId">[]) => readonly LeaseId[]> {
    while (this.#logTimeBoundMs() === Infinity) await this.#batches.add([]);
    const logTimeMs = this.#logTimeBoundMs();
    const picked = new Set<LeaseId>();
    return (entries) => {
      const due = entries
        .flatMap(({ leaseId }) => leaseId ?? [])
        .filter((leaseId) => !picked.has(leaseId) && isKeyDue(this.#deps.state.machine, leaseId, logTimeMs));
      for (const leaseId of due) picked.add(leaseId);
      return due;
    };
  }

  /**
   * Ends those of the leases that belong to overdue keys (KOV3), and returns the log time afterwards.
   * @throws AspenError as `RaftNode.propose`
   */
  endAsLeader(leaseIds: readonly LeaseId[]): Promise<number> {
    const { gate, state, logClock } = this.#deps;
    return gate.asLeader(async () => {
      const logTimeMs = logClock.nowMs();
      const due = [...new Set(leaseIds)].filter((leaseId) => isKeyDue(state.machine, leaseId, logTimeMs));
      due.sort((left, right) => left - right);
      if (due.length > 0) await state.propose({ kind: "expireLeases", leaseIds: due });
      return logClock.nowMs();
    });
  }

  /**
   * Asks the leader to end these leases, and notes its log time. It resolves only when the leader serves.
   * @throws AspenError as `PeerClient.request`
   */
  async askLeader({ peerId }: NodeRecord, leaseIds: readonly LeaseId[]): Promise<void> {
    const { gate, peers, clock } = this.#deps;
    const { term } = gate;
    const askedMs = clock.nowMs();
    const logTimeMs = await peers.request(peerId, { kind: "endOverdue", leaseIds });
    if (term === gate.term) this.#leaderTime = { term, logTimeMs, askedMs };
  }

  #proposeCounted<Result>(command: WriteCommand, propose: () => Promise<Result>): Promise<Result> {
    const result = propose();
    const onResponse = this.countRemovals(command);
    if (onResponse !== undefined) result.then(onResponse, onResponse);
    return result;
  }

  /** The leader's log time, or at a follower an upper bound of it. See `logTimeBoundMs` for the infinite value. */
  #logTimeBoundMs(): number {
    const { gate, state, logClock, clock } = this.#deps;
    if (gate.isLeading) return gate.isServing() ? logClock.nowMs() : Infinity;
    const now = { term: gate.term, nowMs: clock.nowMs(), appliedLogTimeMs: state.machine.logTimeMs };
    return logTimeBoundMs(this.#leaderTime, now);
  }

  async #send(leaseIds: readonly LeaseId[]): Promise<unknown> {
    const { raft, gate, state } = this.#deps;
    if (gate.isLeading) return this.endAsLeader(leaseIds);
    raft.assertApplying();
    const { leader, membership } = raft.view;
    const record = membership.membership.nodes.find(({ nodeId }) => nodeId === leader);
    if (record === undefined) throw notLeaderError(undefined);
    await this.askLeader(record, leaseIds).catch((cause: unknown) => {
      const message = `the leader has not deleted the expired keys of this call: ${asAspenError(cause).message}`;
      throw new AspenError("unavailable", message, { cause, details: { outcome: "not_applied" } });
    });
    // The leader responds when it has applied the entry, so a linearizable read here waits for it.
    return state.freshen("linearizable");
  }
}
