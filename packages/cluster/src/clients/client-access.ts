import type { NodeIdentity } from "@aspenjs/data-directory";
import { isMember, type NodeId, type PeerId } from "@aspenjs/ports";
import {
  clientTooOldError,
  removedNodeError,
  type HelloAnswer,
  type Permission,
  type Routing,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { PeerDirectory } from "../core/network/peer-directory.ts";
import { assertInScope } from "../core/tickets/key-scope.ts";
import type { ShownTicket, TicketChecker } from "../core/tickets/ticket-checker.ts";
import type { ConnectedClients } from "./client-limits.ts";

export interface ClientAccessDeps {
  readonly clients: Pick<ConnectedClients, "add">;
  readonly tickets: TicketChecker;
  readonly directory: PeerDirectory;
  readonly identity: NodeIdentity;
  readonly leader: () => NodeId | undefined;
  /** Throws if this node can no longer apply the log, so that its state is out of date and will stay so. */
  readonly assertApplying: () => void;
  /**
   * Whether the leader has said that this node was removed. The node may never receive the log entry that removed it.
   */
  readonly isRemoved: () => boolean;
  /** Called when a client has shown a valid ticket. */
  readonly onGreeted: (peerId: PeerId) => void;
}

/** What a request needs of its ticket and of the node. A stream has no routing, and always needs the state. */
type Demand<Request> = Permission<Request> & { readonly routing?: Routing };

/**
 * Decides whether this node serves a client. The first request of a connection is a hello with a ticket; every later
 * request and every stream is checked against that ticket. All methods reject with `AspenError`.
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

  /**
   * Checks that the client's ticket permits the request, and returns the ticket.
   * @param reason replaces the message for a ticket that does not cover the keys
   */
  authorize<Request>(permission: Demand<Request>, peerId: PeerId, request: Request, reason?: string): ShownTicket {
    const { tickets, directory } = this.#deps;
    const ticket = tickets.ticketWith(permission.access, peerId);
    if (tickets.foundingOf(ticket) === "unknown" && !readsOnlyStatus(permission)) {
      throw unknownFoundingError(directory.membership.voters.length > 0);
    }
    // Most tickets are for all keys, and their requests need no list of keys.
    if (ticket.keyPrefixes.length > 0) assertInScope(ticket.keyPrefixes, permission.scope(request), reason);
    return ticket;
  }

  /**
   * Like `authorize`, but also checks that the node still applies the log, because every stream depends on the
   * replicated state.
   */
  authorizeStream<Request>(
    stream: Permission<Request>,
    peerId: PeerId,
    request: Request,
    reason?: string,
  ): ShownTicket {
    this.assertReady("state");
    const ticket = this.authorize(stream, peerId, request, reason);
    this.assertCurrent(peerId);
    return ticket;
  }

  /** Rejects a client that may be too old. For example, it could take a reference to a blob for the value (KV3). */
  assertCurrent(peerId: PeerId): void {
    if (!this.#deps.tickets.isCurrent(peerId)) throw clientTooOldError();
  }

  /**
   * Rejects a request that this node can no longer serve. A removed node learns of no more changes, so its clients have
   * to go to a member.
   */
  assertReady(needs: Routing["needs"]): void {
    if (needs === "nothing") return;
    const { directory, identity, isRemoved, assertApplying } = this.#deps;
    const { membership } = directory;
    const isServing = membership.voters.length === 0 || isMember(membership, identity.nodeId);
    if (!isServing || isRemoved()) throw removedNodeError();
    if (needs !== "member") assertApplying();
  }
}

function readsOnlyStatus<Request>({ access, routing }: Demand<Request>): boolean {
  return access === "read" && routing !== undefined && routing.needs !== "state";
}

/** The error of a node that cannot tell yet whether its cluster has issued the ticket (KV9). Clients try another node. */
function unknownFoundingError(hasCluster: boolean): AspenError {
  if (hasCluster) {
    const message = "this node is still catching up, and cannot check the ticket yet";
    return new AspenError("unavailable", message, { details: { outcome: "not_applied" } });
  }
  const remedy = "to initialize a new one, use a ticket that is signed with --secret-file";
  return new AspenError("not_initialized", `this node belongs to no cluster yet; ${remedy}`);
}
