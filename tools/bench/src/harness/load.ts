import type { KeyValueStore } from "@aspenjs/kv";
import { inBatches } from "./callers.ts";

export const MODES = ["put", "get"] as const;
export type Mode = (typeof MODES)[number];

const KEY_COUNT = 10_000;
const VALUE_BYTES = 256;
const VALUE_COUNT = 64;

export const keys = Array.from({ length: KEY_COUNT }, (_, position) => `k/${String(position).padStart(5, "0")}`);
/** Random values. They are ASCII, so that they can also be read as text. */
export const values = Array.from({ length: VALUE_COUNT }, () =>
  crypto.getRandomValues(new Uint8Array(VALUE_BYTES)).map((byte) => byte & 0x7f),
);

/** Returns the key at this position of `keys`, with a random value. */
export function pairAt(position: number): { key: string; value: Uint8Array } {
  return { key: keys[position] ?? "", value: pick(values) };
}

/** Writes every key once, so that gets find something and puts overwrite. */
export function preload(store: KeyValueStore): Promise<void> {
  return inBatches({ count: KEY_COUNT, size: 500 }, (positions) =>
    store.write({ kind: "setMulti", pairs: positions.map(pairAt) }),
  );
}

export function randomPut(store: KeyValueStore): Promise<unknown> {
  return store.write({ kind: "set", key: pick(keys), value: pick(values) });
}

export function pick<Item>(items: readonly Item[]): Item {
  const item = items[Math.floor(Math.random() * items.length)];
  if (item === undefined) throw new Error("there is something to pick from");
  return item;
}
