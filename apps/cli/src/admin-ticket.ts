import { randomBytes } from "node:crypto";
import { selectAddresses } from "@aspenjs/api/internal";
import {
  clusterIdOf,
  encodeClientTicket,
  protocolLimits,
  type ClusterSecret,
  type TicketAccess,
} from "@aspenjs/protocol";

export interface AdminTicketOptions {
  readonly secret: ClusterSecret;
  readonly addresses: readonly string[];
  /** Needed if the cluster has replaced its first secret. */
  readonly clusterId?: string;
  /** Wall-clock milliseconds since 1970; without it the ticket does not expire. */
  readonly expiresAtMs?: number;
}

export interface TicketOptions extends AdminTicketOptions {
  readonly access: TicketAccess;
  /** Without prefixes, the ticket is for every key. */
  readonly keyPrefixes: readonly string[];
}

export function mintAdminTicket(options: AdminTicketOptions): string {
  return mintTicket({ ...options, access: "admin", keyPrefixes: [] });
}

/** Signs a ticket with the cluster secret. It needs no node, so it also works before there is a cluster. */
export function mintTicket({ secret, addresses, clusterId, access, keyPrefixes, expiresAtMs }: TicketOptions): string {
  return encodeClientTicket(
    {
      id: randomBytes(protocolLimits.ticketIdBytes).toString("hex"),
      clusterId: clusterId ?? clusterIdOf(secret),
      addresses: selectAddresses(addresses, protocolLimits.ticketAddressesMax),
      access,
      keyPrefixes,
      expiresAtMs,
    },
    secret.ticketKey(),
  );
}
