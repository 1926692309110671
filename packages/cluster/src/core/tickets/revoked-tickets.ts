import { protocolLimits } from "@aspenjs/protocol";
import { decodeRevocations, encodeRevocations, REVOCATIONS_KEY, type Revocation } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import { SystemValue } from "../replication/system-value.ts";
import type { Keyring } from "../secrets/keyring.ts";
import { ObsoleteRevocations } from "./obsolete-revocations.ts";
import { issuersOf, nameOfTicket } from "./ticket-lineage.ts";

const NONE: readonly Revocation[] = [];

/** The tickets that the cluster has revoked, as far as this node has applied the list. */
export class RevokedTickets {
  readonly #state: ConsensusGateway;
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #list: SystemValue<readonly Revocation[]>;
  readonly #obsolete: ObsoleteRevocations;
  #ticketIds: ReadonlySet<string> = new Set();
  #names: ReadonlySet<string> = new Set();

  constructor(state: ConsensusGateway, keyring: Keyring, clock: Pick<Clock, "wallMs" | "defer">) {
    this.#state = state;
    this.#clock = clock;
    this.#list = new SystemValue(state, {
      key: REVOCATIONS_KEY,
      decode: decodeRevocations,
      encode: encodeRevocations,
      onChange: () => {
        this.#ticketIds = new Set(this.#list.value?.map(({ ticketId }) => ticketId));
        this.#names = new Set(Array.from(this.#ticketIds, nameOfTicket));
      },
    });
    const readList = (): readonly Revocation[] => {
      this.refresh();
      return this.list;
    };
    this.#obsolete = new ObsoleteRevocations({ state, keyring, clock, readList });
  }

  /** The revocations as of the last `refresh`. The array is a new object after each change. */
  get list(): readonly Revocation[] {
    return this.#list.value ?? NONE;
  }

  /**
   * Whether the ticket is revoked, or any ticket in the chain that issued it, which ends it too (KTK1).
   * @throws AspenError if the state cannot be read
   */
  covers(ticketId: string): boolean {
    if (this.#names.size === 0) return false;
    return this.has(ticketId) || issuersOf(this.#state, ticketId).some((name) => this.#names.has(name));
  }

  /** Whether the ticket itself is in the list, as of the last `refresh`. */
  has(ticketId: string): boolean {
    return this.#ticketIds.has(ticketId);
  }

  refresh(): void {
    this.#list.refresh();
  }

  /**
   * Records which revocations the rotation that is about to begin will make obsolete.
   * @throws AspenError as `RaftNode.propose`
   */
  async beforeRotation(): Promise<void> {
    await this.#state.freshen("linearizable");
    await this.#obsolete.beforeRotation();
  }

  /**
   * Revokes a ticket, and drops the revocations of tickets that have expired or ended with their secret (KTK5).
   * @param callerId the ticket that asks for it
   * @returns how many tickets are revoked now
   * @throws AspenError `conflict`, `resource_exhausted`; as `RaftNode.propose`
   */
  async revoke(revocation: Revocation, callerId = ""): Promise<number> {
    await this.#state.freshen("linearizable");
    if (issuersOf(this.#state, callerId).includes(nameOfTicket(revocation.ticketId))) {
      const remedy = 'use a ticket from "aspen cluster ticket --access admin --secret-file FILE", or rotate the secret';
      throw new AspenError("conflict", `the ticket in use descends from that one, and would end with it; ${remedy}`);
    }
    await this.#obsolete.beforeRevoking(revocation.ticketId);
    await this.#list.update(() => this.#listWith(revocation));
    return this.#ticketIds.size;
  }

  #listWith(added: Revocation): readonly Revocation[] {
    const nowMs = this.#clock.wallMs();
    const list = (this.#list.value ?? [])
      .filter(({ ticketId, expiresAtMs = Infinity }) => ticketId !== added.ticketId && expiresAtMs > nowMs)
      .concat(added)
      .toSorted((left, right) => (left.ticketId < right.ticketId ? -1 : 1));
    const max = protocolLimits.revocationsMax;
    if (list.length <= max) return list;
    const remedy =
      'replace the cluster secret with "aspen cluster rotate-secret", which makes room when it is finished';
    const message = `at most ${max} tickets are revoked at a time; ${remedy}`;
    throw new AspenError("resource_exhausted", message, { details: { max } });
  }
}
