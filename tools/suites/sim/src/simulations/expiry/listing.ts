import type { AspenClient } from "@aspenjs/client";
import { limits } from "@aspenjs/kv";
import { ignoreAspenErrors, type SimulatedClient } from "@aspenjs/simulation/internal";
import { numberOf, type Lifetimes } from "./lifetimes.ts";

const RETRY_MS = 100;

/** Lists the keys of a prefix and then watches them, once with `scan` and `watch`, and once with a mirror. */
export class Listing {
  readonly #prefix: string;
  readonly #copies: Record<"list" | "mirror", ReadonlyMap<string, unknown> | undefined> = {
    list: undefined,
    mirror: undefined,
  };

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  async follow(host: SimulatedClient, client: AspenClient): Promise<void> {
    const mirror = async (): Promise<void> => {
      while (this.#copies.mirror === undefined) {
        await ignoreAspenErrors(async () => (this.#copies.mirror = await client.mirror(this.#prefix)));
        await host.sleep(RETRY_MS);
      }
    };
    const list = async (): Promise<void> => {
      while (host.process.isAlive) {
        await ignoreAspenErrors(() => this.#listAndWatch(client));
        await host.sleep(RETRY_MS);
      }
    };
    await Promise.all([mirror(), list()]);
  }

  /** Says how a copy differs from the latest state. Call it when no expired key is left. */
  problemIn(lifetimes: Lifetimes): string | undefined {
    const keys = lifetimes.keys.filter((key) => key.startsWith(this.#prefix));
    for (const [name, copy] of Object.entries(this.#copies)) {
      if (copy === undefined) return `the ${name} of ${this.#prefix} is not read`;
      for (const key of keys) {
        const entry = lifetimes.versionOf(key, Infinity);
        const [has, wanted] = [copy.get(key), entry && numberOf(entry)].map(String);
        if (has !== wanted) return `the ${name} has ${has} for ${key}, and the store ${wanted}`;
      }
    }
    return undefined;
  }

  async #listAndWatch({ store }: AspenClient): Promise<void> {
    const range = { kind: "prefix", prefix: this.#prefix } as const;
    const { entries, revision } = await store.scan({ range, limit: limits.scanLimitMax });
    const list = new Map(entries.map((entry) => [entry.key, numberOf(entry)]));
    this.#copies.list = list;
    for await (const { changes } of await store.watch({ filter: range, fromRevision: revision + 1 })) {
      for (const change of changes) {
        if (change.kind === "put") list.set(change.entry.key, numberOf(change.entry));
        else list.delete(change.key);
      }
    }
  }
}
