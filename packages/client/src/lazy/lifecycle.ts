/**
 * Decides when a lazy client starts and stops, and whether it keeps the process alive.
 *
 * Nothing that a start creates keeps the process alive by itself. Instead, the client counts its work: calls, watches, transfers,
 * and the timers of locks, workers and the like. While that count is above zero, it holds the process. When the process has
 * nothing left to do, the client stops in the same order as at `close`, but stays usable: the next call starts it again.
 *
 * CY1  Only a caller that waits causes a start, and a start begins only when the previous connection has stopped.
 * CY2  Callers continue in the order in which they began to wait, and before any later caller.
 * CY3  The client keeps the process alive exactly while it has work or stops.
 * CY4  Background timers do not start a client that has stopped for lack of work. They run when it has work again.
 * CY5  A start runs in no caller's asynchronous context.
 */
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { onAbort, outsideContext, sleep, throwIfAborted } from "@aspenjs/runtime/internal";
import type { Host, HostAttachment } from "./host.ts";

/**
 * How long an idle client keeps a connection that holds the process alive. It is less than the time between two
 * renewals of a lease.
 */
export const LINGER_MS = 1_000;
/**
 * Prevents a process from never exiting. An application may make calls from a timer that does not keep the process
 * alive. Each orderly stop would give that timer the time to start the client again. After calls have interrupted this
 * many stops, the process exits without an orderly stop.
 */
export const INTERRUPTED_STOPS_MAX = 2;
/**
 * The pauses between starts that keep failing. Each start may cost a thread or a request for a ticket, and a busy
 * application would otherwise cause one after the other. The pauses are short, because calls wait for them.
 */
const RESTART_PAUSE_MS_MIN = 100;
const RESTART_PAUSE_MS_MAX = 1_000;

/** The running connection that a successful start of a lazy client returns. */
export interface Connection {
  /** Aborts, with an `AspenError`, when the connection has failed for good. */
  readonly failure?: AbortSignal;
  /** Stops the connection. @param reason `idle` if the client has no work, and the connection is still usable */
  stop(reason: "idle" | "other"): Promise<void>;
}

export interface LifecycleOptions {
  readonly host: Host;
  /** Starts the connection. If it fails or is aborted, it releases all its resources before it rejects. */
  readonly start: (signal: AbortSignal) => Promise<Connection>;
  /** Ends all calls and streams. */
  readonly failAll: (error: AspenError) => void;
}

type State =
  | { readonly kind: "stopped" | "closed" }
  | { readonly kind: "starting"; readonly abort: AbortController; readonly started: Promise<Connection> }
  | { readonly kind: "ready"; readonly connection: Connection }
  | { readonly kind: "stopping"; readonly stopped: Promise<void> };

export class Lifecycle {
  readonly #options: LifecycleOptions;
  readonly #waiting = new Set<(failure?: AspenError) => void>();
  #state: State = { kind: "stopped" };
  #attachment: HostAttachment | undefined;
  #workCount = 0;
  /**
   * The background timers that came due while the client was stopped for lack of work. It is `undefined` at all other
   * times.
   */
  #postponed: Set<() => void> | undefined;
  #interruptedStops = 0;
  /** When the last start has failed, and how long the next one must wait from then. A successful start clears it. */
  #failedStart: { readonly atMs: number; readonly pauseMs: number } | undefined;
  /**
   * Cancels the timer that stops an idle client. It is set only if the connection keeps the process alive by itself.
   */
  #cancelLinger: CancelTimer | undefined;

  constructor(options: LifecycleOptions) {
    this.#options = options;
  }

  get isOpen(): boolean {
    return this.#state.kind === "ready" && this.#waiting.size === 0;
  }

