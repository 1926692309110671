import { sleep } from "@aspenjs/runtime/internal";
import { ignoreAspenErrors, type World } from "@aspenjs/simulation/internal";
import type { Running } from "./copy.ts";

/** The number of documents, high enough that most of them are closed when an instance is replaced. */
const DOCUMENTS = 12;

export function documentOf(key: string): string {
  return `notes-${Number(key.split("/")[1]) % DOCUMENTS}`;
}

const THINK_MS_MAX = 2_500;
const LARGE_BYTES = [1_500, 1_500, 5_000, 20_000];

/** The load that every instance of the service makes while it is ready, and a record of the acknowledged writes. */
export class ServiceLoad {
  readonly values = new Map<string, string>();
  /** Keys that were written several times in one turn, each with the last value, which must be the stored one. */
  readonly replaced = new Map<string, string>();
  readonly entries = new Map<string, string>();
  /** Stops the load, because new log entries would make some faults go away by themselves. */
  isPaused = false;
  readonly #world: World;
  readonly #count: (event: string) => void;
  readonly #numbers = new Set<number>();
  #highest = 0;
  #keyCount = 0;
  readonly #documents = new Set<string>();

  constructor(world: World, count: (event: string) => void) {
    this.#world = world;
    this.#count = count;
  }

  start(running: Running): void {
    void this.#work(running);
    void ignoreAspenErrors(() => this.#watch(running));
  }

  async putLargeValue({ client, process }: Running): Promise<void> {
    const key = `large/${(this.#keyCount += 1)}`;
    const value = key.padEnd(process.random.pick(LARGE_BYTES), ".");
    await client.put(key, value);
    this.values.set(key, value);
    this.#count("acknowledged: large values");
  }

  async putEntry({ client, process }: Running): Promise<void> {
    const key = `entry/${(this.#keyCount += 1)}`;
    const value = key.padEnd(process.random.pick([10, 10, 5_000]), ".");
    const name = documentOf(key);
    // `ensure` is called only once per document, so that later writes to it need no quorum.
    if (!this.#documents.has(name)) await client.documents.ensure(name);
    this.#documents.add(name);
    await client.documents.open(name).put(key, value);
    this.entries.set(key, value);
    this.#count("acknowledged: document entries");
  }

  async #work(running: Running): Promise<void> {
    const { clock, random } = running.process;
    await ignoreAspenErrors(() => this.#takeNumber(running));
    const calls = [
      () => this.#takeNumber(running),
      () => this.putLargeValue(running),
      () => this.putEntry(running),
      () => this.#writeInOneTurn(running),
    ];
    while (!running.isClosing) {
      if (!this.isPaused) await ignoreAspenErrors(random.pick(calls));
      await sleep(clock, random.below(THINK_MS_MAX));
    }
  }

  /**
   * Starts several writes in one event-loop turn, so that they travel as a batch. The large value among them is stored
   * as a blob first, and is sent alone.
   */
  async #writeInOneTurn(running: Running): Promise<void> {
    const key = `replaced/${(this.#keyCount += 1)}`;
    const replace = async (): Promise<void> => {
      await Promise.all(["first", "second", "last"].map((value) => running.client.put(key, value)));
      this.replaced.set(key, "last");
      this.#count("acknowledged: writes of one turn");
    };
    const calls = [() => this.#takeNumber(running), replace, () => this.putLargeValue(running)];
    await Promise.all(running.process.random.shuffled(calls).map((call) => ignoreAspenErrors(call)));
  }

  /** Increments a shared counter. A repeated or lower number reveals a split into two clusters, or a lost write. */
  async #takeNumber({ client, name }: Running): Promise<void> {
    const before = this.#highest;
    const number = await client.counter("invoices").add(1);
    if (number <= before || this.#numbers.has(number)) {
      this.#world.fail("one-cluster", `${name} got the number ${number}, and ${this.#highest} was given out already`);
    }
    this.#numbers.add(number);
    this.#highest = Math.max(this.#highest, number);
    this.#count("acknowledged: numbers");
  }

  async #watch({ client, name }: Running): Promise<void> {
    let last: number | undefined;
    for await (const { changes } of await client.store.watch({
      filter: { kind: "prefix", prefix: "coordination/counter/" },
    })) {
      for (const change of changes) {
        const version = change.kind === "put" ? change.entry.version : 0;
        if (last !== undefined && version !== last + 1) {
          this.#world.fail("watch-order", `${name} saw version ${version} of the counter after ${last}`);
        }
        last = version;
        this.#count("changes watched");
      }
    }
  }
}
