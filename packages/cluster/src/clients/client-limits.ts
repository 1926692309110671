/**
 * How many clients and watches a node serves.
 *
 * Invariants
 * KCL1  Beyond a limit, the refusal is immediate and names the setting.
 * KCL2  One ticket gets at most nine tenths of a limit, so that an operator with another one can still use the node.
 * KCL3  Members, and the application that runs the node, do not count as clients.
 */
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { limits } from "../limits.ts";

/** Enforces a limit on the number of clients, or of watches, both in total and per ticket. Each one takes a place. */
export class Places {
  readonly #what: "clients" | "watches";
  readonly #max: number;
  readonly #logger: Logger;
  readonly #byTicket = new Map<string, number>();
  #count = 0;

  constructor(what: "clients" | "watches", max: number, logger: Logger) {
    this.#what = what;
    this.#max = max;
    this.#logger = logger;
  }

  get count(): number {
    return this.#count;
  }

  /**
   * Counts one more client or watch of this ticket. If the node's limit is reached, it throws at once, and the error
   * names the setting to raise, `clients-max` or `watches-max` (KCL1). One ticket may use at most nine tenths of the
   * limit (KCL2).
   * @param formerTicketId the previous ticket of a client that changes its ticket, and so is counted already
   * @throws AspenError `resource_exhausted`
   */
  take(ticketId: string, formerTicketId?: string): void {
    const taken = this.#byTicket.get(ticketId) ?? 0;
    const ticketMax = Math.max(1, Math.floor(this.#max * limits.ticketShareMax));
    if (formerTicketId === undefined && this.#count >= this.#max) throw this.#refusal(this.#max, "");
    if (taken >= ticketMax) throw this.#refusal(ticketMax, ` with one ticket, of ${this.#max} in all`);
    this.#byTicket.set(ticketId, taken + 1);
    this.#count += 1;
    if (formerTicketId !== undefined) this.release(formerTicketId);
  }

  release(ticketId: string): void {
    const taken = this.#byTicket.get(ticketId) ?? 0;
    if (taken > 1) this.#byTicket.set(ticketId, taken - 1);
    else this.#byTicket.delete(ticketId);
    this.#count -= 1;
  }

  #refusal(max: number, scope: string): AspenError {
    const setting = `${this.#what}-max`;
    const descriptors = this.#what === "clients" ? ", and if needed its limit of file descriptors" : "";
    const message = `the node serves at most ${max} ${this.#what}${scope}; raise its setting ${setting}${descriptors}`;
    this.#logger.log("warn", "a limit of the node is reached", { reason: message });
    return new AspenError("resource_exhausted", message, { details: { max, setting, outcome: "not_applied" } });
  }
}

/** The connected clients that count towards the limit of clients. */
export class ConnectedClients {
  readonly #places: Places;
  readonly #isExempt: (peerId: PeerId) => boolean;
  readonly #ticketIds = new Map<PeerId, string>();

  /** @param isExempt whether a peer is a member or the node's own application, which do not count as clients (KCL3) */
  constructor(places: Places, isExempt: (peerId: PeerId) => boolean) {
    this.#places = places;
    this.#isExempt = isExempt;
  }

  get count(): number {
    return this.#ticketIds.size;
  }

  /**
   * Counts a client. A client that repeats its hello, even with another ticket, counts once.
   * @throws AspenError `resource_exhausted`
   */
  add(peerId: PeerId, ticketId: string): void {
    if (this.#isExempt(peerId) || this.#ticketIds.get(peerId) === ticketId) return;
    this.#places.take(ticketId, this.#ticketIds.get(peerId));
    this.#ticketIds.set(peerId, ticketId);
  }

  remove(peerId: PeerId): void {
    const ticketId = this.#ticketIds.get(peerId);
    if (ticketId !== undefined) this.#places.release(ticketId);
    this.#ticketIds.delete(peerId);
  }

  /** Whether the peer is one of so many clients that another node would need long to accept all of them. */
  isOneOfMany(peerId: PeerId): boolean {
    return this.#ticketIds.size > limits.fewClientsMax && this.#ticketIds.has(peerId);
  }
}
