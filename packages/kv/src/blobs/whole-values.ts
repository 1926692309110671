import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { CallOptions } from "../call-options.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import { limits } from "../limits.ts";
import type { LargeValueStore } from "./large-value-store.ts";

/** Reads the content of a large value. */
export type ReadBlob = (blob: ValueBlob, options?: CallOptions) => Promise<Uint8Array>;

/** Returns the store's `readBlob` method, if it has one, so that a view of the store can read large values too. */
export function blobReaderOf(store: KeyValueStore): ReadBlob | undefined {
  const { readBlob } = store as Partial<LargeValueStore>;
  return readBlob?.bind(store);
}

const READS_AT_A_TIME = 4;

/**
 * Returns the entries with the content of their large values filled in. Nodes return only references to such values.
 * @throws AspenError `value_too_large` beyond `largeValuesBytesMax`
 */
export async function withWholeValues<Entry extends KeyValueEntry | undefined>(
  entries: readonly Entry[],
  readBlob: ReadBlob | undefined,
  options?: CallOptions,
): Promise<readonly Entry[]> {
  if (entries.every((entry) => entry?.blob === undefined)) return entries;
  const whole = [...entries];
  const missing = entries.flatMap((entry, position) => {
    const { blob, key = "" } = entry ?? {};
    if (blob === undefined || entry?.value.byteLength === blob.byteLength) return [];
    return [{ blob, key, position }];
  });
  if (missing.length === 0) return entries;
  assertFits(missing, readBlob === undefined ? 0 : limits.largeValuesBytesMax);
  const readNext = async (): Promise<void> => {
    for (let next = missing.pop(); next !== undefined; next = missing.pop()) {
      const value = await readBlob?.(next.blob, options);
      whole[next.position] = { ...whole[next.position], value } as Entry;
    }
  };
  await Promise.all(Array.from({ length: READS_AT_A_TIME }, readNext));
  return whole;
}

function assertFits(values: readonly { readonly blob: ValueBlob; readonly key: string }[], max: number): void {
  const size = values.reduce((sum, { blob }) => sum + blob.byteLength, 0);
  if (size <= max) return;
  const { key } = values.reduce((left, right) => (right.blob.byteLength > left.blob.byteLength ? right : left));
  const message = `large values with ${size} bytes exceed the ${max} of one call. Read key "${key}" with getStream`;
  throw new AspenError("value_too_large", message, { details: { key, size, max } });
}
