/// <reference lib="dom" />
/**
 * Coordinates the tabs that share a replica: they write one at a time under a Web Lock, and announce their writes on
 * a BroadcastChannel. A tab steals the lock from a holder that shows no progress, so that a frozen tab blocks no other
 * (DI5 of SPEC.md).
 */
import type { Tabs } from "./log/log-storage.ts";
import { storageError } from "./storage-errors.ts";

/** A tab that holds the lock for this long without a sign of life is taken to be frozen. */
const PATIENCE_MS_MIN = 2_000;
/**
 * If a tab announces a write but not its end, the others look for new records after this time, because that tab may
 * have been closed just after its commit.
 */
const WRITE_MS_MAX = 1_000;

type Message = "writing" | "written" | "taking";

export class BrowserTabs implements Tabs {
  readonly #name: string;
  readonly #channel: BroadcastChannel;
  #onWrite: (() => void) | undefined;
  #writeTimer: ReturnType<typeof setTimeout> | undefined;
  #restartPatience: (() => void) | undefined;
  #patienceMs = PATIENCE_MS_MIN;
  #tookAtMs = Number.NEGATIVE_INFINITY;

  constructor(name: string) {
    this.#name = name;
    this.#channel = new BroadcastChannel(name);
    this.#channel.addEventListener("message", ({ data }) => this.#receive(data));
  }

  async acquireLock(): Promise<() => void> {
    const granted = Promise.withResolvers<void>();
    const ended = Promise.withResolvers<void>();
    const hold = (): Promise<void> => {
      granted.resolve();
      return ended.promise;
    };
    // The request also rejects when another tab steals the lock after it was granted. That is ignored here, because the
    // next commit detects whether the other tab has written.
    const waiting = new AbortController();
    navigator.locks.request(this.#name, { signal: waiting.signal }, hold).catch((error: unknown) => {
      if (!waiting.signal.aborted) granted.reject(storageError(error));
    });
    const take = (): void => {
      this.#restartPatience = undefined;
      // The holder may be only slow. It then repeats its change, so wait twice as long before stealing again.
      this.#patienceMs *= 2;
      this.#tookAtMs = performance.now();
      waiting.abort();
      this.#post("taking");
      navigator.locks
        .request(this.#name, { steal: true }, hold)
        .catch((error: unknown) => granted.reject(storageError(error)));
    };
    if (performance.now() - this.#tookAtMs > 10 * this.#patienceMs) this.#patienceMs = PATIENCE_MS_MIN;
    let timer: ReturnType<typeof setTimeout> | undefined;
    this.#restartPatience = () => {
      clearTimeout(timer);
      timer = setTimeout(take, this.#patienceMs);
    };
    this.#restartPatience();
    try {
      await granted.promise;
    } finally {
      clearTimeout(timer);
      this.#restartPatience = undefined;
    }
    return ended.resolve;
  }

  async announce<Result>(write: () => Promise<Result>): Promise<Result> {
    this.#post("writing");
    try {
      return await write();
    } finally {
      this.#post("written");
    }
  }

  onWrite(listener: () => void): void {
    this.#onWrite = listener;
  }

  remind(): void {
    clearTimeout(this.#writeTimer);
    this.#writeTimer = setTimeout(() => this.#onWrite?.(), WRITE_MS_MAX);
  }

  close(): void {
    clearTimeout(this.#writeTimer);
    this.#channel.close();
  }

  #post(message: Message): void {
    this.#channel.postMessage(message);
  }

  #receive(message: unknown): void {
    this.#restartPatience?.();
    if (message === "written") this.#onWrite?.();
    else if (message === "writing") this.remind();
  }
}
