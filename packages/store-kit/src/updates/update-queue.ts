/**
 * Batches the concurrent updates of one key by one client, because as separate compare-and-swaps they would keep
 * conflicting with each other. A batch reads the key, passes the value through the callbacks of the waiting calls in
 * their order, and writes the last result if the key has not changed. For example, 500 concurrent increments take one
 * read and one write. One batch of a key is in flight at a time.
 *
 * AU1  A change is retried only after a write that is known to have had no effect. An unknown outcome fails the call.
 * AU2  A call gets its result, or the error of its callback, only when the value that the callback saw is confirmed: by
 *      the write, or without a write by a read that started after the call.
 * AU3  The change of a call that has ended, for example at its deadline, is never sent.
 */
import type { CallOptions, CompareAndSwapCommand, KeyValueEntry } from "@aspenjs/kv";
import { blobReaderOf, withWholeValues } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { backoffMs, isPromise, outsideContext, sleep } from "@aspenjs/runtime/internal";
import type { StoreEnvironment } from "../environment/environment.ts";
import { isSameBytes } from "../views/value-coder.ts";
import type { State, Outcome, UpdateCall } from "./update-call.ts";

const BATCH_CALLS_MAX = 1_000;
/** A batch starts no more callbacks after this time, because a slow batch is likely to conflict with another writer. */
const BATCH_CALLBACKS_MS = 50;
/** How long a batch waits for an asynchronous callback before it continues with the other calls. */
const CALLBACK_TIMEOUT_MS = 1_000;
/** A call without a deadline fails after this many conflicts with other writers. */
const CONFLICTS_MAX = 100;
const BACKOFF_MS_MAX = 250;

type Outcomes = Map<UpdateCall, Outcome>;

export class UpdateQueue {
  readonly #environment: StoreEnvironment;
  readonly #onIdle: () => void;
  readonly #add: (call: UpdateCall) => void;
  #waiting: UpdateCall[] = [];
  #conflictsInARow = 0;

  /** @param add puts a call back into the queue of its key, which may be a new queue by then */
  constructor(environment: StoreEnvironment, add: (call: UpdateCall) => void, onIdle: () => void) {
    this.#environment = environment;
    this.#add = add;
    this.#onIdle = onIdle;
    // The microtask lets calls from the same tick share the first batch. The loop serves all callers, so it runs
    // outside the async context of any caller.
    outsideContext(() => queueMicrotask(() => void this.#run()));
  }

  push(call: UpdateCall): void {
    if (call.late === undefined) this.#waiting.push(call);
    else this.#waiting.unshift(call);
  }

  async #run(): Promise<void> {
    const { retryClock: clock, random } = this.#environment;
    for (let calls = this.#take(); calls[0] !== undefined; calls = this.#take()) {
      const startMs = clock.nowMs();
      const batch = new Set(calls);
      const isConflict = await this.#runBatch(calls[0], batch).catch((error: unknown) => {
        for (const call of batch) call.fail(error);
        return false;
      });
      this.#waiting = [...batch].filter((call) => !call.isEnded).concat(this.#waiting);
      this.#conflictsInARow = isConflict ? this.#conflictsInARow + 1 : 0;
      if (!isConflict) continue;
      // The back-off is a multiple of the batch's own duration. That suits any network, and is zero when a test's clock
      // stands still.
      const windowMs = backoffMs(clock.nowMs() - startMs, this.#conflictsInARow, BACKOFF_MS_MAX);
      const delayMs = random.below(Math.floor(windowMs) + 1);
      if (delayMs > 0) await sleep(clock, delayMs);
    }
    this.#onIdle();
  }

