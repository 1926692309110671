import type { KeyValueStore, ReadConsistency, Watch } from "@aspenjs/kv";
import { blobReaderOf, withWholeValues } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { bufferOf } from "../binary.ts";
import { consistencyOf, queuedNamespaceOf, warn, type AdapterOptions, type ClientSource } from "../client.ts";
import { follow } from "../follow.ts";
import { isHashed, itemOf, Items, mapInSteps } from "../items.ts";

/** The options of the driver. The default namespace is `unstorage`. */
export interface DriverOptions extends AdapterOptions {
  /** The lifetime of items without a `ttl` of their own, in seconds, as in all drivers of unstorage. Default: none. */
  readonly ttl?: number;
  /** With `stale`, an embedded instance reads values from its own memory. Default: `linearizable`. */
  readonly consistency?: ReadConsistency;
  /** Called when `watch` has missed changes. Default: prints a warning. */
  readonly onError?: (error: unknown) => void;
}

/** A `Driver` of unstorage. */
export interface AspenDriver {
  readonly name: string;
  readonly flags: { readonly ttl: boolean };
  hasItem(key: string): Promise<boolean>;
  getItem(key: string): Promise<string | null>;
  getItems(items: readonly { key: string }[]): Promise<{ key: string; value: string | null }[]>;
  getItemRaw(key: string): Promise<Uint8Array | null>;
  setItem(key: string, value: string, options?: { ttl?: number }): Promise<void>;
  setItems(
    items: readonly { key: string; value: string; options?: { ttl?: number } }[],
    options?: { ttl?: number },
  ): Promise<void>;
  setItemRaw(key: string, value: unknown, options?: { ttl?: number }): Promise<void>;
  removeItem(key: string): Promise<void>;
  getKeys(base?: string): Promise<string[]>;
  clear(base?: string): Promise<void>;
  watch(listener: (event: "update" | "remove", key: string) => void): Promise<() => void>;
  dispose(): void;
}

/**
 * Keeps the items of unstorage. `watch` reports the changes of all processes.
 * @example
 * const storage = createStorage({ driver: aspenDriver(aspen) });
 */
export function aspenDriver(client: ClientSource, options: DriverOptions = {}): AspenDriver {
  const namespace = queuedNamespaceOf(client, options, "unstorage", ["ttl", "consistency", "onError"]);
  const consistency = consistencyOf(options);
  const stored = namespace.map((keys) => new Items(keys, consistency));
  const watches = new Set<AbortController>();
  const put: AspenDriver["setItemRaw"] = async (key, value, { ttl = options.ttl } = {}) => {
    const content = typeof value === "string" ? value : bufferOf(value);
    if (content === undefined) {
      throw new AspenError("invalid_request", "a raw item is text or bytes; use setItem for other values");
    }
    await stored.use((items) => items.put(key, content, (ttl || Infinity) * 1_000));
  };
  return {
    name: "aspen",
    flags: { ttl: true },
    hasItem: (key) => stored.use((items) => items.has(key)),
    getItem: async (key) => (await stored.use((items) => items.get(key)))?.toString() ?? null,
    getItems: async (wanted) => {
      const contents = await stored.use((items) => items.getMany(wanted.map(({ key }) => key)));
      return wanted.map(({ key }, at) => ({ key, value: contents[at]?.toString() ?? null }));
    },
    getItemRaw: async (key) => (await stored.use((items) => items.get(key))) ?? null,
    setItem: put,
    setItems: async (all, common) =>
      void (await mapInSteps(all, (item) => put(item.key, item.value, { ...common, ...item.options }))),
    setItemRaw: put,
    removeItem: async (key) => void (await stored.use((items) => items.delete(key))),
    getKeys: (base) => stored.use((items) => items.names(base)),
    clear: (base) => stored.use((items) => items.clear(base)),
    watch: async (listener) => {
      const keys = await namespace.use((opened) => opened);
      const stop = new AbortController();
      const { signal } = stop;
      // The watch asks for previous values, because the full name behind a deleted, hashed key is only in its value.
      const open = (): Promise<Watch> =>
        keys.watch({ filter: { kind: "prefix", prefix: "" }, withPrevious: true, omitLargeValues: true }, { signal });
      const opened = [await open()];
      watches.add(stop);
      const next = async () => eventsOf(keys, opened.pop() ?? (await open()));
      void follow(next, (event) => listener(...event), options.onError ?? warn, signal).finally(() =>
        watches.delete(stop),
      );
      return () => stop.abort();
    },
    dispose: () => watches.forEach((stop) => stop.abort()),
  };
}

async function* eventsOf(store: KeyValueStore, watch: Watch): AsyncGenerator<["update" | "remove", string], void> {
  for await (const { changes } of watch) {
    for (const change of changes) {
      const [key, entry] = change.kind === "put" ? [change.entry.key, change.entry] : [change.key, change.previous];
      const [whole] = isHashed(key) ? await withWholeValues([entry], blobReaderOf(store)) : [];
      yield [change.kind === "put" ? "update" : "remove", whole === undefined ? key : itemOf(whole).name];
    }
  }
}
