/**
 * Holds the calls that wait for earlier calls to end (CO4 to CO7 in SPEC.md). Single writes do not wait here, because
 * the state machine orders them.
 *
 * A call that has to wait forms a group. Equal calls join the group until it begins, or until a conflicting call is
 * queued behind it. For example, after `put("a")`, three calls of `get("a")` form one group. The calls of a group share
 * one place in the queue, and each call keeps its own deadline and signal.
 */
import type { TransactionOperation, TransactionResult } from "@aspenjs/kv";
import type { Clock } from "@aspenjs/runtime";
import type { Call } from "@aspenjs/store-kit/internal";
import type { PendingCall } from "../calls/pending-call.ts";
import { failureAhead, type CallPlace } from "../calls/progress.ts";
import type { WriteSession } from "../writes/write-session.ts";

/** How long a `stale` read with `fallback` waits for earlier writes. Beyond this there is probably no leader. */
const STALE_WAIT_MS_MAX = 500;

/** The outcome of a wait. With `logResult`, the read went through the log. Otherwise the earlier calls have ended. */
export interface Ready {
  readonly logResult?: TransactionResult;
}

export interface Group {
  readonly place: CallPlace;
  readonly name: string | undefined;
  /** The calls that still wait. A call that fails removes itself, so that a long wait does not retain ended calls. */
  readonly waiters: Set<(ready: Promise<Ready>) => void>;
  /**
   * The outcome of the wait. It is `undefined` until the earlier calls have ended, or the read is sent as a
   * transaction.
   */
  ready: Promise<Ready> | undefined;
  isShared: boolean;
}

const REACHED = Promise.resolve<Ready>({});

export class WaitingCalls {
  readonly #session: WriteSession;
  readonly #clock: Clock;
  readonly #joinable = new Map<string | undefined, Group>();
  #isSendingRead = false;

  constructor(session: WriteSession, clock: Clock) {
    this.#session = session;
    this.#clock = clock;
  }

  /** Adds the call to a waiting group of equal calls, if it can join one. The caller must release the group's place. */
  join(call: Call): Group | undefined {
    const group = this.#joinable.size === 0 ? undefined : this.#joinable.get(nameOf(call));
    if (group === undefined || group.place.isEnded || group.place.isFollowed()) return undefined;
    group.place.retain();
    group.isShared = true;
    return group;
  }

  open(call: Call, place: CallPlace): Group {
    const group: Group = { place, name: nameOf(call), waiters: new Set(), ready: undefined, isShared: false };
    if (group.name !== undefined) this.#joinable.set(group.name, group);
    void place.reached().then(() => this.#begin(group, REACHED));
    const { logReadSteps } = call;
    if (logReadSteps !== undefined) place.note.onFollowed = () => this.#tryReadThroughLog(group, logReadSteps);
    return group;
  }

  /**
   * Resolves when the call may proceed. A `stale` read, or a read with `fallback`, must also work during an outage. It
   * may therefore stop waiting, and the promise then resolves with `undefined` (CO7).
   */
  wait(group: Group, { consistency, fallback }: Call, pending: PendingCall<void>): Promise<Ready | undefined> {
    const ready =
      group.ready ??
      new Promise<Ready>((resolve) => {
        group.waiters.add(resolve);
        pending.onEnd = () => group.waiters.delete(resolve);
      });
    if (consistency !== "stale" && fallback === undefined) return ready;
    const halfMs = Math.max(0, Math.floor((pending.expiresAtMs - this.#clock.nowMs()) / 2));
    if (consistency !== "stale") return pending.waitAtMost(halfMs, ready);
    const { place } = group;
    const hasFailed = (): boolean => (failureAhead(place) ?? place.note.call?.policy.lastError) !== undefined;
    if (fallback !== undefined) return pending.waitAtMost(hasFailed() ? 0 : Math.min(halfMs, STALE_WAIT_MS_MAX), ready);
    // The read keeps waiting unless an attempt has failed, because it must see a write that is only slow.
    return pending.waitAtMost(halfMs, ready).then((value) => value ?? (hasFailed() ? undefined : ready));
  }

  #begin(group: Group, ready: Promise<Ready>): void {
    if (group.ready !== undefined) return;
    group.ready = ready;
    if (this.#joinable.get(group.name) === group) this.#joinable.delete(group.name);
    for (const resume of group.waiters) resume(ready);
  }

  /**
   * Sends a waiting read through the log, because a later write is waiting for it. The read is sent as soon as the
   * earlier writes have been sent. If those writes have already ended, nothing happens here, because an ordinary read
   * costs less.
   */
  #tryReadThroughLog(group: Group, logReadSteps: NonNullable<Call["logReadSteps"]>): void {
    const { place } = group;
    place.note.onFollowed = undefined;
    if (group.ready !== undefined || place.blocker() === undefined) return;
    const retry = (): void => this.#tryReadThroughLog(group, logReadSteps);
    // `waitToFollow` first sends the previous read. With many queued reads, that recursion would overflow the stack.
    if (this.#isSendingRead) return queueMicrotask(retry);
    this.#isSendingRead = true;
    const waiting = this.#session.waitToFollow(place);
    this.#isSendingRead = false;
    if (waiting !== undefined) return void waiting.then(retry);
    const steps = logReadSteps();
    if (steps === undefined) return;
    const sending = this.#send(place, steps);
    // This avoids an unhandled rejection if no waiter is left. Each waiter gets the error through its own promise.
    sending.catch(() => {});
    this.#begin(group, sending);
  }

  /**
   * Sends the transaction. If the cluster rejects it, for example because the ticket may only read, the calls wait for
   * the earlier writes and then make ordinary reads.
   */
  async #send(place: CallPlace, success: readonly TransactionOperation[]): Promise<Ready> {
    const logResult = await this.#session.read({ kind: "transaction", compares: [], success, failure: [] }, place);
    if (logResult !== undefined) return { logResult };
    await place.reached();
    return {};
  }
}

/**
 * Returns a string that is equal for calls that may share a place. It omits ranges, because `sharedBy` contains them.
 */
function nameOf({ sharedBy, keys }: Call): string | undefined {
  // The separator is an unpaired surrogate, because no key can contain one.
  return sharedBy === undefined ? undefined : `${keys.join("\udfff")}\udfff${sharedBy}`;
}
