import { clientTicketBytes, decodeClientTicket, ticketKindOf, type ClientTicket } from "@aspenjs/protocol";
import { ticketError, withRelayToken } from "@aspenjs/protocol/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { ClientTransport } from "./client-transport.ts";
import { EndpointSelector } from "./endpoint-selector.ts";

/** The text of a client ticket, or a function that gives the current one. */
export type TicketText = string | (() => string);

interface ClusterAccessOptions {
  readonly transport: ClientTransport;
  readonly random: Random;
  readonly endpoint?: string | undefined;
}

interface ReadTicket {
  readonly ticket: ClientTicket;
  readonly bytes: Uint8Array;
}

/**
 * Holds a client's ticket, and the endpoints that come from it. A lazy client supplies the ticket only when it starts.
 */
export class ClusterAccess {
  readonly endpoints: EndpointSelector;
  readonly #options: ClusterAccessOptions;
  readonly #canDial: (address: string) => boolean;
  #inUse: (ReadTicket & { readonly text: TicketText }) | undefined;

  constructor(options: ClusterAccessOptions) {
    const { transport, random, endpoint } = options;
    const canDial = (address: string): boolean => transport.refusalOf?.(address) === undefined;
    this.#options = options;
    this.#canDial = canDial;
    this.endpoints = new EndpointSelector({ addresses: [], isPinned: endpoint !== undefined, random, canDial });
  }

  /** The ticket as it was at the latest `use`. */
  get ticket(): ClientTicket {
    return this.#current().ticket;
  }

  /**
   * Adopts a ticket and its addresses.
   * @throws AspenError if the text is not a client ticket, or has no address that the transport can dial
   */
  use(text: TicketText, nearest: string | undefined): void {
    const { transport, endpoint } = this.#options;
    const read = readTicket(typeof text === "string" ? text : text());
    const known = nearest === undefined ? read.ticket.addresses : [nearest, ...read.ticket.addresses];
    // Users copy endpoints from reports, which omit the token of a relay.
    const addresses = endpoint === undefined ? known : [withRelayToken(known, endpoint)];
    this.endpoints.learnSeeds(dialableAmong(addresses, transport), nearest);
    this.#inUse = { ...read, text };
  }

  /** Whether the ticket comes from a function. */
  get isRenewable(): boolean {
    return typeof this.#current().text !== "string";
  }

  /** The ticket for a new connection. */
  ticketBytes(): Uint8Array {
    const { text, bytes } = this.#current();
    return typeof text === "string" ? bytes : readTicket(text()).bytes;
  }

  /**
   * Takes the addresses from the current ticket, because a renewed ticket may name nodes that have replaced all known
   * ones.
   */
  learnAddresses(): void {
    const { text, ticket } = this.#current();
    if (typeof text === "string" || this.endpoints.isPinned || this.endpoints.hasNearest) return;
    const renewed = readTicket(text()).ticket;
    if (renewed.clusterId === ticket.clusterId) this.endpoints.learnSeeds(renewed.addresses.filter(this.#canDial));
  }

  #current(): ReadTicket & { readonly text: TicketText } {
    assert(this.#inUse !== undefined, "a client has its ticket before it dials");
    return this.#inUse;
  }
}

/** Returns the addresses that the transport can dial. @throws AspenError if there is none */
function dialableAmong(addresses: readonly string[], transport: ClientTransport): readonly string[] {
  const refusals = addresses.map((address) => transport.refusalOf?.(address));
  const dialable = addresses.filter((_, position) => refusals[position] === undefined);
  if (dialable.length > 0) return dialable;
  // The refusal of a WebSocket address that only lacks TLS is preferred, because it is the easiest for the user to fix.
  const refusal = refusals.find((error) => error?.details["url"] !== undefined) ?? refusals[0];
  throw refusal ?? new AspenError("invalid_request", "the ticket names no address");
}

function readTicket(text: string): ReadTicket {
  const trimmed = text.trim();
  if (ticketKindOf(trimmed) === "aspen") {
    throw new AspenError("invalid_request", "this is a join ticket, for nodes; a client needs a client ticket");
  }
  const decoded = decodeClientTicket(trimmed);
  if (decoded.kind === "refused") throw ticketError(decoded.reason);
  const binary = clientTicketBytes(trimmed);
  if (binary.kind === "refused") throw ticketError(binary.reason);
  return { ticket: decoded.ticket, bytes: binary.bytes };
}
