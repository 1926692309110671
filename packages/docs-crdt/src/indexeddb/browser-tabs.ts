/// <reference lib="dom" />
/** Turns through a Web Lock, and messages through a BroadcastChannel. Keeps the invariant DI5 of SPEC.md. */
import type { Tabs } from "./log/log-storage.ts";
import { storageError } from "./storage-errors.ts";

/** A tab that holds the lock for this long without a sign of life is taken to be frozen. */
const PATIENCE_MS_MIN = 2_000;
/** A tab that has announced a write and not its end may have been closed after the commit. */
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

  async takeTurn(): Promise<() => void> {
    const [granted, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const hold = (): Promise<void> => {
      granted.resolve();
      return ended.promise;
    };
    // A request also rejects when another tab takes the lock away. The next commit finds out whether that matters.
    const waiting = new AbortController();
    navigator.locks.request(this.#name, { signal: waiting.signal }, hold).catch((error: unknown) => {
      if (!waiting.signal.aborted) granted.reject(storageError(error));
    });
    const take = (): void => {
      this.#restartPatience = undefined;
      // A tab that is only slow repeats its change, and gets twice the time for it.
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
