/**
 * Checks the tickets of connected clients: once when a client shows its ticket, then at each of its requests, and
 * regularly while it is connected.
 *
 * Invariants
 * KV1  A ticket is valid while it has not expired, is not revoked, and the secret that signed it is valid. On an open
 *      connection of a member or of a local caller, it outlasts its secret, because they can get a new one at any time.
 * KV2  When a ticket is no longer valid, the connections that showed it end, and with them their streams.
 * KV3  A client is served only after it has shown that it is not too old. That lasts until its connection ends, whatever
 *      is sent on it later, because several callers share the connection of a member.
 * KV9  A ticket that names a founding id is valid only in the cluster with that id. A node that does not know its own
 *      founding id yet lets such a ticket read only the status of nodes.
 */
import type { PeerId, Transport } from "@aspenjs/ports";
import type { ClientTicket, TicketAccess, TicketOutcome, TicketRefusal } from "@aspenjs/protocol";
import { allows, ticketError, verifyClientTicket } from "@aspenjs/protocol/internal";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import type { Keyring } from "../secrets/keyring.ts";
import type { RevokedTickets } from "./revoked-tickets.ts";

export interface TicketCheckerDeps {
  readonly clusterId: string;
  readonly keyring: Keyring;
  readonly revoked: RevokedTickets;
  readonly foundingId: { readonly value: string | undefined };
  readonly transport: Pick<Transport, "disconnect">;
  /** Whether the peer is a member or a local caller, which get their tickets from their own node. */
  readonly makesOwnTickets: (peerId: PeerId) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface ShownTicket extends ClientTicket {
  /** The name of the cluster secret that signed the ticket. */
  readonly secretName: string;
}

/** Why this node rejects a ticket. */
type Refusal = TicketRefusal | "otherFounding";

export class TicketChecker {
  readonly #deps: TicketCheckerDeps;
  readonly #shown = new Map<PeerId, ShownTicket>();
  /** The connections whose clients have shown that they are not too old (KV3). */
  readonly #current = new Set<PeerId>();
  /** Cancels the timer of the next periodic check. The timer is set while any client is connected. */
  #cancelCheck: CancelTimer | undefined;
  /** The revocations that all connections were last checked against. */
  #checkedList: RevokedTickets["list"] | undefined;
  /** The founding id never changes, so requests need not read it from the state again. */
  #foundingId: string | undefined;

  constructor(deps: TicketCheckerDeps) {
    this.#deps = deps;
  }

  /** The number of connections that have shown a valid ticket. */
  get clientCount(): number {
    return this.#shown.size;
  }

  /** Verifies the ticket that a client shows, and logs a refusal. @throws AspenError `unauthorized` */
  verify(peerId: PeerId, ticketBytes: Uint8Array): ShownTicket {
    const outcome = this.#verify(ticketBytes);
    if (outcome.kind === "accepted" && this.foundingOf(outcome.ticket) !== "other") return outcome.ticket;
    const reason = outcome.kind === "accepted" ? "otherFounding" : outcome.reason;
    this.#deps.logger.log("warn", "a client's ticket was refused", { peerId, reason });
    throw refusalError(reason);
  }

