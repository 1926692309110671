import { AspenError, type Clock, type KeyValueStore, type WriteCommand } from "@aspenjs/api";
import { environmentOf, setEnvironment } from "@aspenjs/api/internal";
import type { AspenClient } from "@aspenjs/client";
import { coordinate, type Coordination } from "@aspenjs/coordination";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { ignoreAspenErrors, type SimulatedClient } from "../cluster/simulated-client.ts";

export const TTL_MS = 900;
const RETRY_MS = 100;
const IMPATIENT = new Error("the program waits no longer");
export const FULL = new AspenError("resource_exhausted", "the store is full", {
  details: { limit: "quota", outcome: "not_applied" },
  retryable: false,
});

/** A process that uses the primitives. */
export class Program {
  readonly name: string;
  readonly host: SimulatedClient;
  readonly random: SeededRandom;
  readonly co: Coordination;
  /** For errors of work in the background, which no outage may cause. */
  readonly onError: (error: unknown) => void;
  /** The timers of the primitives and of their lease. */
  readonly timers = new Set<object>();
  readonly #client: AspenClient;
  readonly #countStreams: () => number;
  readonly #kept = new Map<string, AsyncDisposable>();

  static async connect(host: SimulatedClient, deadlineMs: number, onError: Program["onError"]): Promise<Program> {
    const { clock } = host.process;
    let countStreams = (): number => 0;
    const observe = (count: () => { readonly streams: number }): void => void (countStreams = () => count().streams);
    for (;;) {
      let client: AspenClient | undefined;
      await ignoreAspenErrors(async () => {
        client = await host.connect({ deadlineMs, testing: { clocks: { clock, retryClock: clock }, observe } });
      });
      if (client !== undefined) return new Program(host, client, countStreams, onError);
      await host.sleep(RETRY_MS);
    }
  }

  private constructor(host: SimulatedClient, client: AspenClient, streams: () => number, onError: Program["onError"]) {
    this.name = host.name;
    this.host = host;
    this.random = host.process.random.child("choices");
    this.onError = onError;
    this.#client = client;
    this.#countStreams = streams;
    this.co = coordinate(client.store, { ttlMs: TTL_MS, prefix: "", label: host.name, clock: this.#countingClock() });
  }

  get store(): KeyValueStore {
    return this.#client.store;
  }

  /** A further coordination, which can be closed by itself. Its store is full for the writes that `isTooLarge` chooses. */
  coordinate(isTooLarge: (command: WriteCommand) => boolean): Coordination {
    const { store } = this;
    const view: KeyValueStore = {
      write: (command, options) => (isTooLarge(command) ? Promise.reject(FULL) : store.write(command, options)),
      get: store.get.bind(store),
      getMulti: store.getMulti.bind(store),
      scan: store.scan.bind(store),
      keepLeaseAlive: store.keepLeaseAlive.bind(store),
      getLease: store.getLease.bind(store),
      listLeases: store.listLeases.bind(store),
      watch: store.watch.bind(store),
    };
    const options = { ttlMs: TTL_MS, prefix: "", label: this.name, clock: this.#countingClock() };
    return coordinate(setEnvironment(view, environmentOf(store)), options);
  }

  get watchCount(): number {
    return this.#countStreams();
  }

  /** Sleeps for a random time. */
  idle(delayMsMax: number): Promise<void> {
    return this.host.sleep(this.random.below(delayMsMax));
  }

  /** Gives the call a signal that aborts at a random time: at once, while it is sent, or while it waits. */
  async impatiently<Value>(call: (options: { readonly signal: AbortSignal }) => Promise<Value>): Promise<Value> {
    const controller = new AbortController();
    const delayMs = this.random.below(this.random.pick([20, 400, 3_000, 3_000, 3_000, 3_000]));
    const cancel = this.host.process.clock.setTimer(delayMs, () => controller.abort(IMPATIENT));
    try {
      return await call({ signal: controller.signal });
    } finally {
      cancel();
    }
  }

  /**
   * Makes one of these numbers of calls at once, since calls of one process share reads, writes and watches.
   * @returns whether one of them got something done
   */
  async several(counts: readonly number[], call: () => Promise<boolean>): Promise<boolean> {
    const outcomes = await Promise.allSettled(Array.from({ length: this.random.pick(counts) }, call));
    const errors = outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason as unknown] : []));
    // An error that is allowed must not hide one that is a bug.
    if (errors.length > 0) throw errors.find((error) => !(error instanceof AspenError)) ?? errors[0];
    return outcomes.some((outcome) => outcome.status === "fulfilled" && outcome.value);
  }

  /** Opens something on the first call, and keeps it until `dispose`. */
  async keep<Kept extends AsyncDisposable>(name: string, open: () => Kept | Promise<Kept>): Promise<Kept> {
    const kept = (this.#kept.get(name) as Kept | undefined) ?? (await open());
    this.#kept.set(name, kept);
    return kept;
  }

  /** Closes what is kept under the name. Default: everything. */
  async dispose(...names: readonly string[]): Promise<void> {
    for (const [name, kept] of this.#kept) {
      if (names.length > 0 && !names.includes(name)) continue;
      this.#kept.delete(name);
      await kept[Symbol.asyncDispose]();
    }
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  #countingClock(): Clock {
    const { clock } = this.host.process;
    const setTimer: Clock["setTimer"] = (delayMs, callback) => {
      const cancel = clock.setTimer(delayMs, () => {
        this.timers.delete(cancel);
        callback();
      });
      this.timers.add(cancel);
      return () => {
        this.timers.delete(cancel);
        cancel();
      };
    };
    return { ...clock, setTimer };
  }
}

/** Whether the error promises that the call has changed nothing. */
export function isNotApplied(error: unknown): boolean {
  return error instanceof AspenError && error.details["outcome"] === "not_applied";
}
