/** Inspects keys and renews their lifetimes without transferring their values. */
import { AspenError } from "@aspenjs/runtime";
import type { CallOptions } from "../../call-options.ts";
import type { KeyValueEntry } from "../../entries/key-value-entry.ts";
import { assertUserKey } from "../../entries/key.ts";
import type { KeyValueStore } from "../../key-value-store.ts";
import type { LeaseId } from "../../leases/lease.ts";
import { orderOf } from "../call-order.ts";
import { bytes } from "../codecs/codec.ts";
import { originOf } from "../namespaces/namespace-origin.ts";
import { update } from "../updates/update.ts";
import { ValueCoder } from "../value-coder.ts";
import type { TouchOptions } from "./short-forms.ts";
import { callOptionsOf, lifetimeOf } from "./short-signatures.ts";

/** @returns `false` if the key has another revision, or if the node does not know this request */
export type LifetimeSetter = (
  change: { readonly key: string; readonly modRevision: number; readonly ttlMs: number | undefined },
  options: CallOptions | undefined,
) => Promise<boolean>;

/** A store that can give a key another lifetime without sending its value again. The store of a client is one. */
export interface LifetimeStore {
  /**
   * Returns the setter only if the argument is this very store. A user's wrapper, such as a proxy, may pass this member on,
   * but it may also change keys or refuse writes, so the setter must not bypass it.
   */
  readonly lifetimeSetterFor: (store: KeyValueStore) => LifetimeSetter | undefined;
}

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
 * Passes the key's lease to `use`, which returns `undefined` if there is no such lease.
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

export function ttlOf(
  store: KeyValueStore,
  key: string,
  options: CallOptions | undefined,
): Promise<number | undefined> {
  assertUserKey(key);
  return orderOf(store).inTurn({ access: "readEntries", keys: [key], sharedBy: "ttl" }, options, async (step) =>
    withLeaseOf(store, await headOf(store, key, step), step, Infinity, async (leaseId) => {
      const { lease } = await store.getLease({ leaseId }, step);
      // The result is at least 1, so that it can be passed to `put`, which refuses 0 ("for ever" in many libraries).
      return lease && Math.max(1, lease.remainingMs);
    }),
  );
}

export function touch(store: KeyValueStore, key: string, options: TouchOptions = {}): Promise<boolean> {
  assertUserKey(key);
  const lifetime = options.ttlMs === undefined ? "kept" : (lifetimeOf(store, options).ttlMs ?? Infinity);
  const turn = { access: "touch", keys: [key], sharedBy: String(lifetime) } as const;
  return orderOf(store).inTurn(turn, callOptionsOf(options), (step) => touchInSteps(store, key, lifetime, step));
}

async function touchInSteps(
  store: KeyValueStore,
  key: string,
  lifetime: number | "kept",
  call: CallOptions | undefined,
): Promise<boolean> {
  const isKept = lifetime === "kept";
  const ttlMs = isKept || lifetime === Infinity ? undefined : lifetime;
  const renew = async (leaseId: LeaseId): Promise<boolean | undefined> => {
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
  };
  const origin = originOf(store);
  const setLifetime = (origin.store as Partial<LifetimeStore>).lifetimeSetterFor?.(origin.store);
  for (let attempts = 0; attempts < SETTING_ATTEMPTS_MAX; attempts += 1) {
    const head = await headOf(store, key, call);
    const isDone = await withLeaseOf(store, head, call, ttlMs === undefined, renew);
    if (isDone !== false) return isDone === true;
    if (setLifetime === undefined) break;
    if (head && (await setLifetime({ key: origin.prefix + key, modRevision: head.modRevision, ttlMs }, call))) {
      return true;
    }
  }
  // The last resort is to write the value again, because a plain `KeyValueStore` can change a lifetime only that way.
  const options = { ...callOptionsOf(call), ttlMs: ttlMs ?? Infinity };
  return (await update(new ValueCoder(store, bytes()), key, (value) => value, options, call)) !== undefined;
}