  /**
   * Starts the client if it is stopped, and calls `resume` when the start has ended, with the error if it has failed.
   */
  wait(resume: (failure?: AspenError) => void): () => void {
    this.#waiting.add(resume);
    if (this.#state.kind === "stopped") this.#start();
    return () => void this.#waiting.delete(resume);
  }

  beginWork(): void {
    this.#workCount += 1;
    if (this.#workCount > 1) return;
    this.#attachment?.keepAlive(true);
    this.#cancelLinger?.();
    const postponed = this.#postponed;
    if (postponed === undefined) return;
    this.#postponed = undefined;
    this.#options.host.backgroundClock.defer(() => postponed.forEach((callback) => callback()));
  }

  endWork(): void {
    this.#workCount -= 1;
    if (this.#workCount > 0) return;
    if (this.#state.kind !== "stopping") this.#attachment?.keepAlive(false);
    if (this.#cancelLinger !== undefined) this.#linger();
  }

  /** Notes that the connection keeps the process alive by itself, so that the client stops soon after its last work. */
  noteKeptAlive(): void {
    if (this.#state.kind !== "starting" && this.#state.kind !== "ready") return;
    this.#cancelLinger ??= () => {};
    if (this.#workCount === 0) this.#linger();
  }

  /**
   * Wraps a clock so that its pending timers count as work and keep the process alive. The timers of the result's
   * `background` clock do not, and never start a client that has stopped for lack of work (CY4).
   */
  workClock(clock: Clock): Clock {
    const setTimer: Clock["setTimer"] = (delayMs, callback) => {
      let isPending = true;
      const end = (): void => {
        if (isPending) this.endWork();
        isPending = false;
      };
      this.beginWork();
      const cancel = clock.setTimer(delayMs, () => {
        end();
        callback();
      });
      return () => {
        cancel();
        end();
      };
    };
    const background = { ...clock, setTimer: this.#setBackgroundTimer };
    return { ...clock, setTimer, background };
  }

  /** Stops the client for good. Call it once, after all calls have ended. @throws as `Connection.stop` */
  async close(): Promise<void> {
    const state = this.#state;
    this.#state = { kind: "closed" };
    this.#endLinger();
    this.#resume(closedError());
    try {
      await stopOf(state, "other");
    } finally {
      this.#attachment?.detach();
    }
  }

  readonly #setBackgroundTimer: Clock["setTimer"] = (delayMs, callback) => {
    let isCancelled = false;
    const run = (): void => {
      if (this.#postponed !== undefined) this.#postponed.add(run);
      else if (!isCancelled) callback();
    };
    const cancel = this.#options.host.backgroundClock.setTimer(delayMs, run);
    return () => {
      isCancelled = true;
      cancel();
    };
  };

  #start(): void {
    outsideContext(() => {
      this.#attachment ??= this.#options.host.attach(() => this.#onOutOfWork());
      this.#attachment.keepAlive(this.#workCount > 0);
      const abort = new AbortController();
      // The start is deferred by a microtask, because it may call the application's callbacks, which must see the state
      // `starting`.
      const started = this.#pause(abort.signal).then(() => this.#options.start(abort.signal));
      const starting = { kind: "starting", abort, started } as const;
      this.#state = starting;
      started.then(
        (connection) => this.#state === starting && this.#onStarted(connection),
        (error: unknown) => this.#state === starting && this.#onStartFailed(asAspenError(error)),
      );
    });
  }

  async #pause(signal: AbortSignal): Promise<void> {
    if (this.#failedStart === undefined) return;
    const { backgroundClock } = this.#options.host;
    const leftMs = this.#failedStart.atMs + this.#failedStart.pauseMs - backgroundClock.nowMs();
    if (leftMs > 0) await sleep(backgroundClock, leftMs, signal);
    throwIfAborted(signal);
  }

  #onStarted(connection: Connection): void {
    this.#failedStart = undefined;
    const ready = { kind: "ready", connection } as const;
    const { failure } = connection;
    this.#state = ready;
    onAbort(failure, () => {
      if (this.#state !== ready) return;
      this.#stop("other");
      this.#fail(asAspenError(failure?.reason));
    });
    this.#resume();
  }

  #onStartFailed({ code, message, retryable, details, cause }: AspenError): void {
    const lastMs = this.#failedStart?.pauseMs;
    const pauseMs =
      lastMs === undefined ? 0 : Math.min(RESTART_PAUSE_MS_MAX, Math.max(RESTART_PAUSE_MS_MIN, 2 * lastMs));
    this.#failedStart = { atMs: this.#options.host.backgroundClock.nowMs(), pauseMs };
    this.#becomeStopped();
    // The error is marked so that a worker tries again. The same error code from a running cluster would end the
    // worker.
    this.#fail(new AspenError(code, message, { retryable, cause, details: { ...details, isFailedStart: true } }));
  }

  #fail(error: AspenError): void {
    this.#options.failAll(error);
    this.#resume(error);
  }

  /** Resumes the waiting callers in the order in which they began to wait (CY2). */
  #resume(failure?: AspenError): void {
    for (const resume of this.#waiting) {
      this.#waiting.delete(resume);
      resume(failure);
    }
  }

  #onOutOfWork(): void {
    if (this.#interruptedStops >= INTERRUPTED_STOPS_MAX) return;
    // The stop is deferred, because the application may make a last call in its own `beforeExit` listener.
    outsideContext(() => this.#options.host.backgroundClock.defer(() => this.#stopIfIdle("exit")));
  }

  #linger(): void {
    this.#cancelLinger?.();
    const { backgroundClock } = this.#options.host;
    this.#cancelLinger = outsideContext(() => backgroundClock.setTimer(LINGER_MS, () => this.#stopIfIdle("linger")));
  }

  #endLinger(): void {
    this.#cancelLinger?.();
    this.#cancelLinger = undefined;
  }

  #stopIfIdle(occasion: "exit" | "linger"): void {
    const { kind } = this.#state;
    if (this.#workCount > 0 || (kind !== "starting" && kind !== "ready")) return;
    this.#postponed = new Set();
    this.#stop("idle", occasion === "exit");
    // The client has no work, so the only waiters left are streams whose watches were closed. Resuming lets them end.
    this.#resume();
  }

  #stop(reason: "idle" | "other", isExit = false): void {
    const { host } = this.#options;
    const stopped = stopOf(this.#state, reason).catch((error: unknown) => host.warn(asAspenError(error)));
    const stopping = { kind: "stopping", stopped } as const;
    this.#state = stopping;
    this.#endLinger();
    this.#attachment?.keepAlive(true);
    void stopped.then(() => {
      if (this.#state !== stopping) return;
      this.#becomeStopped();
      if (this.#waiting.size === 0) return;
      if (isExit) this.#interruptedStops += 1;
      this.#start();
    });
  }

  #becomeStopped(): void {
    this.#state = { kind: "stopped" };
    this.#endLinger();
    this.#attachment?.detach();
    this.#attachment = undefined;
  }
}

async function stopOf(state: State, reason: "idle" | "other"): Promise<void> {
  if (state.kind === "ready") await state.connection.stop(reason);
  else if (state.kind === "stopping") await state.stopped;
  else if (state.kind === "starting") {
    state.abort.abort(closedError());
    // The error of the aborted start is ignored, because no caller waits for that start any more.
    const connection = await state.started.catch(() => undefined);
    await connection?.stop("other");
  }
}

function closedError(): AspenError {
  return new AspenError("shutting_down", "the client was closed");
}

/**
 * Wraps the error of a start, because the application's own functions, such as the ticket function, may throw anything.
 */
function asAspenError(cause: unknown): AspenError {
  if (cause instanceof AspenError) return cause;
  return new AspenError("unavailable", `the client could not start: ${String(cause)}`, { cause });
}
