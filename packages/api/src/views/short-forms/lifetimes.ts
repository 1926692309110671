/** Looks at keys and renews them without moving their values. */
import { AspenError } from "@aspenjs/runtime";
import type { CallOptions } from "../../call-options.ts";
import type { KeyValueEntry } from "../../entries/key-value-entry.ts";
import { assertUserKey } from "../../entries/key.ts";
import type { KeyValueStore } from "../../key-value-store.ts";
import type { LeaseId } from "../../leases/lease.ts";
import { bytes } from "../codecs/codec.ts";
import { update } from "../updates/update.ts";
import { ValueCoder } from "../value-coder.ts";
import type { TouchOptions } from "./short-forms.ts";
import { callOptionsOf, lifetimeOf } from "./short-signatures.ts";

/** The entry with an empty value. */
export async function headOf(
  store: KeyValueStore,
  key: string,
  options?: CallOptions,
): Promise<KeyValueEntry | undefined> {
  assertUserKey(key);
  const range = { kind: "range", start: key, end: `${key}\u0000` } as const;
  return (await store.scan({ range, keysOnly: true }, options)).entries[0];
}

/**
 * Passes the key's lease to `use`, which returns `undefined` if there is no such lease.
 * @returns `lasting` for a key without a lease, and `undefined` if the key does not exist
 */
export async function withLeaseOf<Result>(
  store: KeyValueStore,
  key: string,
  options: CallOptions | undefined,
  lasting: Result,
  use: (leaseId: LeaseId) => Promise<Result | undefined>,
): Promise<Result | undefined> {
  for (let endedId: LeaseId | undefined; ;) {
    const entry = await headOf(store, key, options);
    if (entry?.leaseId === undefined) return entry && lasting;
    if (entry.leaseId === endedId) {
      throw new AspenError("forbidden", "the key's lease also has keys that this ticket cannot read", {
        details: { key },
      });
    }
    const result = await use(entry.leaseId);
    if (result !== undefined) return result;
    // The key has changed or ended between the two calls.
    endedId = entry.leaseId;
  }
}

export async function touch(store: KeyValueStore, key: string, options: TouchOptions = {}): Promise<boolean> {
  const call = callOptionsOf(options);
  const isKept = options.ttlMs === undefined;
  const { ttlMs } = lifetimeOf(store, options);
  const isDone = await withLeaseOf(store, key, call, ttlMs === undefined, async (leaseId) => {
    if (!isKept) {
      const { lease, keyCount } = await store.getLease({ leaseId }, call);
      if (keyCount !== 1 || lease?.ttlMs !== ttlMs) return false;
    }
    try {
      await store.keepLeaseAlive(leaseId, call);
      return true;
    } catch (error) {
      if (AspenError.isCode(error, "not_found")) return undefined;
      throw error;
    }
  });
  if (isDone !== false) return isDone === true;
  // A lease cannot change its length, and a key gets another lease only with a value.
  return (await update(new ValueCoder(store, bytes()), key, (value) => value, options)) !== undefined;
}
