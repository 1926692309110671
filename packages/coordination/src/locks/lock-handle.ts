import type { Compare, Revision } from "@aspenjs/kv";
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import { abandonedError, bindToContext, isError, keepUnproxied, onAbort } from "@aspenjs/runtime/internal";
import type { Lease } from "@aspenjs/store-kit";
import { isClusterReplaced, type Tracer } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  type Context,
  refusalOfOptions,
  retryInOutage,
  untilChanged,
} from "@aspenjs/store-kit/internal/primitives";
import { removeKeys } from "./claims.ts";
import type { HandOver } from "./hand-over.ts";

/**
 * How long after the grant a handle starts to watch its key, so that a briefly held lock needs no watch. The watch
 * still reports every change since the grant.
 */
const WATCH_DELAY_MS = 10;

/**
 * The handle of a lock, of permits of a semaphore, of a leadership or of a partition. A paused process may notice that
 * it has lost the lock only after another process has acquired it, so only `guard` and `token` protect data.
 */
export interface Hold extends AsyncDisposable {
  /**
   * The fencing token, which is higher than every earlier holder's token. Send it to other systems, so that they can
   * reject an earlier holder.
   */
  readonly token: number;
  /** A condition for transactions on the same store or namespace. It is true until the lock is released or lost. */
  readonly guard: Compare;
  /** Aborts with an `AspenError` when the lock is lost or its client closes. A release does not abort it. */
  readonly signal: AbortSignal;
  /**
   * Whether the lock is still held. Each access reads the clocks, so it is `false` after a long pause of the process
   * even before any timer has run.
   */
  readonly isHeld: boolean;
  /**
   * Releases the lock, and may be called again. During an outage it resolves after one attempt, and keeps trying in the
   * background until the lease ends.
   */
  release(): Promise<void>;
}

export interface Grant {
  /** Names what is held in error messages, such as `the lock "a"`. */
  readonly what: string;
  readonly key: string;
  readonly token: Revision;
  readonly lease: Lease;
  /**
   * A revision at which the key existed. The handle watches for the deletion of the key from this revision on. It is
   * `undefined` for the key of a partition, which other members may create again. The handle then does not watch, and
   * its creator calls `lose` when the key is deleted.
   */
  readonly seenAt: Revision | undefined;
  readonly handOver?: HandOver | undefined;
}

export class LockHandle implements Hold {
  static {
    keepUnproxied(this.prototype);
  }

  readonly token: number;
  readonly guard: Compare;
  /** Is called after the release, if a job handler has acquired the lock. */
  onReleased: (() => void) | undefined;
  readonly #context: Context;
  readonly #grant: Grant;
  readonly #lost = new AbortController();
  /**
   * Aborts the handle's signal in the asynchronous context of the call that acquired the lock, so that the signal's
   * listeners run there.
   */
  readonly #abort = bindToContext((reason: AspenError) => this.#lost.abort(reason));
  readonly #detach: (() => void)[] = [];
  readonly #unretain: () => void;
  #cancelWatchTimer: CancelTimer | undefined;
  #onEnded: (() => void) | undefined;
  #released: Promise<void> | undefined;
  #trace: ((release: () => Promise<void>) => Promise<void>) | undefined;

  constructor(context: Context, grant: Grant) {
    const { key, token, lease, seenAt } = grant;
    const { closing } = context;
    this.token = token;
    this.guard = Object.freeze({ key, target: "createRevision", operator: "=", number: token });
    this.#context = context;
    this.#grant = grant;
    this.#unretain = context.sharedLease.retain(lease);
    if (seenAt !== undefined) {
      this.#cancelWatchTimer = context.retryClock.setTimer(WATCH_DELAY_MS, () => this.#watch());
    }
    this.#detach.push(
      onAbort(closing, () => this.lose(abandonedError(closing))),
      onAbort(lease.signal, () => this.lose(lossOfLease(grant.what, lease))),
    );
    if (this.#lost.signal.aborted) this.#stopWatching();
  }

  get signal(): AbortSignal {
    void this.isHeld;
    return this.#lost.signal;
  }

  get isHeld(): boolean {
    const isHeld = this.#released === undefined && this.#grant.lease.isAlive && !this.#lost.signal.aborted;
    if (isHeld) this.#watch();
    return isHeld;
  }

  /** Why the lock was lost, or `undefined` if no loss is known. A release is not a loss. */
  get loss(): AspenError | undefined {
    void this.#grant.lease.isAlive;
    return this.#lost.signal.reason as AspenError | undefined;
  }