  /** Removes and returns the calls at the front of the queue that can share one write. */
  #take(): UpdateCall[] {
    const calls: UpdateCall[] = [];
    let takenCount = 0;
    for (const call of this.#waiting) {
      if (!call.isEnded && calls[0] !== undefined && !canShare(calls[0], call)) break;
      takenCount += 1;
      if (!call.isEnded && calls.push(call) === BATCH_CALLS_MAX) break;
    }
    this.#waiting = this.#waiting.slice(takenCount);
    return calls;
  }

  /**
   * Reads the key, runs the callbacks, and writes the result. Returns whether another writer changed the key first.
   * Pending calls that remain in `batch` are queued again by the caller.
   */
  async #runBatch(first: UpdateCall, batch: Set<UpdateCall>): Promise<boolean> {
    const { store, key } = first.options;
    const entry = await this.#request([...batch], async (options) => {
      const found = await store.get({ key }, options);
      return (await withWholeValues([found.entry], blobReaderOf(store), options))[0];
    });
    const { outcomes, bytes } = await this.#applyAll(batch, entry?.value);
    const writers = [...outcomes].flatMap(([call, outcome]) => (outcome.kind === "changed" ? [call] : []));
    // The change of a call that has ended meanwhile must not be sent, so the batch starts again without it (AU3).
    if (writers.some((call) => call.isEnded)) return false;
    if (bytes !== undefined) {
      const written = await this.#write(writers, swapOf(first, entry, bytes), first);
      if (written === "conflict") for (const call of outcomes.keys()) countConflict(call);
      if (written !== "ok") return written === "conflict";
    }
    for (const [call, { settle }] of outcomes) call.end(settle);
    return false;
  }

  /**
   * Runs the callbacks in order, each on the result of the previous callback. `bytes` is the final value, if any
   * callback changed the value.
   */
  async #applyAll(batch: Set<UpdateCall>, read: State): Promise<{ outcomes: Outcomes; bytes: State }> {
    const { retryClock: clock } = this.#environment;
    const endMs = clock.nowMs() + BATCH_CALLBACKS_MS;
    const outcomes: Outcomes = new Map();
    let bytes: State;
    for (const call of batch) {
      if (outcomes.size > 0 && clock.nowMs() > endMs) break;
      const state = bytes ?? read;
      const { apply, inContext } = call.options;
      const applied = takeLateOutcome(call, state) ?? (call.isEnded ? undefined : inContext(() => apply(state)));
      const outcome = isPromise(applied) ? await this.#awaitOutcome(call, state, applied) : applied;
      if (outcome === undefined || call.isEnded) {
        batch.delete(call);
        continue;
      }
      outcomes.set(call, outcome);
      if (outcome.kind === "changed") bytes = outcome.bytes;
    }
    return { outcomes, bytes };
  }

  /**
   * Waits for an asynchronous callback. Returns `undefined` if the call ends first or the callback is slow. A slow call
   * returns to the queue when its result is ready.
   */
  async #awaitOutcome(call: UpdateCall, state: State, pending: Promise<Outcome>): Promise<Outcome | undefined> {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    call.onEnd = () => resolve(undefined);
    const cancel = this.#environment.retryClock.setTimer(CALLBACK_TIMEOUT_MS, call.onEnd);
    const outcome = await Promise.race([pending, promise]);
    cancel();
    if (outcome !== undefined) return outcome;
    void pending.then((late) => {
      call.late = { state, outcome: late };
      return this.#add(call);
    });
    return undefined;
  }

  async #write(
    writers: readonly UpdateCall[],
    command: CompareAndSwapCommand,
    { options: { store } }: UpdateCall,
  ): Promise<"ok" | "conflict" | "failed"> {
    for (const call of writers) call.isSent = true;
    try {
      return (await this.#request(writers, (options) => store.write(command, options))).outcome;
    } catch (error) {
      const isAboutOneValue = writers.length > 1 && AspenError.isCode(error, "value_too_large");
      for (const call of writers) {
        // A write that was too large had no effect, so each call tries again alone. Any other error may hide a write
        // that took effect, so it ends the call (AU1).
        if (isAboutOneValue) call.isAlone = true;
        else call.fail(error);
      }
      return "failed";
    } finally {
      for (const call of writers) call.isSent = false;
    }
  }

  /**
   * Sends one request on behalf of several calls, and aborts it only when all of them have ended. The request of a
   * single call runs in that caller's async context.
   */
  #request<Result>(calls: readonly UpdateCall[], send: (options: CallOptions) => Promise<Result>): Promise<Result> {
    const wanted = new AbortController();
    let waitingCount = calls.length;
    const onEnd = (): void => {
      waitingCount -= 1;
      if (waitingCount === 0) wanted.abort();
    };
    for (const call of calls) call.onEnd = onEnd;
    // If one call has no deadline, the store's default applies.
    const lastMs = Math.max(...calls.map((call) => call.expiresAtMs ?? Infinity));
    const deadline =
      lastMs === Infinity ? {} : { deadlineMs: Math.max(1, lastMs - this.#environment.retryClock.nowMs()) };
    const { deadlineMs: _own, ...subOptions } = calls[0]?.options.subOptions ?? {};
    const start = (): Promise<Result> => send({ ...subOptions, signal: wanted.signal, ...deadline });
    const only = calls.length === 1 ? calls[0] : undefined;
    return (only?.options.inContext(start) ?? start()).finally(() => {
      for (const call of calls) call.onEnd = undefined;
    });
  }
}

function canShare(first: UpdateCall, other: UpdateCall): boolean {
  const left = first.options.lifetime;
  const right = other.options.lifetime;
  const isSame =
    left.ttlMs === right.ttlMs &&
    left.expiresAt === right.expiresAt &&
    left.leaseId === right.leaseId &&
    left.keepLifetime === right.keepLifetime;
  return !first.isAlone && !other.isAlone && isSame;
}

function swapOf({ options }: UpdateCall, entry: KeyValueEntry | undefined, value: Uint8Array): CompareAndSwapCommand {
  const { key, lifetime } = options;
  const swap = { kind: "compareAndSwap", key, value, ...lifetime } as const;
  if (entry === undefined) return { ...swap, expected: { kind: "absent" } };
  const isKept = (lifetime.ttlMs ?? lifetime.expiresAt ?? lifetime.leaseId ?? lifetime.keepLifetime) === undefined;
  const expected = { kind: "modRevision", modRevision: entry.modRevision } as const;
  return { ...swap, expected, ...(isKept && (entry.leaseId ?? entry.expiry) !== undefined && { keepLifetime: true }) };
}

/**
 * Returns the result of a slow callback if it was computed from this same value. Otherwise that result counts as a
 * conflict.
 */
function takeLateOutcome(call: UpdateCall, state: State): Outcome | undefined {
  const { late } = call;
  if (late === undefined) return undefined;
  call.late = undefined;
  if (isSameBytes(late.state, state)) return late.outcome;
  countConflict(call);
  return undefined;
}

function countConflict(call: UpdateCall): void {
  call.conflictCount += 1;
  if (call.conflictCount < CONFLICTS_MAX || call.expiresAtMs !== undefined) return;
  const message = `the key changed during each of ${CONFLICTS_MAX} attempts to update it. The callback must not write the key; with deadlineMs, the call tries until then`;
  const details = { key: call.options.key, conflictCount: call.conflictCount, outcome: "not_applied" };
  call.fail(new AspenError("conflict", message, { details }));
}
