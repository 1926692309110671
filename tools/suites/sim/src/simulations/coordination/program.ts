import type { AspenClient } from "@aspenjs/client";
import { coordinate, type Coordination } from "@aspenjs/coordination";
import type { KeyValueStore, WriteCommand } from "@aspenjs/kv";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { ignoreAspenErrors, type SimulatedClient } from "@aspenjs/simulation/internal";
import { environmentOf, setEnvironment } from "@aspenjs/store-kit/internal";

export const TTL_MS = 900;
const RETRY_MS = 100;
const IMPATIENT = new Error("the program waits no longer");
export const FULL = new AspenError("resource_exhausted", "the store is full", {
  details: { limit: "quota", outcome: "not_applied" },
  retryable: false,
});

/** A simulated application process that uses the coordination primitives. */
export class Program {
  readonly name: string;
  readonly host: SimulatedClient;
  readonly random: SeededRandom;
  readonly co: Coordination;
  /** Receives the errors of background work. Each is a violation, because not even an outage may cause one. */
  readonly onError: (error: unknown) => void;
  /** The pending timers of the primitives and of their lease, tracked so that a leak can be found. */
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

  /**
   * Creates another `Coordination`, which can be closed separately. Writes for which `isTooLarge` returns `true` fail
   * as if the store were full.
   */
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
   * Makes several calls at once, because concurrent calls of one process share reads, writes and watches. Their number
   * is picked from `counts`.
   * @returns whether one of the calls got something done
   */
  async several(counts: readonly number[], call: () => Promise<boolean>): Promise<boolean> {
    const outcomes = await Promise.allSettled(Array.from({ length: this.random.pick(counts) }, call));
    const errors = outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason as unknown] : []));
    // An error other than an `AspenError` is a bug, so it is thrown in preference to the expected ones.
    if (errors.length > 0) throw errors.find((error) => !(error instanceof AspenError)) ?? errors[0];
    return outcomes.some((outcome) => outcome.status === "fulfilled" && outcome.value);
  }

  /** Returns the resource with this name. It is opened at the first call, and kept until `dispose`. */
  async keep<Kept extends AsyncDisposable>(name: string, open: () => Kept | Promise<Kept>): Promise<Kept> {
    const kept = (this.#kept.get(name) as Kept | undefined) ?? (await open());
    this.#kept.set(name, kept);
    return kept;
  }

  /** Closes the resources that `keep` has opened under these names, or all of them if no name is given. */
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
