import { isIrohAddress, relayNodeOf } from "@aspenjs/ports/internal";
import type { Member } from "../members/member-status.ts";

/** Some of the nodes that the ticket in use names can no longer be found through it. */
export interface TicketFinding {
  readonly severity: "notice";
  readonly kind: "ticketOutdated";
  readonly reachable: number;
  readonly named: number;
}

const PEER_ID = /\/p2p\/([^/]+)$/;

/**
 * Compares the addresses of a ticket with the members. A client accepts a new member at a direct address of its ticket,
 * but an address through a relay leads to one key, and so ends with that node's disk.
 */
export function ticketFindings(addresses: readonly string[], members: readonly Member[]): readonly TicketFinding[] {
  const placeOf = (address: string): string => address.replace(PEER_ID, "");
  const places = new Set(members.flatMap((member) => member.addresses.map(placeOf)));
  const leadsToMember = (address: string): boolean =>
    !isIrohAddress(address) && relayNodeOf(address) === undefined && places.has(placeOf(address));
  const groups = [...Map.groupBy(addresses, (address) => PEER_ID.exec(address)?.[1])];
  const named = groups.filter(([peerId]) => peerId !== undefined);
  const reachable = named.filter(
    ([peerId, group]) => members.some((member) => member.peerId === peerId) || group.some(leadsToMember),
  ).length;
  return reachable < named.length
    ? [{ severity: "notice", kind: "ticketOutdated", reachable, named: named.length }]
    : [];
}