  /** Marks the lock as lost and aborts the signal, which tells the holder to stop. The key stays until the release. */
  lose(reason: AspenError): void {
    this.#stopWatching();
    this.#abort(reason);
    this.#onEnded?.();
  }

  /** Resolves when the lock is lost or released. Only one caller may wait at a time. */
  untilEnded(): Promise<void> {
    return this.isHeld ? new Promise((resolve) => (this.#onEnded = resolve)) : Promise.resolve();
  }

  /** Gives each later call of `release` a span. @param prefix the namespace of the lock */
  traceRelease(tracer: Tracer, prefix: string | undefined): void {
    this.#trace = (release) => tracer.call({ operation: "release", prefix }, release);
  }

  release(...given: unknown[]): Promise<void> {
    return this.#trace?.(() => this.#releaseOnce(given)) ?? this.#releaseOnce(given);
  }

  #releaseOnce(given: readonly unknown[]): Promise<void> {
    const refusal = refusalOfOptions("release", given);
    if (refusal !== undefined) return refusal;
    // Reading `isAlive` checks the lease against the clock, so a holder whose process was paused learns of its loss
    // here at the latest. That runs the signal's listeners, which may call `release` again.
    void this.#grant.lease.isAlive;
    this.#released ??= this.#release();
    return this.#released;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return { token: this.token, guard: this.guard, isHeld: this.isHeld };
  }

  async #release(): Promise<void> {
    const { key, lease, what, seenAt, handOver } = this.#grant;
    this.#stopWatching();
    this.#unretain();
    this.#onEnded?.();
    const guard = seenAt === undefined ? this.guard : undefined;
    const removing = handOver?.release(lease, key) ?? removeKeys(this.#context, lease, [key], guard);
    const deletedCount = await (this.onReleased === undefined ? removing : removing.finally(this.onReleased));
    if (deletedCount === 0) this.lose(lossOfKey(what));
  }

  #stopWatching(): void {
    this.#cancelWatchTimer?.();
    this.#cancelWatchTimer = undefined;
    for (const detach of this.#detach.splice(0)) detach();
  }

  #watch(): void {
    if (this.#cancelWatchTimer === undefined) return;
    this.#cancelWatchTimer();
    this.#cancelWatchTimer = undefined;
    const watching = new AnySignal();
    this.#detach.push(() => watching.abort());
    const end = (error: unknown): void => {
      if (!watching.signal.aborted) this.lose(error as AspenError);
    };
    this.#untilDeleted(watching.signal).then(() => end(lossOfKey(this.#grant.what)), end);
  }

  #untilDeleted(signal: AbortSignal): Promise<void> {
    const { key, token, seenAt = token } = this.#grant;
    let afterRevision = seenAt;
    return retryInOutage(this.#context, signal, async () => {
      const isDone = (changes: readonly { readonly kind: string }[]): boolean => changes[0]?.kind === "delete";
      const request = { first: key, last: key, signal, isDone };
      while ((await untilChanged(this.#context, { ...request, afterRevision })) === undefined) {
        const { entry, revision } = await this.#context.store.get({ key }, { signal });
        if (entry?.createRevision !== token) return;
        afterRevision = revision;
      }
    });
  }
}

/** Runs the work, and then releases the lock. If both fail, the error of the work is thrown. */
export async function runHolding<Value>(handle: Hold, work: (handle: Hold) => Value): Promise<Awaited<Value>> {
  let value: Awaited<Value>;
  try {
    value = await work(handle);
  } catch (error) {
    await handle.release().catch(() => undefined);
    throw error;
  }
  await handle.release();
  return value;
}

/** Whether work has failed only because the signal aborted it, as happens to `fetch` and the timers of Node.js. */
export function isCausedBy(signal: AbortSignal, error: unknown): boolean {
  if (!signal.aborted) return false;
  return error === signal.reason || (isError(error) && (error.cause === signal.reason || error.name === "AbortError"));
}

export function lossOfKey(what: string): AspenError {
  return new AspenError("not_found", `${what} was lost: its key was deleted, or its lease has ended`, {
    details: { isLost: true },
  });
}

export function lossOfLease(what: string, lease: Lease): AspenError {
  const cause = abandonedError(lease.signal);
  if (cause.code === "shutting_down" || isClusterReplaced(cause)) return cause;
  return new AspenError(cause.code, `${what} was lost: ${cause.message}`, { details: { isLost: true }, cause });
}
