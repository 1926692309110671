/** Computes the key set of each request: the keys, ranges and leases that decide which earlier calls it must follow. */
import { limits, type KeyRange, type LeaseId, type TransactionOperation, type WriteCommand } from "@aspenjs/kv";
import { mapCommand, type FieldMap } from "@aspenjs/kv/internal";
import { keySetOfRange, standInKey, type Call, type CallOrder, type KeySet } from "@aspenjs/store-kit/internal";
import type { ReadRequest } from "../reads/local-fallback.ts";

/**
 * The client remembers at most this many keys that it has put under leases. It then forgets the keys of the oldest
 * lease.
 */
const LEASED_KEYS_MAX = 20_000;

export function keySetOfRead(read: ReadRequest): KeySet {
  switch (read.kind) {
    case "get":
      return { keys: [read.key] };
    case "getMulti":
      return { keys: read.keys };
    case "scan":
      return keySetOfRange(read.range);
    case "getLease":
      return { keys: [keyOfLease(read.leaseId)] };
    case "listLeases":
      return { keys: [] };
  }
}

export class KeySets {
  /** The keys that this client has put under each lease. A revocation deletes them without naming them (CO12). */
  readonly #leasedKeys = new Map<LeaseId, Set<string>>();
  readonly #leaseOfKey = new Map<string | undefined, LeaseId>();
  #leasedCount = 0;
  readonly #order: Pick<CallOrder, "isUploading">;

  constructor(order: Pick<CallOrder, "isUploading">) {
    this.#order = order;
  }

  ofWrite(command: WriteCommand): KeySet {
    if (command.kind === "set" || command.kind === "compareAndSwap") {
      return this.#ofBinding([command.key], command.leaseId);
    }
    if (command.kind === "leaseGrant" || command.kind === "leaseRevoke") {
      const { leaseId } = command;
      if (leaseId === undefined) return { keys: [] };
      const deleted = command.kind === "leaseRevoke" ? this.#forget(leaseId) : [];
      // Keys with a pending upload are left out, or a slow upload would delay the deletion of the lease's other keys.
      return { keys: [keyOfLease(leaseId), ...deleted.filter((key) => !this.#order.isUploading(key))] };
    }
    const keySet = new CommandKeySet();
    mapCommand(command, keySet);
    if (command.kind === "transaction") this.#visit(command, keySet.ranges);
    return keySet;
  }

  ofCall(call: Call): KeySet {
    if (call.leaseId !== undefined) return this.#ofBinding(call.keys, call.leaseId);
    const leaseId = call.readsTimeLeft === true ? this.#leaseOfKey.get(call.keys[0]) : undefined;
    return leaseId === undefined ? call : { keys: [...call.keys, keyOfTimeLeft(leaseId)] };
  }

  /** Returns the key set of a write that sets these keys, and binds them to the lease if there is one. */
  #ofBinding(keys: readonly string[], leaseId: LeaseId | undefined): KeySet {
    if (leaseId === undefined) return { keys };
    for (const key of keys) this.#remember(leaseId, key);
    return { keys, addedTo: [keyOfLease(leaseId)] };
  }

  /**
   * Walks the steps of a transaction. It records each key that is set under a lease, so that a later revocation is
   * ordered with that key. It adds the prefixes of a `move` to `ranges`, because a move can change every key under
   * them.
   */
  #visit(step: TransactionOperation, ranges: KeyRange[]): void {
    if (step.kind === "transaction") for (const inner of [...step.success, ...step.failure]) this.#visit(inner, ranges);
    if (step.kind === "set" && step.leaseId !== undefined) this.#remember(step.leaseId, step.key);
    if (step.kind !== "move") return;
    for (const prefix of [step.from, step.to]) if (prefix !== undefined) ranges.push({ kind: "prefix", prefix });
  }

  #remember(leaseId: LeaseId, key: string): void {
    const keys = this.#leasedKeys.get(leaseId) ?? new Set();
    this.#leaseOfKey.set(key, leaseId);
    if (keys.has(key)) return;
    this.#leasedKeys.set(leaseId, keys.add(key));
    this.#leasedCount += 1;
    // No lease can hold more keys than this, so the oldest key has probably been deleted.
    if (keys.size > limits.changedKeysMax) this.#forgetKey(leaseId, keys.values().next().value ?? key);
    if (this.#leasedCount > LEASED_KEYS_MAX) this.#forget(this.#leasedKeys.keys().next().value ?? leaseId);
  }

  #forget(leaseId: LeaseId): string[] {
    const keys = [...(this.#leasedKeys.get(leaseId) ?? [])];
    for (const key of keys) this.#forgetKey(leaseId, key);
    this.#leasedKeys.delete(leaseId);
    return keys;
  }

  #forgetKey(leaseId: LeaseId, key: string): void {
    this.#leasedKeys.get(leaseId)?.delete(key);
    this.#leasedCount -= 1;
    if (this.#leaseOfKey.get(key) === leaseId) this.#leaseOfKey.delete(key);
  }
}

/** Collects the key set of a command. It skips consecutive duplicates, because all jobs of a batch share one prefix. */
class CommandKeySet implements FieldMap, KeySet {
  readonly keys: string[] = [];
  readonly ranges: KeyRange[] = [];
  addedTo: string[] | undefined;

  key(key: string): undefined {
    if (this.keys.at(-1) !== key) this.keys.push(key);
  }

  range(range: KeyRange): undefined {
    this.ranges.push(range);
  }

  lease(leaseId: LeaseId): undefined {
    const key = keyOfLease(leaseId);
    if (this.addedTo?.at(-1) !== key) (this.addedTo ??= []).push(key);
  }
}

export function keySetOfRenewal(leaseId: LeaseId): KeySet {
  return { keys: [keyOfLease(leaseId), keyOfTimeLeft(leaseId)] };
}

/**
 * Returns the key that orders `ttl` with the renewals of a lease. With the lease's own key, a `ttl` would also wait
 * for the writes of all other keys under that lease.
 */
function keyOfTimeLeft(leaseId: LeaseId): string {
  return standInKey(`time left ${leaseId}`);
}

function keyOfLease(leaseId: LeaseId): string {
  return standInKey(`lease ${leaseId}`);
}
