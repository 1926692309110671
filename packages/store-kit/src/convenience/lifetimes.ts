/** Inspects keys and renews their lifetimes without transferring their values. */
import type {
  CallOptions,
  GetLeaseResult,
  KeyExpiry,
  KeyValueEntry,
  KeyValueStore,
  LeaseId,
  LeaseStatus,
  ReadLabel,
  ScanResult,
} from "@aspenjs/kv";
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

/** Reads the entry of a key without transferring its value, so `value` is empty. */
export function scanHead(store: KeyValueStore, key: string, options?: CallOptions): Promise<ScanResult> {
  assertUserKey(key);
  return store.scan({ range: { kind: "range", start: key, end: `${key}\u0000` }, keysOnly: true }, options);
}

/**
 * Reads the key and passes it to `use`. That returns `undefined` if the key has lost its lifetime since, or if the ticket
 * may not use its lease. The key is then read again.
 * @returns `undefined` if the key does not exist
 */
async function withHead<Result>(
  store: KeyValueStore,
  key: string,
  options: CallOptions | undefined,
  use: (entry: KeyValueEntry, label: ReadLabel) => Promise<Result | undefined>,
): Promise<Result | undefined> {
  for (let endedId: LeaseId | undefined; ;) {
    const page = await scanHead(store, key, options);
    const [entry] = page.entries;
    if (entry === undefined) return undefined;
    if (endedId !== undefined && entry.leaseId === endedId) {
      throw new AspenError("forbidden", "the key's lease also has keys that this ticket cannot read", {
        details: { key },
      });
    }
    const result = await use(entry, page);
    if (result !== undefined) return result;
    endedId = entry.leaseId;
  }
}

/**
 * Reads the lease that a key had a moment ago. A lease that the ticket may not use is returned as absent, because the key
 * may have left it since. `withHead` then reads the key again. Its `keyCount` is `Infinity`, and that of an ended lease is 0.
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
    return { lease: undefined, keyCount: Infinity };
  }
}

/** Returns the whole milliseconds that a key had left when it was read with this label, but at least 1. */
export function remainingMsOf({ deadlineMs }: KeyExpiry, { logTimeMs, lagMs = 0 }: ReadLabel): number {
  if (logTimeMs !== undefined) return Math.max(1, Math.floor(deadlineMs - logTimeMs - lagMs));
  throw new AspenError(
    "unsupported",
    "the store has not passed on the time of its read; return the results of scan whole",
  );
}

/**
 * Returns the whole and the remaining lifetime of an entry that was read with this label. Both are `Infinity` if it has none.
 * @returns `undefined` if the entry's lease has ended since, or if the ticket may not use it
 */
export async function readLifetime(
  store: KeyValueStore,
  { leaseId, expiry }: KeyValueEntry,
  label: ReadLabel,
  options?: CallOptions,
): Promise<Omit<LeaseStatus, "leaseId"> | undefined> {
  if (leaseId !== undefined) return (await usableLease(store, leaseId, options)).lease;
  if (expiry === undefined) return { ttlMs: Infinity, remainingMs: Infinity };
  return { ttlMs: expiry.ttlMs, remainingMs: remainingMsOf(expiry, label) };
}

/**
 * Starts the lifetime of an entry again, and returns its length, which is `Infinity` if it has none.
 * @returns `undefined` if that lifetime has ended since the entry was read, or if the ticket may not use its lease
 */
export async function restartLifetime(
  store: KeyValueStore,
  { key, leaseId, expiry }: Pick<KeyValueEntry, "key" | "leaseId" | "expiry">,
  options?: CallOptions,
): Promise<number | undefined> {
  if (leaseId === undefined) {
    if (expiry === undefined) return Infinity;
    const success = [{ kind: "touch", key, ttlMs: expiry.ttlMs } as const];
    const [result] = (await store.write({ kind: "transaction", compares: [], success, failure: [] }, options)).results;
    assert(result?.kind === "touch", "a step has a result of its kind");
    return result.isRestarted ? expiry.ttlMs : undefined;
  }
  try {
    return (await store.keepLeaseAlive(leaseId, options)).ttlMs;
  } catch (error) {
    if (AspenError.isCode(error, "not_found")) return undefined;
    // The ticket may be read-only, or may have lost the use of the lease because the key has left it.
    if (AspenError.isCode(error, "forbidden") && !(await usableLease(store, leaseId, options)).lease) return undefined;
    throw error;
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
      return withHead(store, key, subOptions, async (entry, label) => {
        const lifetime = await readLifetime(store, entry, label, subOptions);
        // The result is at least 1, so that it can be passed to `put`, which rejects 0 ("for ever" in many libraries).
        return lifetime && Math.max(1, lifetime.remainingMs);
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
  const needsChange = async ({ leaseId, expiry }: KeyValueEntry): Promise<boolean> => {
    if (lifetime === "kept") return false;
    if (leaseId === undefined) return (expiry?.ttlMs ?? Infinity) !== lifetime;
    const { lease, keyCount } = await usableLease(store, leaseId, call);
    // If the lease has ended, its renewal fails and the key is read again. The key may still have this time to live.
    return lease === undefined ? keyCount > 0 : keyCount !== 1 || lease.ttlMs !== lifetime;
  };
  const ttlMs = lifetime === "kept" || lifetime === Infinity ? undefined : lifetime;
  for (let attempts = 0; attempts < SETTING_ATTEMPTS_MAX; attempts += 1) {
    const found = await withHead(store, key, call, async (entry) => {
      if (await needsChange(entry)) return entry;
      return (await restartLifetime(store, entry, call)) === undefined ? undefined : "restarted";
    });
    if (typeof found !== "object") return found === "restarted";
    if (pipeline.setLifetime === undefined) break;
    if (await pipeline.setLifetime({ key: prefix + key, modRevision: found.modRevision, ttlMs }, call)) return true;
  }
  // The last resort is to write the value again, because a plain `KeyValueStore` can change a lifetime only that way.
  const options = { ...callOptionsOf(call), ttlMs: ttlMs ?? Infinity };
  return (await update(new ValueCoder(keyspace, bytes()), key, (value) => value, options, call)) !== undefined;
}
