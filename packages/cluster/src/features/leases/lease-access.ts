/**
 * Decides which leases a ticket with key prefixes may use: a lease has a number and no key, so the prefixes alone do
 * not tell. A ticket for all keys may use every lease.
 *
 * Invariants
 * KA1  A ticket may use the leases that were created with it, or with another ticket whose keys it covers as well; and
 *      those that have keys, all of which it covers.
 * KA2  A call that names a lease which its ticket may not use fails with `forbidden`, also in a branch of a transaction that
 *      is not taken. It learns nothing about the lease except that it exists.
 * KA3  The owner of a lease is an entry of the replicated state, under a system key that is bound to the lease. It ends
 *      with the lease, and clients neither see nor count it.
 */
import { tryDecode } from "@aspenjs/codec/internal";
import {
  limits,
  type CommandResult,
  type KeyValueStateMachine,
  type LeaseGrantCommand,
  type LeaseId,
  type LeaseKeys,
  type LeaseRevokeCommand,
  type StoredLease,
  type TransactionCommand,
  type WriteCommand,
} from "@aspenjs/kv";
import { mapCommand, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { SessionReference } from "@aspenjs/protocol";
import { decodeLeaseOwner, encodeLeaseOwner, leaseOwnerKey } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { VisibleKeys } from "../../core/tickets/visible-keys.ts";

export interface VisibleLease extends LeaseKeys {
  readonly lease: StoredLease | undefined;
}

/**
 * How many keys of a lease are checked first. That is enough to reject most foreign leases without reading all keys of
 * a large one.
 */
const FIRST_KEYS = 16;

/** Decides which leases one request may use, given the key prefixes of its ticket. */
export class LeaseAccess {
  readonly #state: Pick<ConsensusGateway, "machine" | "freshen" | "propose">;
  readonly #keyPrefixes: readonly string[];
  readonly #visible: VisibleKeys;

  /** @param keyPrefixes the prefixes of the ticket; an empty list means all keys */
  constructor(state: Pick<ConsensusGateway, "machine" | "freshen" | "propose">, keyPrefixes: readonly string[]) {
    this.#state = state;
    this.#keyPrefixes = keyPrefixes;
    this.#visible = new VisibleKeys(keyPrefixes);
  }

  /**
   * Grants a lease. For a ticket with key prefixes, it also stores them as the owner, in a system key bound to the
   * lease (KA3).
   * @throws AspenError as `RaftNode.propose`
   */
  async grant(command: LeaseGrantCommand, session?: SessionReference): Promise<CommandResult> {
    const { leaseId } = command;
    // Do not claim a lease that existed before. A repeated grant gets its first result, but that lease may have ended,
    // and another one may have taken its number.
    const isTaken = leaseId !== undefined && this.#state.machine.lease(leaseId) !== undefined;
    const result = await this.#state.propose(command, session);
    if (this.#keyPrefixes.length === 0 || isTaken) return result;
    if (result.kind === "written" && result.result.kind === "leaseGrant") await this.#own(result.result.leaseId);
    return result;
  }

  /**
   * Revokes a lease. The system key that records its owner is deleted first, so that it is not counted among the
   * deleted keys.
   * @throws AspenError as `RaftNode.propose`
   */
  async revoke(command: LeaseRevokeCommand, session?: SessionReference): Promise<CommandResult> {
    await this.assertUsable(command.leaseId);
    const key = leaseOwnerKey(command.leaseId);
    if (this.#state.machine.get(key) !== undefined) await this.#state.propose({ kind: "delete", key });
    return this.#state.propose(command, session);
  }

  /**
   * Returns a lease and its keys as far as the ticket may see them.
   * @param keysLimit how many of the keys to return
   * @throws AspenError `forbidden`
   */
  view(machine: KeyValueStateMachine, leaseId: LeaseId, keysLimit: number): VisibleLease {
    if (this.#isForeign(machine, leaseId)) throw foreignLease(leaseId);
    const lease = machine.lease(leaseId);
    if (this.#keyPrefixes.length > 0) {
      const keys = keysOf(machine, leaseId, limits.changedKeysMax).keys.filter((key) => this.#visible.has(key));
      return { lease, keyCount: keys.length, keys: keys.slice(0, keysLimit) };
    }
    return { lease, ...keysOf(machine, leaseId, keysLimit) };
  }

  /** @throws AspenError `forbidden` if the lease exists and the ticket may not use it (KA2), or as `RaftNode.readIndex` */
  async assertUsable(leaseId: LeaseId): Promise<void> {
    if (this.#mayUse(this.#state.machine, leaseId)) return;
    // Check again on the current state, because the lease, its owner or its keys may be newer than what this node has
    // applied.
    if (this.#isForeign(await this.#state.freshen("linearizable"), leaseId)) throw foreignLease(leaseId);
  }

  /** Checks each lease that a command names. @throws AspenError as `assertUsable` */
  async assertUsableIn(command: WriteCommand): Promise<void> {
    if (this.#keyPrefixes.length === 0) return;
    const named = new Set<LeaseId>();
    mapCommand(command, { lease: (leaseId) => void named.add(leaseId) });
    for (const leaseId of named) await this.assertUsable(leaseId);
  }

  /**
   * Rejects a transaction that asks how long a key has left, if the ticket may not use the key's lease (KA2). The code
   * is not `forbidden`, because an earlier write that is still on its way may give the key another lease.
   * @throws AspenError `unsupported`
   */
  assertVisibleLifetimes({ success, failure }: TransactionCommand): void {
    for (const step of [...success, ...failure]) {
      if (step.kind === "transaction") this.assertVisibleLifetimes(step);
      if (step.kind !== "get" || step.onlyTtl !== true) continue;
      const { machine } = this.#state;
      const leaseId = machine.get(step.key)?.leaseId;
      if (leaseId === undefined || this.#mayUse(machine, leaseId)) continue;
      throw new AspenError("unsupported", "the key's lease also has keys that this ticket cannot read", {
        details: { outcome: "not_applied", key: step.key },
      });
    }
  }

  async #own(leaseId: LeaseId): Promise<void> {
    const key = leaseOwnerKey(leaseId);
    try {
      await this.#state.propose({
        kind: "transaction",
        compares: [{ key, target: "version", operator: "=", number: 0 }],
        success: [{ kind: "set", key, value: encodeLeaseOwner(this.#keyPrefixes), leaseId }],
        failure: [],
      });
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The lease exists, but has no owner yet. A retryable error makes the client repeat the grant, which gets the
      // same lease and stores the owner.
      const details = { outcome: "unknown" };
      throw new AspenError("unavailable", "the owner of the lease could not be stored", { cause: error, details });
    }
  }

  #isForeign(machine: KeyValueStateMachine, leaseId: LeaseId): boolean {
    return !this.#mayUse(machine, leaseId) && machine.lease(leaseId) !== undefined;
  }

  /**
   * A ticket may use a lease if it covers all prefixes of the ticket that created it, or if the lease has keys and it
   * covers them all (KA1).
   */
  #mayUse(machine: KeyValueStateMachine, leaseId: LeaseId): boolean {
    if (this.#keyPrefixes.length === 0) return true;
    const isReached = (key: string): boolean => this.#visible.has(key);
    const owner = ownerOf(machine, leaseId);
    if (owner.length > 0 && owner.every(isReached)) return true;
    const first = keysOf(machine, leaseId, FIRST_KEYS);
    if (first.keyCount === 0 || !first.keys.every(isReached)) return false;
    return first.keyCount <= FIRST_KEYS || keysOf(machine, leaseId, first.keyCount).keys.every(isReached);
  }
}

/** Returns the keys bound to a lease, without the system key that records its owner, which sorts first. */
function keysOf(machine: KeyValueStateMachine, leaseId: LeaseId, limit: number): LeaseKeys {
  const { keyCount, keys } = machine.leaseKeys(leaseId, limit + 1);
  if (keys[0]?.startsWith(SYSTEM_KEY_PREFIX) !== true) return { keyCount, keys: keys.slice(0, limit) };
  return { keyCount: keyCount - 1, keys: keys.slice(1) };
}

/** Returns the key prefixes of the ticket that created the lease, or none if that ticket was for all keys. */
function ownerOf(machine: KeyValueStateMachine, leaseId: LeaseId): readonly string[] {
  const entry = machine.get(leaseOwnerKey(leaseId));
  if (entry === undefined) return [];
  // An owner that cannot be decoded counts as none, because a later release may have written it in another form.
  return tryDecode(decodeLeaseOwner, entry.value) ?? [];
}

function foreignLease(leaseId: LeaseId): AspenError {
  const message = `this ticket may not use lease ${leaseId}, which was created for other keys, or holds keys outside its prefixes`;
  return new AspenError("forbidden", message);
}
