import type { KeyChange, MoveResult } from "@aspenjs/kv";
import { stampOf } from "@aspenjs/kv/internal";
import type { CancelTimer } from "@aspenjs/runtime";
import { AnySignal, type Context } from "@aspenjs/store-kit/internal/primitives";
import { follow } from "../follow.ts";
import { timersAcrossSuspend } from "../suspend-timers.ts";

/**
 * A worker that already knows of due jobs closes its watch after this many changes, so that it does not receive every
 * job of a busy queue.
 */
const UNNEEDED_CHANGES_MAX = 256;
/**
 * For this long after a claim, the cluster's time is estimated from the local clock, to see that a new job is not due
 * yet.
 */
const ESTIMATE_AGE_MS_MAX = 10_000;
const ESTIMATE_MARGIN_MS = 1_000;
const TIMER_MS_MAX = 86_400_000;

/**
 * Tells a worker when a job may be due, so that it need not poll. It uses the result of the last claim, a watch of the
 * waiting jobs, and a timer for the next delayed job.
 */
export class JobNotifier {
  readonly #context: Context;
  readonly #prefix: string;
  readonly #onNotify: () => void;
  readonly #onError: (error: unknown) => void;
  #hasWork = true;
  /** The revision of the last claim that has left no due job. */
  #emptyRevision = 0;
  #notifiedRevision = 0;
  #logTime = { logMs: 0, localMs: -Infinity };
  #timer: { readonly dueMs: number; readonly revision: number; readonly cancel: CancelTimer } | undefined;
  #watching: AnySignal | undefined;
  #unneededCount = 0;

  constructor(context: Context, prefix: string, onNotify: () => void, onError: (error: unknown) => void) {
    this.#context = context;
    this.#prefix = prefix;
    this.#onNotify = onNotify;
    this.#onError = onError;
  }

  get hasWork(): boolean {
    return this.#hasWork;
  }

  /** Call it when a claim is sent. That claim will see all jobs that have been reported so far. */
  noteClaimSent(): void {
    this.#notifiedRevision = 0;
  }

  noteClaim({ isTruncated, logTimeMs, nextDueMs }: MoveResult, revision: number): void {
    this.#logTime = { logMs: logTimeMs, localMs: this.#context.clock.nowMs() };
    this.#hasWork = isTruncated || this.#notifiedRevision > revision;
    if (isTruncated) return;
    this.#emptyRevision = revision;
    this.#unneededCount = 0;
    // The timer stays if it was set for a delayed job that was added after this claim, because the claim has not seen
    // that job.
    if (this.#timer !== undefined && this.#timer.revision <= revision) this.#cancelTimer();
    if (nextDueMs !== undefined) this.#notifyAt(nextDueMs, revision);
    this.#watching ??= this.#watch(revision);
  }

  /**
   * Makes the worker claim again. A claim that is under way suffices only if it turns out to have seen this revision.
   */
  notify(revision = Infinity): void {
    this.#notifiedRevision = Math.max(this.#notifiedRevision, revision);
    this.#hasWork = true;
    this.#onNotify();
  }

  close(): void {
    this.#cancelTimer();
    this.#stopWatching();
  }

  #watch(afterRevision: number): AnySignal {
    const watching = new AnySignal();
    const requests = [{ key: this.#prefix, revision: afterRevision }];
    const follower = {
      read: () => Promise.resolve(requests.pop()),
      onChanges: (changes: readonly KeyChange[], revision: number) =>
        void (watching.signal.aborted || this.#noteBatch(changes, revision)),
    };
    follow(this.#context, watching.signal, follower).then(
      () => {
        if (watching.signal.aborted) return;
        // Changes were missed. The next claim sees them, and starts a new watch.
        this.#stopWatching();
        this.notify();
      },
      (error: unknown) => watching.signal.aborted || this.#onError(error),
    );
    return watching;
  }

  #noteBatch(changes: readonly KeyChange[], revision: number): void {
    if (revision <= this.#emptyRevision) return;
    const ageMs = this.#context.clock.nowMs() - this.#logTime.localMs;
    const laterMs = ageMs < ESTIMATE_AGE_MS_MAX ? this.#logTime.logMs + ageMs + ESTIMATE_MARGIN_MS : Infinity;
    for (const change of changes) {
      if (this.#hasWork) this.#unneededCount += 1;
      if (change.kind !== "put") continue;
      const dueMs = stampOf(change.entry.key)?.dueMs ?? 0;
      // A claim checks the estimate before it is too old, because the cluster's time jumps ahead after a suspend.
      if (dueMs > laterMs) this.#notifyAt(Math.min(dueMs, this.#logTime.logMs + ESTIMATE_AGE_MS_MAX), revision);
      else this.notify(revision);
    }
    if (!this.#hasWork || this.#unneededCount <= UNNEEDED_CHANGES_MAX) return;
    this.#stopWatching();
  }

  #notifyAt(dueMs: number, revision: number): void {
    const before = this.#timer;
    const newest = Math.max(before?.revision ?? 0, revision);
    if (before !== undefined && before.dueMs <= dueMs) {
      this.#timer = { ...before, revision: newest };
      return;
    }
    before?.cancel();
    const { clock } = this.#context;
    const delayMs = dueMs - this.#logTime.logMs - (clock.nowMs() - this.#logTime.localMs);
    const cancel = timersAcrossSuspend(clock).setTimer(Math.min(TIMER_MS_MAX, Math.max(1, delayMs)), () => {
      this.#timer = undefined;
      this.notify();
    });
    this.#timer = { dueMs, revision: newest, cancel };
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #stopWatching(): void {
    this.#watching?.abort();
    this.#watching = undefined;
  }
}
