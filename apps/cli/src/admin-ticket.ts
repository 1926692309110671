import { randomBytes } from "node:crypto";
import { selectAddresses } from "@aspenjs/ports/internal";
import { encodeClientTicket, protocolLimits, type ClusterSecret, type TicketAccess } from "@aspenjs/protocol";
import { assertEndsInSeparator, clusterIdOf } from "@aspenjs/protocol/internal";

export interface AdminTicketOptions {
  readonly secret: ClusterSecret;
  readonly addresses: readonly string[];
  /**
   * The ID of the cluster. By default it is derived from the secret, which is right only until the secret is rotated.
   */
  readonly clusterId?: string;
  /** When the ticket expires, in milliseconds since 1970. Without it, the ticket does not expire. */
  readonly expiresAtMs?: number;
}

export interface TicketOptions extends AdminTicketOptions {
  readonly access: TicketAccess;
  /** The key prefixes that the ticket is limited to. An empty list means all keys. */
  readonly keyPrefixes: readonly string[];
}

export function mintAdminTicket(options: AdminTicketOptions): string {
  return mintTicket({ ...options, access: "admin", keyPrefixes: [] });
}

/**
 * Signs a ticket with the cluster secret. It needs no node, so it also works before there is a cluster.
 * @throws AspenError `invalid_request` for a prefix that ends in a letter or digit
 */
export function mintTicket({ secret, addresses, clusterId, access, keyPrefixes, expiresAtMs }: TicketOptions): string {
  for (const prefix of keyPrefixes) assertEndsInSeparator(prefix);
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
