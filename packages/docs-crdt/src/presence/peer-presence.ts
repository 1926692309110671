/**
 * Exchanges the awareness states of each document with the peers that have proved that they may read it (DW1 of
 * SPEC.md).
 */
import { mustDecode } from "@aspenjs/codec/internal";
import type { IncomingRequest, PeerId } from "@aspenjs/ports";
import type { SharedDocument } from "../document/shared-document.ts";
import type { KeyId } from "../keys/key-id.ts";
import { documentNotFound, type PeerProof } from "../sync/peer-proof.ts";
import { PeerLink, PRESENCE_PROTOCOL, provenPrefixes, type PeerLinkDeps } from "./peer-link.ts";
import { decodePresenceMessage } from "./presence-message.ts";

export interface PeerPresenceDeps extends PeerLinkDeps {
  /** The documents that this node currently synchronizes, by id. */
  readonly documents: ReadonlyMap<KeyId, SharedDocument>;
}

export class PeerPresence {
  readonly #deps: PeerPresenceDeps;
  readonly #links = new Map<SharedDocument, Map<PeerId, PeerLink>>();

  constructor(deps: PeerPresenceDeps) {
    this.#deps = deps;
    deps.transport.handle(PRESENCE_PROTOCOL, { onRequest: async (request) => this.#respond(request) });
  }

  /**
   * Opens a link to the peer, or updates its proof. The proof may be unverified: the link checks it before each send.
   */
  noteProof(peerId: PeerId, document: SharedDocument, proof: PeerProof): void {
    const link = this.#links.get(document)?.get(peerId);
    if (link === undefined || link.state === "ended") this.#open(peerId, document, proof);
    else link.proof = proof;
  }

  /** Closes the links to peers whose authors are revoked. Call it whenever the document has changed. */
  endRevoked(document: SharedDocument): void {
    for (const link of this.#links.get(document)?.values() ?? []) link.endIfRevoked();
  }

  /** Checks that the peers from which states came still have their documents and valid grants. Call it regularly. */
  probe(): void {
    for (const links of this.#links.values()) for (const link of links.values()) link.probe();
  }

  removePeer(peerId: PeerId): void {
    for (const links of this.#links.values()) {
      links.get(peerId)?.end();
      links.delete(peerId);
    }
  }

  removeDocument(document: SharedDocument): void {
    for (const link of this.#links.get(document)?.values() ?? []) link.close();
    this.#links.delete(document);
  }

  #open(peerId: PeerId, document: SharedDocument, proof: PeerProof): PeerLink | undefined {
    const { transport, documents } = this.#deps;
    if (documents.get(document.id) !== document || !transport.connectedPeers.includes(peerId)) return undefined;
    const link = new PeerLink(this.#deps, peerId, document, proof);
    this.#links.set(document, (this.#links.get(document) ?? new Map<PeerId, PeerLink>()).set(peerId, link));
    return link;
  }

  #respond({ peerId, body }: IncomingRequest): Uint8Array {
    const explain = (why: string): string => `the message is malformed: ${why}`;
    const { document: id, proof, ...batch } = mustDecode(decodePresenceMessage, body, "invalid_request", explain);
    const document = this.#deps.documents.get(id);
    if (document === undefined) throw documentNotFound();
    const known = this.#links.get(document)?.get(peerId);
    const prefixes = provenPrefixes(this.#deps, peerId, document, proof);
    if (prefixes.length === 0) {
      known?.end();
      throw documentNotFound();
    }
    const link = known?.state === "open" ? known : this.#open(peerId, document, proof);
    if (link === undefined) throw documentNotFound();
    link.proof = proof;
    link.receive(batch, prefixes);
    return new Uint8Array(0);
  }
}
