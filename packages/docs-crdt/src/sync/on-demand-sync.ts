/**
 * Synchronizes a replica that may be closed between any two messages, and that other processes may change meanwhile
 * (DY6 of SPEC.md).
 */
import { AspenError, type Clock, type IncomingRequest, type PeerId, type Transport } from "@aspenjs/api";
import type { SharedDocument } from "../document/shared-document.ts";
import { OtherCopy } from "../reconciliation/other-copy.ts";
import type { ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { DocumentServer, refusalFor } from "./document-server.ts";
import { DOCUMENTS_PROTOCOL, PeerCopy } from "./peer-copy.ts";

/** The transport that an {@link OnDemandSync} runs on, and how it opens its document. */
export interface OnDemandSyncDeps {
  /** The transport must not be started yet, because `OnDemandSync` registers its protocol on it. */
  readonly transport: Transport;
  readonly clock: Clock;
  /** Opens the document, and keeps it open while `work` runs. The work never waits for a peer. Calls may overlap. */
  readonly withDocument: <Result>(work: (document: SharedDocument) => Promise<Result>) => Promise<Result>;
}

/**
 * Synchronizes a document whose file other processes use too. It has the document open only while it handles a message.
 * It answers peers by itself, and asks them when `synchronize` is called.
 */
export class OnDemandSync {
  readonly #deps: OnDemandSyncDeps;
  /** What is known of the replica of each connected peer. */
  readonly #copies = new Map<PeerId, PeerCopy>();
  readonly #server: DocumentServer;
  /** The document that was opened last. It is open only while a call of `#withDocument` works with it. */
  #document: SharedDocument | undefined;

  constructor(deps: OnDemandSyncDeps) {
    this.#deps = deps;
    const { transport, clock } = deps;
    this.#server = new DocumentServer({
      localPeerId: transport.localPeerId,
      documentFor: (_peerId, id) => (this.#document?.id === id ? this.#document : undefined),
      clock,
      onProof: (peerId, document, proof) => this.#copyOf(peerId, document)?.noteProof(proof),
      otherCopy: (peerId, document) =>
        this.#copyOf(peerId, document)?.other ?? new OtherCopy(document.replica, peerId, document.room),
      onEqual: (peerId) => this.#copies.get(peerId)?.noteEqual(),
    });
    transport.handle(DOCUMENTS_PROTOCOL, { onRequest: (request) => this.#answer(request) });
    transport.onPeerEvent(({ kind, peerId }) => {
      if (kind !== "connected") this.#copies.delete(peerId);
    });
  }

  /** The connected peers that have proved that they may read the document. */
  get readers(): readonly PeerId[] {
    return [...this.#copies.values()].filter(({ isMember }) => isMember).map(({ peerId }) => peerId);
  }

  /** Exchanges entries with a connected peer. Calls for the same peer must not overlap. */
  async synchronize(peerId: PeerId): Promise<ReconciliationReport> {
    const copy = await this.#withDocument((document) => Promise.resolve(this.#copyOf(peerId, document)));
    if (copy === undefined) throw new AspenError("unavailable", "the peer is not connected");
    const borrow = <Result>(work: () => Promise<Result>): Promise<Result> =>
      this.#withDocument(async (document) => {
        if (copy.document === document) return await work();
        throw new AspenError("unavailable", "the connection or the ticket has changed during the synchronization");
      });
    try {
      return await copy.reconcile(borrow);
    } catch (error) {
      // Forget the peer's proof, because it may have other grants at the next attempt.
      copy.noteProof(undefined);
      throw error;
    }
  }

  /**
   * Whether a connected peer may read the blob with this hash, because an entry that it may read refers to that blob.
   */
  async mayRead(peerId: PeerId, hash: string): Promise<boolean> {
    if (this.#copies.get(peerId)?.isMember !== true) return false;
    return await this.#withDocument(() => Promise.resolve(this.#copies.get(peerId)?.mayRead(hash) === true));
  }

  async #answer(request: IncomingRequest): Promise<Uint8Array> {
    try {
      return await this.#withDocument(() => this.#server.answer(request));
    } catch (error) {
      throw refusalFor(error);
    }
  }

  #withDocument<Result>(work: (document: SharedDocument) => Promise<Result>): Promise<Result> {
    return this.#deps.withDocument((document) => {
      if (this.#document?.author !== document.author) this.#copies.clear();
      this.#document = document;
      for (const copy of this.#copies.values()) copy.continueWith(document);
      return work(document);
    });
  }

  #copyOf(peerId: PeerId, document: SharedDocument): PeerCopy | undefined {
    if (!this.#deps.transport.connectedPeers.includes(peerId)) return undefined;
    const copy = this.#copies.get(peerId) ?? new PeerCopy(this.#deps, peerId, document);
    this.#copies.set(peerId, copy);
    return copy;
  }
}
