/** Inspects keys and renews their lifetimes without transferring their values. */
import type { CallOptions, GetLeaseResult, KeyValueEntry, KeyValueStore, LeaseId } from "@aspenjs/kv";
import { assertUserKey } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { bytes } from "../codecs/codec.ts";
import type { Keyspace } from "../pipeline/keyspace.ts";
import { update } from "../updates/update.ts";
import { ValueCoder } from "../views/value-coder.ts";
import type { TouchOptions } from "./short-forms.ts";
import { callOptionsOf, lifetimeOf } from "./call-options.ts";

/** After this many conflicts, `touch` falls back to `update`, which backs off when a key changes all the time. */
const SETTING_ATTEMPTS_MAX = 3;

/** Returns the entry of a key without transferring its value, so `value` is empty. */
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
 * Passes the key's lease to `use`, which returns `undefined` if there is no such lease, or none that the ticket may use.
 * @returns `lasting` for a key without a lease, and `undefined` if the key does not exist
 */
async function withLeaseOf<Result>(
  store: KeyValueStore,
  head: KeyValueEntry | undefined,
  options: CallOptions | undefined,
  lasting: Result,
  use: (leaseId: LeaseId) => Promise<Result | undefined>,
): Promise<Result | undefined> {
  for (let entry = head, endedId: LeaseId | undefined; ; entry = await headOf(store, entry.key, options)) {
    if (entry?.leaseId === undefined) return entry && lasting;
    if (entry.leaseId === endedId) {
      throw new AspenError("forbidden", "the key's lease also has keys that this ticket cannot read", {
        details: { key: entry.key },
      });
    }
    const result = await use(entry.leaseId);
    if (result !== undefined) return result;
    // The key has changed or ended between the two calls.
    endedId = entry.leaseId;
  }
}

/**
 * Reads the lease that a key had a moment ago. A lease that the ticket may not use is returned as absent, because the key
 * may have left it since. `withLeaseOf` then reads the key again.
 */
async function usableLease(
  store: KeyValueStore,
  leaseId: LeaseId,
  options: CallOptions | undefined,
): Promise<Pick<GetLeaseResult, "lease" | "keyCount">> {
  try {
    return await store.getLease({ leaseId }, options);
  } catch (error) {
    if (!AspenError.isCode(error, "forbidden")) throw error;
    return { lease: undefined, keyCount: 0 };
  }
}

export function ttlOf(keyspace: Keyspace, key: string, options: CallOptions | undefined): Promise<number | undefined> {
  assertUserKey(key);
  const { store } = keyspace;
  const logReadSteps = () => [{ kind: "get", key, onlyTtl: true } as const];
  return keyspace.run(
    { access: "readEntries", keys: [key], readsTimeLeft: true, sharedBy: "ttl", logReadSteps, options },
    async (subOptions, result) => {
      if (result !== undefined) {
        assert(result.results[0]?.kind === "get", "a step has a result of its kind");
        return result.results[0].ttlMs;
      }
      return withLeaseOf(store, await headOf(store, key, subOptions), subOptions, Infinity, async (leaseId) => {
        const { lease } = await usableLease(store, leaseId, subOptions);
        // The result is at least 1, so that it can be passed to `put`, which rejects 0 ("for ever" in many libraries).
        return lease && Math.max(1, lease.remainingMs);
      });
    },
  );
}

export function touch(keyspace: Keyspace, key: string, options: TouchOptions = {}): Promise<boolean> {
  assertUserKey(key);
  const lifetime = options.ttlMs === undefined ? "kept" : (lifetimeOf(keyspace.store, options).ttlMs ?? Infinity);
  const call = {
    access: "touch",
    keys: [key],
    sharedBy: `touch ${lifetime}`,
    options: callOptionsOf(options),
  } as const;
  return keyspace.run(call, (subOptions) => touchInOrder(keyspace, key, lifetime, subOptions));
}

async function touchInOrder(
  keyspace: Keyspace,
  key: string,
  lifetime: number | "kept",
  call: CallOptions | undefined,
): Promise<boolean> {
  const { store, pipeline, prefix } = keyspace;
  const isKept = lifetime === "kept";
  const ttlMs = isKept || lifetime === Infinity ? undefined : lifetime;
  const renew = async (leaseId: LeaseId): Promise<boolean | undefined> => {
    if (!isKept) {
      const { lease, keyCount } = await usableLease(store, leaseId, call);
      if (keyCount !== 1 || lease?.ttlMs !== ttlMs) return false;
    }
    try {
      await store.keepLeaseAlive(leaseId, call);
      return true;
    } catch (error) {
      if (AspenError.isCode(error, "not_found")) return undefined;
      // The ticket may be read-only, or may have lost the use of the lease because the key has left it.
      if (AspenError.isCode(error, "forbidden") && !(await usableLease(store, leaseId, call)).lease) return undefined;
      throw error;
    }
  };
  for (let attempts = 0; attempts < SETTING_ATTEMPTS_MAX; attempts += 1) {
    const head = await headOf(store, key, call);
    const isDone = await withLeaseOf(store, head, call, ttlMs === undefined, renew);
    if (isDone !== false) return isDone === true;
    if (pipeline.setLifetime === undefined) break;
    if (head && (await pipeline.setLifetime({ key: prefix + key, modRevision: head.modRevision, ttlMs }, call))) {
      return true;
    }
  }
  // The last resort is to write the value again, because a plain `KeyValueStore` can change a lifetime only that way.
  const options = { ...callOptionsOf(call), ttlMs: ttlMs ?? Infinity };
  return (await update(new ValueCoder(keyspace, bytes()), key, (value) => value, options, call)) !== undefined;
}
