import type { KeyValueEntry, KeyValueStore } from "@aspenjs/kv";
import type { AcceptanceCase } from "@aspenjs/ports/testing";

/**
 * The store that the acceptance cases test. No other client may write to the store while a case runs. The cases do not
 * change existing keys and leases.
 */
export interface KeyValueStoreSubject {
  readonly store: KeyValueStore;
  /** Bytes that the store adds in front of every key, as a namespace does. They count towards limits. Default 0. */
  readonly keyPrefixBytes?: number;
  /** The store accepts values above 1 MiB, as a cluster does by default. Default: it refuses them. */
  readonly hasLargeValues?: boolean;
  /** Lets the time of leases and keys pass: waits for a real store, advances the clock of a store with a virtual one. */
  pass(durationMs: number): Promise<void>;
}

const textEncoder = new TextEncoder();
const textDecoder = new TextDecoder();
const SHOWN_BYTES_MAX = 200;

export type KeyValueStoreCase = AcceptanceCase<KeyValueStoreSubject>;

interface CaseContext {
  readonly subject: KeyValueStoreSubject;
  readonly store: KeyValueStore;
  /**
   * A key prefix that no earlier case has used, in this run or another. It is unique because it contains the current
   * revision, which every case that leaves keys in the store has raised.
   */
  readonly prefix: string;
  /** A key with this prefix. */
  readonly key: string;
}

/** Declares a case, which gets keys of its own. */
export function test(name: string, body: (context: CaseContext) => Promise<void>): KeyValueStoreCase {
  const run = async (subject: KeyValueStoreSubject): Promise<void> => {
    const { store } = subject;
    const { revision } = await store.get({ key: "acceptance/revision" });
    const prefix = `acceptance/case/${revision}/`;
    await body({ subject, store, prefix, key: `${prefix}key` });
  };
  return { name, run };
}

/**
 * Returns how many bytes an ASCII prefix counts towards the key size limit, including the prefix that the store adds.
 */
export function countedLength({ keyPrefixBytes = 0 }: KeyValueStoreSubject, prefix: string): number {
  return keyPrefixBytes + prefix.length;
}

export function bytes(text: string): Uint8Array {
  return textEncoder.encode(text);
}

export async function setAll({ store }: Pick<KeyValueStoreSubject, "store">, keys: readonly string[]): Promise<void> {
  await store.write({ kind: "setMulti", pairs: keys.map((key) => ({ key, value: bytes(`value of ${key}`) })) });
}

/** Describes each entry in one line, so that a failed comparison stays short when a faulty store returns megabytes. */
export function described(entries: readonly (KeyValueEntry | undefined)[]): string[] {
  return entries.map((entry) => {
    if (entry === undefined) return "nothing";
    const { key, value, createRevision, modRevision, version, leaseId } = entry;
    const shown = value.byteLength > SHOWN_BYTES_MAX ? `${value.byteLength} bytes` : textDecoder.decode(value);
    const revisions = `created at ${createRevision}, changed at ${modRevision}, version ${version}`;
    return `${key} = "${shown}" ${revisions}${leaseId === undefined ? "" : `, bound to lease ${leaseId}`}`;
  });
}

export function keysOf(entries: readonly KeyValueEntry[]): string[] {
  return entries.map((entry) => entry.key);
}

/** Returns those of the given keys that exist in the store. */
export async function presentKeys(
  { store }: Pick<KeyValueStoreSubject, "store">,
  keys: readonly string[],
): Promise<string[]> {
  const { entries } = await store.getMulti({ keys });
  return keysOf(entries.filter((entry) => entry !== undefined));
}
