import type { NodeIdentity } from "@aspenjs/data-directory";
import type { Transport } from "@aspenjs/ports";
import { selectAddressesOfNodes } from "@aspenjs/ports/internal";
import { encodeClientTicket, encodeJoinTicket, protocolLimits, type TicketAccess } from "@aspenjs/protocol";
import type { Clock, Random } from "@aspenjs/runtime";
import type { PeerDirectory } from "../network/peer-directory.ts";
import type { Keyring, KeyringSecret } from "../secrets/keyring.ts";
import type { ShownTicket } from "./ticket-checker.ts";
import { assertEndsInTime, issuedTicketId } from "./ticket-lineage.ts";

export interface TicketIssuerDeps {
  readonly identity: NodeIdentity;
  readonly keyring: Keyring;
  readonly directory: Pick<PeerDirectory, "membersForTicket">;
  readonly transport: Pick<Transport, "localPeerId" | "addresses">;
  readonly clock: Pick<Clock, "wallMs">;
  readonly random: Random;
}

export interface ClientTicketOptions {
  readonly access: TicketAccess;
  /** The ticket covers only keys with these prefixes. An empty list means all keys. */
  readonly keyPrefixes: readonly string[];
  readonly ttlMs: number | undefined;
}

/** Makes tickets. They name addresses of every member, and are signed with the secret that the cluster prefers now. */
export class TicketIssuer {
  readonly #deps: TicketIssuerDeps;

  constructor(deps: TicketIssuerDeps) {
    this.#deps = deps;
  }

  /**
   * Issues a client ticket.
   * @param issuer the ticket of the client that asks; left out for the application that runs this node, which has the
   * secret
   * @throws AspenError `forbidden`: it would outlive its issuer; `unauthorized`: this node has no valid secret
   */
  issueClientTicket({ access, keyPrefixes, ttlMs }: ClientTicketOptions, issuer?: ShownTicket): string {
    const { identity, clock, random } = this.#deps;
    const expiresAtMs = ttlMs === undefined ? undefined : clock.wallMs() + ttlMs;
    if (issuer !== undefined) assertEndsInTime(issuer, expiresAtMs);
    const { name, ticketKey } = this.#presentSecret();
    // A ticket normally descends from its issuer. During a rotation, a ticket of the new secret starts a new chain
    // instead, because it replaces the administrator's old one.
    const isFirst = issuer === undefined || (issuer.secretName !== name && issuer.keyPrefixes.length === 0);
    const id = isFirst
      ? Buffer.from(random.bytes(protocolLimits.ticketIdBytes)).toString("hex")
      : issuedTicketId(issuer.id, random);
    const { clusterId } = identity;
    const addresses = this.#memberAddresses();
    return encodeClientTicket({ id, clusterId, addresses, access, keyPrefixes, expiresAtMs }, ticketKey);
  }

  /**
   * Issues a ticket with which a new node joins. It contains the cluster secret.
   * @throws AspenError as `issueClientTicket`
   */
  issueJoinTicket(issuer?: ShownTicket): string {
    const remedy =
      "a join ticket contains the cluster secret and does not expire; use an admin ticket without an expiry";
    if (issuer !== undefined) assertEndsInTime(issuer, undefined, remedy);
    const { clusterId } = this.#deps.identity;
    return encodeJoinTicket({ clusterId, addresses: this.#memberAddresses(), secret: this.#presentSecret().secret });
  }

  #presentSecret(): KeyringSecret {
    const { keyring } = this.#deps;
    keyring.refresh();
    return keyring.preferred;
  }

  /**
   * Selects the addresses for a ticket: the first of every member, then the second ones, and so on, so that the ticket
   * works while any node is up.
   */
  #memberAddresses(): readonly string[] {
    const { directory, transport } = this.#deps;
    const members = directory.membersForTicket(transport).map(({ addresses }) => addresses);
    return selectAddressesOfNodes(
      members.length > 0 ? members : [transport.addresses],
      protocolLimits.ticketAddressesMax,
    );
  }
}
