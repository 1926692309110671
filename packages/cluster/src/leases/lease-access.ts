/**
 * Decides which leases a ticket with key prefixes may use: a lease has a number and no key, so the prefixes alone do not
 * tell. A ticket for all keys may use every lease.
 *
 * Invariants
 * KA1  A ticket may use the leases that were created with it, or with another ticket whose keys it reaches as well; and
 *      those that have keys, all of which it reaches.
 * KA2  To a ticket that may not use a lease, the lease does not exist. The node substitutes an id that no lease has, so that
 *      the outcome is the same in every case, also in a branch of a transaction that is not taken.
 * KA3  The owner of a lease is an entry of the replicated state, under a system key that is bound to the lease. It ends with
 *      the lease, and clients neither see nor count it.
 */
import {
  AspenError,
  limits,
  SYSTEM_KEY_PREFIX,
  type CommandResult,
  type KeyValueStateMachine,
  type LeaseGrantCommand,
  type LeaseId,
  type LeaseKeys,
  type LeaseRevokeCommand,
  type StoredLease,
  type WriteCommand,
} from "@aspenjs/api";
import { mapCommand } from "@aspenjs/api/internal";
import { tryDecode } from "@aspenjs/codec/internal";
import type { SessionReference } from "@aspenjs/protocol";
import { decodeLeaseOwner, encodeLeaseOwner, leaseOwnerKey } from "@aspenjs/protocol/internal";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import { VisibleKeys } from "../tickets/visible-keys.ts";

export interface VisibleLease extends LeaseKeys {
  readonly lease: StoredLease | undefined;
}

const NO_LEASE: VisibleLease = { lease: undefined, keyCount: 0, keys: [] };
/** Enough to refuse most leases of others, without reading all keys of a large one. */
const FIRST_KEYS = 16;

/** The leases that one request may use. */
export class LeaseAccess {
  readonly #state: Pick<ConsensusGateway, "machine" | "freshen" | "propose">;
  readonly #keyPrefixes: readonly string[];
  readonly #visible: VisibleKeys;
  /** A transaction may name one lease many times. */
  readonly #checked = new Map<LeaseId, Promise<LeaseId>>();

  /** @param keyPrefixes of the ticket; none: all keys */
  constructor(state: Pick<ConsensusGateway, "machine" | "freshen" | "propose">, keyPrefixes: readonly string[]) {
    this.#state = state;
    this.#keyPrefixes = keyPrefixes;
    this.#visible = new VisibleKeys(keyPrefixes);
  }

  /**
   * Grants a lease, and makes the ticket its owner (KA3).
   * @throws AspenError as `RaftNode.propose`
   */
  async grant(command: LeaseGrantCommand, session?: SessionReference): Promise<CommandResult> {
    const { leaseId } = command;
    // A repeated grant gets its first result. That lease may have ended, and another one may have taken its number.
    const isTaken = leaseId !== undefined && this.#state.machine.lease(leaseId) !== undefined;
    const result = await this.#state.propose(command, session);
    if (this.#keyPrefixes.length === 0 || isTaken) return result;
    if (result.kind === "written" && result.result.kind === "leaseGrant") await this.#own(result.result.leaseId);
    return result;
  }

  /**
   * Revokes a lease. The owner is removed first, so that it is not counted among the deleted keys.
   * @throws AspenError as `RaftNode.propose`
   */
  async revoke(command: LeaseRevokeCommand, session?: SessionReference): Promise<CommandResult> {
    const leaseId = await this.usable(command.leaseId);
    const key = leaseOwnerKey(leaseId);
    if (this.#state.machine.get(key) !== undefined) await this.#state.propose({ kind: "delete", key });
    return this.#state.propose({ ...command, leaseId }, session);
  }

  /** @param keysLimit how many of the keys to return */
  view(machine: KeyValueStateMachine, leaseId: LeaseId, keysLimit: number): VisibleLease {
    if (!this.#mayUse(machine, leaseId)) return NO_LEASE;
    const lease = machine.lease(leaseId);
    if (this.#keyPrefixes.length > 0) {
      const keys = keysOf(machine, leaseId, limits.changedKeysMax).keys.filter((key) => this.#visible.has(key));
      return { lease, keyCount: keys.length, keys: keys.slice(0, keysLimit) };
    }
    return { lease, ...keysOf(machine, leaseId, keysLimit) };
  }

  /**
   * The lease's number, or that of no lease if the ticket may not use it (KA2).
   * @throws AspenError as `RaftNode.readIndex`
   */
  usable(leaseId: LeaseId): Promise<LeaseId> {
    const checked = this.#checked.get(leaseId) ?? this.#check(leaseId);
    this.#checked.set(leaseId, checked);
    return checked;
  }

  async #check(leaseId: LeaseId): Promise<LeaseId> {
    if (this.#mayUse(this.#state.machine, leaseId)) return leaseId;
    // The lease, its owner or its keys may be newer than what this node has applied.
    const machine = await this.#state.freshen("linearizable");
    // A write that is repeated after its lease has ended must stay the same, to get its first result.
    if (machine.lease(leaseId) === undefined || this.#mayUse(machine, leaseId)) return leaseId;
    return unusedNumber(machine);
  }

  /** The command as the ticket may send it (KA2). @throws AspenError as `usable` */
  async usableCommand(command: WriteCommand): Promise<WriteCommand> {
    if (this.#keyPrefixes.length === 0) return command;
    const named: LeaseId[] = [];
    mapCommand(command, { lease: (leaseId) => void named.push(leaseId) });
    if (named.length === 0) return command;
    const usable = new Map<LeaseId, LeaseId>();
    for (const leaseId of named) usable.set(leaseId, await this.usable(leaseId));
    return mapCommand(command, { lease: (leaseId) => usable.get(leaseId) });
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
      // The lease exists. A repeated grant gets its first result, and comes here again.
      const details = { outcome: "unknown" };
      throw new AspenError("unavailable", "the owner of the lease could not be stored", { cause: error, details });
    }
  }

  /** (KA1) */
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

/** Bound keys without the owner, which is the first of them in key order. */
function keysOf(machine: KeyValueStateMachine, leaseId: LeaseId, limit: number): LeaseKeys {
  const { keyCount, keys } = machine.leaseKeys(leaseId, limit + 1);
  if (keys[0]?.startsWith(SYSTEM_KEY_PREFIX) !== true) return { keyCount, keys: keys.slice(0, limit) };
  return { keyCount: keyCount - 1, keys: keys.slice(1) };
}

/** The key prefixes of the ticket that has created the lease; none if it was a ticket for all keys. */
function ownerOf(machine: KeyValueStateMachine, leaseId: LeaseId): readonly string[] {
  const entry = machine.get(leaseOwnerKey(leaseId));
  if (entry === undefined) return [];
  // A later release may have written it in another form.
  return tryDecode(decodeLeaseOwner, entry.value) ?? [];
}

/** The same one until a lease takes it, so that a repeated command stays the same. */
function unusedNumber(machine: KeyValueStateMachine): LeaseId {
  let leaseId = limits.leaseIdMax;
  while (machine.lease(leaseId) !== undefined) leaseId -= 1;
  return leaseId;
}
