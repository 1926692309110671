/**
 * Stores items, which are values under names of any length and content. If a name is not a valid key, the key is the
 * start of the name plus its hash. The full name is then stored as a line of JSON before the value, so that listings
 * can still return it.
 */
import { createHash } from "node:crypto";
import { limits, type KeyValuePair, type ReadConsistency } from "@aspenjs/kv";
import { blobReaderOf, computedLifetime, withWholeValues } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { scanAll, type Namespace, type TypedStore } from "@aspenjs/store-kit";

/** The longest name that is used unhashed. It also fits as the name of a counter, where a slash takes three bytes. */
const PLAIN_BYTES_MAX = 230;
const HASHED = /#[\da-f]{64}$/;
const UNFIT = /[\0\p{Surrogate}]/u;
/** How many calls `mapInSteps` starts at once. This is well below the number of calls that a client lets wait. */
const CALLS_AT_A_TIME = 500;

function startOf(name: string): string {
  return name.slice(0, 150).split(UNFIT, 1).join("");
}

export function keyOf(name: string): string {
  if (name !== "" && Buffer.byteLength(name) <= PLAIN_BYTES_MAX && !UNFIT.test(name) && !HASHED.test(name)) return name;
  return `${startOf(name)}#${createHash("sha256").update(name, "utf16le").digest("hex")}`;
}

export function pairOf(name: string, content: string | Uint8Array): KeyValuePair {
  const key = keyOf(name);
  const value = Buffer.from(content);
  return { key, value: key === name ? value : Buffer.concat([Buffer.from(`${JSON.stringify(name)}\n`), value]) };
}

export function itemOf({ key, value }: KeyValuePair): { readonly name: string; readonly content: Buffer } {
  const whole = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  const end = isHashed(key) ? whole.indexOf("\n") : -1;
  return {
    name: end < 0 ? key : (JSON.parse(whole.toString("utf8", 0, end)) as string),
    content: whole.subarray(end + 1),
  };
}

export function isHashed(key: string): boolean {
  return HASHED.test(key);
}

export async function mapInSteps<Item, Result>(
  items: readonly Item[],
  call: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at += CALLS_AT_A_TIME) {
    results.push(...(await Promise.all(items.slice(at, at + CALLS_AT_A_TIME).map((item) => call(item)))));
  }
  return results;
}

export class Items {
  readonly #values: TypedStore<Uint8Array>;

  constructor(namespace: Namespace, consistency?: ReadConsistency) {
    const values = namespace.bytes();
    this.#values = consistency === undefined ? values : values.withConsistency(consistency);
  }

  async get(name: string): Promise<Buffer | undefined> {
    const key = keyOf(name);
    const value = await this.#values.get(key);
    return value && itemOf({ key, value }).content;
  }

  async getMany(names: readonly string[]): Promise<(Buffer | undefined)[]> {
    const keys = names.map(keyOf);
    const values = await this.#values.getMany(keys);
    return keys.map((key, at) => values[at] && itemOf({ key, value: values[at] }).content);
  }

  has(name: string): Promise<boolean> {
    return this.#values.has(keyOf(name));
  }

  /** Stores the item. A `ttlMs` of zero or less deletes it instead, and one beyond ten years means no expiry. */
  async put(name: string, content: string | Uint8Array, ttlMs: number): Promise<void> {
    const { key, value } = pairOf(name, content);
    if (ttlMs <= 0) await this.#values.delete(key);
    else await this.#values.put(key, value, { ttlMs: ttlMs > limits.leaseTtlMsMax ? Infinity : ttlMs });
  }

  delete(name: string): Promise<boolean> {
    return this.#values.delete(keyOf(name));
  }

  /** Deletes the item and returns its content, in one step. */
  async take(name: string): Promise<Buffer | undefined> {
    const { store } = this.#values;
    const { previous = [] } = await store.write({ kind: "delete", key: keyOf(name), returnPrevious: true });
    const [entry] = await withWholeValues(previous, blobReaderOf(store));
    return entry && itemOf(entry).content;
  }

  /**
   * Adds one to the number under the name. A new number starts at 1 and gets the lifetime. The value must be a plain
   * number and cannot hold a long name too, so listings show the hashed key for such a name.
   */
  async increment(name: string, ttlMs: number): Promise<number> {
    const key = keyOf(name);
    const { results } = await this.#values.store.write({
      kind: "transaction",
      compares: [{ key, target: "version", operator: "=", number: 0 }],
      success: [{ kind: "set", key, value: Buffer.from("1"), ...computedLifetime(ttlMs) }],
      failure: [{ kind: "add", key, amount: 1 }],
    });
    const [result] = results;
    assert(result !== undefined, "each branch has a step");
    return result.kind === "add" ? result.number : 1;
  }

  async clear(prefix = ""): Promise<void> {
    if (startOf(prefix) === prefix) await this.#values.deletePrefix(prefix, { all: true });
    else await mapInSteps(await this.names(prefix), (name) => this.delete(name));
  }

  async names(prefix = ""): Promise<string[]> {
    const range = { kind: "prefix", prefix: startOf(prefix) } as const;
    const keys: string[] = [];
    for await (const { key } of scanAll(this.#values.store, { range, keysOnly: true })) keys.push(key);
    const names = await mapInSteps(keys, async (key) => {
      if (!isHashed(key)) return key;
      const value = await this.#values.get(key);
      return value && itemOf({ key, value }).name;
    });
    return names.filter((name): name is string => name?.startsWith(prefix) === true);
  }

  async *texts(): AsyncGenerator<[name: string, text: string], void> {
    for await (const entry of this.#values.scanAll({ range: { kind: "prefix", prefix: "" } })) {
      const { name, content } = itemOf(entry);
      yield [name, content.toString()];
    }
  }
}
