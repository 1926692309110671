/**
 * Synchronizes a replica that may be closed between any two messages, and that other processes may change meanwhile
 * (DY6 of SPEC.md).
 */
import type { IncomingRequest, PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { SharedDocument } from "../document/shared-document.ts";
import { RemoteProgress } from "../reconciliation/remote-progress.ts";
import type { ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { DocumentServer, refusalFor } from "./document-server.ts";
import { DOCUMENTS_PROTOCOL, PeerReplica } from "./peer-replica.ts";
import { A_HASH, A_PEER_ID, ON_DEMAND_DEPS } from "./sync-arguments.ts";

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
 * It responds to peers by itself, and asks them when `synchronize` is called.
 */
export class OnDemandSync {
  readonly #deps: OnDemandSyncDeps;
  /** What is known of the replica of each connected peer. */
  readonly #peerReplicas = new Map<PeerId, PeerReplica>();
  readonly #server: DocumentServer;
  /** The document that was opened last. It is open only while a call of `#withDocument` works with it. */
  #document: SharedDocument | undefined;

  constructor(deps: OnDemandSyncDeps) {
    ON_DEMAND_DEPS(deps, "options");
    this.#deps = deps;
    const { transport, clock } = deps;
    this.#server = new DocumentServer({
      localPeerId: transport.localPeerId,
      documentFor: (_peerId, id) => (this.#document?.id === id ? this.#document : undefined),
      clock,
      onProof: (peerId, document, proof) => this.#replicaOf(peerId, document)?.noteProof(proof),
      remoteProgress: (peerId, document) =>
        this.#replicaOf(peerId, document)?.other ?? new RemoteProgress(document.replica, peerId, document.room),
      onEqual: (peerId) => this.#peerReplicas.get(peerId)?.noteEqual(),
    });
    transport.handle(DOCUMENTS_PROTOCOL, { onRequest: (request) => this.#respond(request) });
    transport.onPeerEvent(({ kind, peerId }) => {
      if (kind !== "connected") this.#peerReplicas.delete(peerId);
    });
  }

  /** The connected peers that have proved that they may read the document. */
  get readers(): readonly PeerId[] {
    return [...this.#peerReplicas.values()].filter(({ isMember }) => isMember).map(({ peerId }) => peerId);
  }

  /** Exchanges entries with a connected peer. Calls for the same peer must not overlap. */
  async synchronize(peerId: PeerId): Promise<ReconciliationReport> {
    A_PEER_ID(peerId, "peerId");
    const peerReplica = await this.#withDocument((document) => Promise.resolve(this.#replicaOf(peerId, document)));
    if (peerReplica === undefined) throw new AspenError("unavailable", "the peer is not connected");
    const borrow = <Result>(work: () => Promise<Result>): Promise<Result> =>
      this.#withDocument(async (document) => {
        if (peerReplica.document === document) return await work();
        throw new AspenError("unavailable", "the connection or the ticket has changed during the synchronization");
      });
    try {
      return await peerReplica.reconcile(borrow);
    } catch (error) {
      // Forget the peer's proof, because it may have other grants at the next attempt.
      peerReplica.noteProof(undefined);
      throw error;
    }
  }

  /**
   * Whether a connected peer may read the blob with this hash, because an entry that it may read refers to that blob.
   */
  async mayRead(peerId: PeerId, hash: string): Promise<boolean> {
    A_PEER_ID(peerId, "peerId");
    A_HASH(hash, "hash");
    if (this.#peerReplicas.get(peerId)?.isMember !== true) return false;
    return await this.#withDocument(() => Promise.resolve(this.#peerReplicas.get(peerId)?.mayRead(hash) === true));
  }

  async #respond(request: IncomingRequest): Promise<Uint8Array> {
    try {
      return await this.#withDocument(() => this.#server.respond(request));
    } catch (error) {
      throw refusalFor(error);
    }
  }

  #withDocument<Result>(work: (document: SharedDocument) => Promise<Result>): Promise<Result> {
    return this.#deps.withDocument((document) => {
      if (this.#document?.author !== document.author) this.#peerReplicas.clear();
      this.#document = document;
      for (const peerReplica of this.#peerReplicas.values()) peerReplica.continueWith(document);
      return work(document);
    });
  }

  #replicaOf(peerId: PeerId, document: SharedDocument): PeerReplica | undefined {
    if (!this.#deps.transport.connectedPeers.includes(peerId)) return undefined;
    const peerReplica = this.#peerReplicas.get(peerId) ?? new PeerReplica(this.#deps, peerId, document);
    this.#peerReplicas.set(peerId, peerReplica);
    return peerReplica;
  }
}
