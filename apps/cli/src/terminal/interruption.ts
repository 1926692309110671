import { limits } from "../limits.ts";
import type { Host } from "./host.ts";

/** Thrown by `guard` when the user pressed Ctrl-C. */
export class Interruption extends Error {
  override readonly name = "Interruption";

  constructor() {
    super("interrupted");
  }
}

export interface InterruptionWatch extends Disposable {
  /** Aborted at the first Ctrl-C. */
  readonly signal: AbortSignal;
  /** Resolves at the first Ctrl-C. */
  readonly interrupted: Promise<void>;
  /** Settles like the promise, or rejects with `Interruption` at the first Ctrl-C if that comes earlier. */
  guard<Value>(promise: Promise<Value>): Promise<Value>;
  /** Restores the default handling of signals, as disposing does. */
  end(): void;
}

/**
 * Handles Ctrl-C and other termination signals until the result is disposed. The first signal asks the command to stop.
 * A second one calls `onSecond`, which by default ends the process.
 */
export function watchForInterruption(host: Host, onSecond = () => host.exitNow()): InterruptionWatch {
  const stopping = new AbortController();
  const interrupted = Promise.withResolvers<void>();
  let firstAtMs: number | undefined;
  const end = host.onInterrupt(() => {
    if (firstAtMs === undefined) {
      firstAtMs = host.nowMs();
      stopping.abort();
      interrupted.resolve();
      return;
    }
    // A signal right after the first is ignored, because a parent such as npx may forward the Ctrl-C that the terminal
    // has already sent to both processes.
    if (host.nowMs() - firstAtMs >= limits.interruptEchoMs) onSecond();
  });
  return {
    signal: stopping.signal,
    interrupted: interrupted.promise,
    end,
    [Symbol.dispose]: end,
    guard: (promise) =>
      Promise.race([
        promise,
        interrupted.promise.then(() => {
          throw new Interruption();
        }),
      ]),
  };
}

/** Runs the work until it ends or the user presses Ctrl-C, which counts as success. */
export async function runUntilInterrupted(host: Host, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  using interruption = watchForInterruption(host);
  try {
    await interruption.guard(work(interruption.signal));
  } catch (error) {
    if (!(error instanceof Interruption)) throw error;
  }
}
