import { isMember, type NodeId, type PeerId } from "@aspenjs/api";
import type { NodeIdentity } from "@aspenjs/data-directory";
import { removedNodeError, type HelloAnswer, type Permission, type Routing } from "@aspenjs/protocol/internal";
import type { PeerDirectory } from "../admission/peer-directory.ts";
import { assertInScope } from "../tickets/key-scope.ts";
import type { ShownTicket, TicketChecker } from "../tickets/ticket-checker.ts";
import type { ConnectedClients } from "./client-limits.ts";

export interface ClientAccessDeps {
  readonly clients: Pick<ConnectedClients, "add">;
  readonly tickets: TicketChecker;
  readonly directory: PeerDirectory;
  readonly identity: NodeIdentity;
  readonly leader: () => NodeId | undefined;
  /** Throws if this node cannot follow the log any more: what it has is out of date, and stays so. */
  readonly assertApplying: () => void;
  /** The leader has said so, and this node may not have the entry that removed it. */
  readonly isRemoved: () => boolean;
  /** The client has shown a valid ticket. */
  readonly onGreeted: (peerId: PeerId) => void;
}

/**
 * Decides whether this node serves a client. The first request of a connection is a hello with a ticket; every later
 * request and every stream is checked against that ticket. All methods refuse with `AspenError`.
 */
export class ClientAccess {
  readonly #deps: ClientAccessDeps;

  constructor(deps: ClientAccessDeps) {
    this.#deps = deps;
  }

  greet(peerId: PeerId, ticketBytes: Uint8Array): HelloAnswer {
    const { identity, directory, tickets, clients, leader, onGreeted } = this.#deps;
    const ticket = tickets.verify(peerId, ticketBytes);
    this.assertReady("member");
    clients.add(peerId, ticket.id);
    tickets.remember(peerId, ticket);
    onGreeted(peerId);
    return { clusterId: identity.clusterId, nodeId: identity.nodeId, leader: leader(), nodes: directory.members };
  }

  /** @param reason replaces the message for a ticket that does not reach the keys */
  authorize<Request>(permission: Permission<Request>, peerId: PeerId, request: Request, reason?: string): ShownTicket {
    const ticket = this.#deps.tickets.ticketWith(permission.access, peerId);
    // Most tickets are for all keys, and their requests need no list of keys.
    if (ticket.keyPrefixes.length > 0) assertInScope(ticket.keyPrefixes, permission.scope(request), reason);
    return ticket;
  }

  /** Every stream depends on the replicated state. */
  authorizeStream<Request>(
    stream: Permission<Request>,
    peerId: PeerId,
    request: Request,
    reason?: string,
  ): ShownTicket {
    this.assertReady("state");
    return this.authorize(stream, peerId, request, reason);
  }

  /** A node that was removed no longer learns what changes: its clients have to go to a member. */
  assertReady(needs: Routing["needs"]): void {
    if (needs === "nothing") return;
    const { directory, identity, isRemoved, assertApplying } = this.#deps;
    const { membership } = directory;
    const isServing = membership.voters.length === 0 || isMember(membership, identity.nodeId);
    if (!isServing || isRemoved()) throw removedNodeError();
    if (needs !== "member") assertApplying();
  }
}