  /** Compares the founding id in a ticket with this node's. A ticket without one fits every cluster with its secret. */
  foundingOf({ foundingId }: ClientTicket): "fits" | "other" | "unknown" {
    if (foundingId === undefined) return "fits";
    this.#foundingId ??= this.#deps.foundingId.value;
    if (this.#foundingId === undefined) return "unknown";
    return foundingId === this.#foundingId ? "fits" : "other";
  }

  /** Stores the ticket of a connection, so that its later requests are checked against it. */
  remember(peerId: PeerId, ticket: ShownTicket): void {
    this.#shown.set(peerId, ticket);
    this.#checkLater();
  }

  /** The connection's ticket. @throws AspenError `unauthorized`, `forbidden`: the ticket does not give this access */
  ticketWith(access: TicketAccess, peerId: PeerId): ShownTicket {
    const ticket = this.#shown.get(peerId);
    if (ticket === undefined) throw new AspenError("unauthorized", "send a hello with a ticket first");
    const refusal = this.#refusalOf(peerId, ticket);
    if (refusal !== undefined) throw refusalError(refusal);
    if (!allows(ticket.access, access)) throw new AspenError("forbidden", `this needs a ticket with ${access} access`);
    return ticket;
  }

  /** Whether the client of this connection has shown that it is not too old. It does not check the ticket. */
  isCurrent(peerId: PeerId): boolean {
    return this.#current.has(peerId);
  }

  noteCurrent(peerId: PeerId): void {
    this.#current.add(peerId);
  }

  forget(peerId: PeerId): void {
    this.#shown.delete(peerId);
    this.#current.delete(peerId);
  }

  /** Disconnects the clients whose tickets are no longer valid, which also ends their streams (KV2). */
  disconnectInvalid(): void {
    const { transport, logger, revoked, keyring } = this.#deps;
    revoked.refresh();
    keyring.refresh();
    this.#checkedList = revoked.list;
    // Each distinct ticket is checked only once, because thousands of clients may share one, and `covers` reads the
    // state.
    const ticketIds = new Set(Array.from(this.#shown.values(), ({ id }) => id));
    const revokedIds = new Set([...ticketIds].filter((id) => revoked.covers(id)));
    for (const [peerId, ticket] of this.#shown) {
      const reason = this.#refusalOf(peerId, ticket) ?? (revokedIds.has(ticket.id) ? "revoked" : undefined);
      if (reason === undefined) continue;
      this.#shown.delete(peerId);
      logger.log("info", "a client is disconnected: its ticket is no longer valid", {
        peerId,
        ticketId: ticket.id,
        reason,
      });
      void transport.disconnect(peerId);
    }
  }

  /**
   * Disconnects the clients whose tickets the applied entries have revoked (KV2). Call it before watchers learn of
   * those entries, so that a revoked ticket sees nothing that came later.
   */
  noteApplied(): void {
    if (this.#shown.size === 0) return;
    const { revoked } = this.#deps;
    this.#unlessFailing(() => {
      revoked.refresh();
      if (revoked.list !== this.#checkedList) this.disconnectInvalid();
    });
  }

  stop(): void {
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
    this.#shown.clear();
    this.#current.clear();
  }

  /** Tries every valid secret: the signature tells which of them made the ticket. */
  #verify(ticketBytes: Uint8Array): TicketOutcome<ShownTicket> {
    const { clusterId, clock, revoked, keyring } = this.#deps;
    revoked.refresh();
    keyring.refresh();
    for (const { name: secretName, ticketKey } of keyring.accepted) {
      const isRevoked = (ticketId: string): boolean => revoked.covers(ticketId);
      const outcome = verifyClientTicket(ticketBytes, { ticketKey, nowMs: clock.wallMs(), clusterId, isRevoked });
      if (outcome.kind === "accepted") return { kind: "accepted", ticket: { ...outcome.ticket, secretName } };
      if (outcome.reason !== "badSignature") return outcome;
    }
    return { kind: "refused", reason: "badSignature" };
  }

  /** Returns why a ticket that this node has accepted is no longer valid (KV1, KV9). */
  #refusalOf(peerId: PeerId, ticket: ShownTicket): Refusal | undefined {
    const { id, expiresAtMs, secretName } = ticket;
    if (this.foundingOf(ticket) === "other") return "otherFounding";
    if (expiresAtMs !== undefined && expiresAtMs <= this.#deps.clock.wallMs()) return "expired";
    if (!this.#deps.keyring.isAccepted(secretName) && !this.#deps.makesOwnTickets(peerId)) return "badSignature";
    return this.#deps.revoked.has(id) ? "revoked" : undefined;
  }

  #unlessFailing(check: () => void): void {
    try {
      check();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The state cannot be read: the node is failing, and will close all connections.
      this.#deps.logger.log("debug", "tickets cannot be checked now", { reason: error.message });
    }
  }

  #checkLater(): void {
    this.#cancelCheck ??= this.#deps.clock.setTimer(limits.ticketCheckMs, () => {
      this.#cancelCheck = undefined;
      this.#unlessFailing(() => this.disconnectInvalid());
      if (this.#shown.size > 0) this.#checkLater();
    });
  }
}

function refusalError(refusal: Refusal): AspenError {
  if (refusal !== "otherFounding") return ticketError(refusal);
  const { code, message, details } = ticketError("otherCluster");
  const cause = "this cluster has the same secret, but has started without the data of that one; get a new ticket";
  return new AspenError(code, `${message}: ${cause}`, { details });
}
