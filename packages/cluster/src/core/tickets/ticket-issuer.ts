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
  readonly foundingId: { readonly value: string | undefined };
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

/** In a client ticket, the founding id takes the place of one address. */
const ADDRESSES_MAX = protocolLimits.ticketAddressesMax;

/** Makes tickets. They name addresses of every member, and are signed with the secret that the cluster prefers now. */
export class TicketIssuer {
  readonly #deps: TicketIssuerDeps;

  constructor(deps: TicketIssuerDeps) {
    this.#deps = deps;
  }

  /**
   * Issues a client ticket. It names the founding id if this node knows one, so that no later cluster accepts it (KV9).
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
    const id = isFirst ? this.#randomId() : issuedTicketId(issuer.id, random);
    const foundingId = this.#deps.foundingId.value;
    const place = { clusterId: identity.clusterId, addresses: this.#memberAddresses(ADDRESSES_MAX - 1) };
    const founding = foundingId !== undefined && { foundingId };
    return encodeClientTicket({ id, ...place, access, keyPrefixes, expiresAtMs, ...founding }, ticketKey);
  }

  /**
   * Signs the admin ticket for one connection of a local caller. It stands for the secret and is not handed out, so it
   * names no founding id, and a member that is still catching up accepts it too.
   * @param ownAddresses further addresses by which the caller knows this node
   * @throws AspenError `unauthorized`: this node has no valid secret
   */
  localTicket(...ownAddresses: readonly string[]): string {
    const { ticketKey } = this.#presentSecret();
    const addresses = [...ownAddresses, ...this.#memberAddresses(ADDRESSES_MAX - ownAddresses.length)];
    const { clusterId } = this.#deps.identity;
    const rights = { access: "admin", keyPrefixes: [], expiresAtMs: undefined } as const;
    return encodeClientTicket({ id: this.#randomId(), clusterId, addresses, ...rights }, ticketKey);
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
    const addresses = this.#memberAddresses(ADDRESSES_MAX);
    return encodeJoinTicket({ clusterId, addresses, secret: this.#presentSecret().secret });
  }

  #randomId(): string {
    return Buffer.from(this.#deps.random.bytes(protocolLimits.ticketIdBytes)).toString("hex");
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
  #memberAddresses(countMax: number): readonly string[] {
    const { directory, transport } = this.#deps;
    const members = directory.membersForTicket(transport).map(({ addresses }) => addresses);
    return selectAddressesOfNodes(members.length > 0 ? members : [transport.addresses], countMax);
  }
}
