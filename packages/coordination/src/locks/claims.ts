/**
 * Creates and removes claims. Each call that holds or waits for a lock, a semaphore, an election or a barrier stores
 * one key, such as `coordination/lock/invoices/STAMP`. That key is the call's claim, and `Claimant` is its public
 * description. A claim is bound to the caller's lease, so it expires when the caller's process dies.
 */
import type { Compare, KeyValueEntry, KeyValueStore, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { json, type JsonValue, type Lease } from "@aspenjs/store-kit";
import { isOutage } from "@aspenjs/store-kit/internal";
import {
  type Context,
  entriesUnder,
  folderOf,
  mayHaveApplied,
  retryInOutage,
  settledWithin,
  transaction,
} from "@aspenjs/store-kit/internal/primitives";
import { type ClaimWrite, writeClaims } from "./claim-writes.ts";

/** How long a failed call waits for the removal of its claim. After that, the removal continues in the background. */
export const REMOVAL_WAIT_MS = 250;

const CODEC = json();
const TEXT = new TextDecoder();

/** What the caller asks for. Without `isShared` and `permits`, it wants to be the only holder. */
export interface Demand {
  readonly isShared?: true;
  readonly permits?: number;
  /** The value that a candidate in an election has given. */
  readonly value?: unknown;
}

export interface Claim extends Demand {
  readonly id?: string;
  readonly label?: string;
  readonly host?: string;
  readonly pid?: number;
  readonly joinedAtMs?: number;
}

/**
 * Decodes the claim in an entry. A value that is no claim, such as one written by hand, counts as an exclusive claim.
 */
export function claimOf({ value }: KeyValueEntry): Claim {
  if (value.byteLength === 0) return {};
  try {
    const claim: unknown = JSON.parse(TEXT.decode(value));
    return typeof claim === "object" && claim !== null ? claim : {};
  } catch {
    return {};
  }
}

export interface ClaimRequest extends Pick<ClaimWrite, "waitsForHolder"> {
  readonly demand: Demand;
  /** The prefix of every key that the claim can have, even after a barrier has moved the claim. */
  readonly prefix: string;
  /** Builds the transaction that creates the claim. The first step of its `success` must append the claim. */
  readonly command: (claim: { readonly value: Uint8Array; readonly leaseId: number }) => TransactionCommand;
  /** Returns all keys under which the claim may exist: the given key, and those to which it may have been moved. */
  readonly keysOf?: (key: string) => readonly string[];
  readonly signal: AbortSignal;
}

export interface Joined {
  readonly lease: Lease;
  readonly result: TransactionResult;
  /** The key of the new claim, or `undefined` if the transaction's compares did not hold and no claim was created. */
  readonly key: string | undefined;
}

/** Creates a claim and passes it to `use`. If anything fails or the signal aborts, the claim is removed. */
export async function withClaim<Value>(
  context: Context,
  request: ClaimRequest,
  use: (joined: Joined) => Promise<Value> | Value,
): Promise<Value> {
  const { signal, waitsForHolder, keysOf = (key) => [key] } = request;
  const id = context.uniqueId();
  const claim = { ...request.demand, id, ...context.owner, joinedAtMs: Math.floor(context.clock.wallMs()) };
  const value = CODEC.encode(claim as JsonValue);
  let removal: Promise<void> | undefined;
  // The caller's signal does not abort the write, because only the write's response contains the key that must be
  // removed.
  const join = async (lease: Lease): Promise<Joined> => {
    let isSent = false;
    const assertWanted = (): void => {
      throwIfAborted(lease.signal);
      throwIfAborted(signal);
      isSent = true;
    };
    try {
      const command = request.command({ value, leaseId: lease.id });
      const written = writeClaims(context, { waitQueue: request.prefix, command, assertWanted, waitsForHolder });
      const result = await unlessAborted(written, lease.signal);
      const [appended] = result.results;
      return { lease, result, key: appended?.kind === "append" ? appended.key : undefined };
    } catch (error) {
      if (isSent && mayHaveApplied(error)) {
        removal = findClaim(context, lease, request.prefix, id).then((key) => remove(lease, key));
      }
      throw error;
    }
  };
  const joining = context.sharedLease.withLease({ signal }, join);
  const remove = async (lease: Lease, key: string | undefined): Promise<void> => {
    if (key !== undefined) await removeKeys(context, lease, keysOf(key));
  };
  try {
    return await use(await unlessAborted(joining, signal));
  } catch (error) {
    const removed = joining.then(
      ({ lease, key }) => remove(lease, key),
      () => removal,
    );
    // The caller gets the original error, even if the removal fails. A key that is left behind ends with the lease.
    await settledWithin(context.retryClock, REMOVAL_WAIT_MS, removed);
    throw error;
  }
}

/**
 * Deletes keys that are bound to the lease, and resolves after one attempt. If that attempt fails in an outage, retries
 * follow in the background for as long as the lease lives. If the lease is lost or about to be revoked, nothing is
 * sent, because the keys expire with the lease.
 * @param guard the condition of the deletion, which is needed for a key that another process may create again
 * @returns how many keys the first attempt has deleted, if that is known
 */
export function removeKeys(
  context: Context,
  lease: Lease,
  keys: readonly string[],
  guard?: Compare,
): Promise<number | undefined> {
  return removeWith(context, lease, async () => {
    const steps = keys.map((key) => ({ kind: "delete", key }) as const);
    // A guarded key can be created again, so its deletion is not batched: a later write of the key could overtake it.
    const { results } = await (guard === undefined
      ? writeClaims(context, { waitQueue: folderOf(keys[0] ?? ""), command: transaction(steps) })
      : context.store.write(transaction(steps, [guard])));
    return results.filter((result) => result.kind === "delete" && result.deletedCount > 0).length;
  });
}

/**
 * Runs a deletion of keys of the lease, with the retries that `removeKeys` describes.
 * @param attempt deletes the keys, and returns how many there were
 */
export async function removeWith(
  context: Context,
  lease: Lease,
  attempt: () => Promise<number>,
): Promise<number | undefined> {
  if (!lease.isAlive || context.closing.aborted) return undefined;
  try {
    return await unlessAborted(attempt(), lease.signal);
  } catch (error) {
    if (!lease.isAlive || AspenError.isCode(error, "shutting_down")) return undefined;
    if (!isOutage(error)) throw error;
    // If the retries fail permanently, revoke the lease. Otherwise the keys would block other callers for as long as
    // this process lives.
    retryInOutage(context, lease.signal, attempt).catch(() => lease[Symbol.asyncDispose]());
    return undefined;
  }
}

interface Search {
  hasStarted: boolean;
  readonly found: ReturnType<typeof findClaims>;
}

/**
 * The latest search for claims, for each lease and prefix. An outage fails many calls at once, and all calls that fail
 * during one search share the next search.
 */
class Searches {
  readonly byName = new Map<string, Search>();
}

/** Finds out whether a write of unknown outcome has created the claim. */
async function findClaim(context: Context, lease: Lease, prefix: string, id: string): Promise<string | undefined> {
  const searches = context.state.get(Searches).byName;
  const name = `${lease.id}/${prefix}`;
  const latest = searches.get(name);
  if (latest?.hasStarted === false) return (await latest.found).get(id);
  const found = Promise.allSettled(latest === undefined ? [] : [latest.found]).then(() => {
    search.hasStarted = true;
    return retryInOutage(context, lease.signal, () => findClaims(context.store, lease, prefix));
  });
  const search: Search = { hasStarted: false, found };
  searches.set(name, search);
  try {
    return (await found).get(id);
  } finally {
    if (searches.get(name) === search) searches.delete(name);
  }
}

/** Returns the keys of all claims under the prefix that are bound to the lease, by the ids of the claims. */
async function findClaims(
  store: KeyValueStore,
  lease: Lease,
  prefix: string,
): Promise<ReadonlyMap<string | undefined, string>> {
  // Send an empty write first, because a plain read could overtake the write whose outcome is unknown. Once a later
  // write of the same client completes, the earlier write has been applied or never will be.
  await store.write({ kind: "transaction", compares: [], success: [{ kind: "get", key: prefix }], failure: [] });
  const own = (await entriesUnder(store, prefix)).filter(({ leaseId }) => leaseId === lease.id);
  return new Map(own.map((entry) => [claimOf(entry).id, entry.key]));
}
