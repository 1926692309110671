/**
 * Keeps the documents of this node equal to those of its peers. It responds to their messages (DY2 of SPEC.md), compares
 * replicas on connecting, after changes and about every minute (DY3), and fetches missing large values (DY4).
 */
import type { PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { bindCallbacks } from "@aspenjs/runtime/internal";
import { assertDocument } from "../document/arguments.ts";
import { News } from "../document/news.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { copyGrant } from "../grants/grant.ts";
import type { KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import type { EntryGossip } from "../ports/entry-gossip.ts";
import type { ValueExchange } from "../ports/value-exchange.ts";
import { PeerPresence } from "../presence/peer-presence.ts";
import { RemoteProgress } from "../reconciliation/remote-progress.ts";
import type { ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { ContentFetches } from "./content-fetches.ts";
import { whenDelivered } from "./delivery.ts";
import { ReplicaQueue, type PeerStatus } from "./replica-queue.ts";
import { DocumentServer, type WithDocument } from "./document-server.ts";
import { GossipedChanges } from "./gossiped-changes.ts";
import { DOCUMENTS_PROTOCOL, type PeerReplica, type PeerReplicaDeps } from "./peer-replica.ts";
import type { PeerProof } from "./peer-proof.ts";
import { A_HASH, A_PEER_ID, SHARING_OPTIONS, SYNC_DEPS, WAITING_OPTIONS } from "./sync-arguments.ts";

/** The transport, clock and blob exchange that a {@link DocumentSync} runs on. */
export interface DocumentSyncDeps {
  /** The transport must not be started yet, because `DocumentSync` registers its protocols on it. */
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  /** Fetches the content of large values. It must write to the store that the documents use as `values`. */
  readonly exchange?: ValueExchange;
  /** Decides whether a peer may learn that this node has a document. Default: all peers that the transport admits. */
  readonly mayShare?: (peerId: PeerId, document: KeyId) => boolean;
  /** Decides whether this node starts comparisons with a peer, and tells it of changes. Default: as `mayShare`. */
  readonly mayAsk?: (peerId: PeerId, document: KeyId) => boolean;
  /** Is called when a peer has proved that it may read the document, with the author and grants that it has shown. */
  readonly onReader?: (peerId: PeerId, document: KeyId, reader: Pick<PeerProof, "author" | "grants">) => void;
  readonly logger?: Logger;
  /**
   * Opens a document for a peer's message, on a node that opens them on demand and limits their number itself.
   * @internal
   */
  readonly withDocument?: WithDocument;
  /**
   * Whether the caller detects differences with this peer itself. Such a peer is told of changes, but is not compared
   * with when a document is added, or periodically.
   * @internal
   */
  readonly isTracked?: (peerId: PeerId) => boolean;
}

/** Whether the changes of a document also travel by gossip. */
export interface SharingOptions {
  /** Carries small changes to many peers. Every peer in this gossip can read them, even without a ticket. */
  readonly gossip?: EntryGossip | undefined;
}

/** Keeps documents equal to the replicas of connected peers, for as long as it runs. */
export class DocumentSync {
  readonly #deps: DocumentSyncDeps;
  readonly #logger: Logger;
  readonly #mayAsk: (peerId: PeerId, document: KeyId) => boolean;
  readonly #documents = new Map<KeyId, SharedDocument>();
  readonly #queue: ReplicaQueue;
  readonly #fetches = new Map<SharedDocument, ContentFetches>();
  readonly #gossips = new Map<SharedDocument, GossipedChanges>();
  readonly #followed = new WeakSet<SharedDocument>();
  /** Documents with changes that the peers have not heard of. */
  readonly #changed = new Set<SharedDocument>();
  readonly #server: DocumentServer;
  readonly #presence: PeerPresence;
  readonly #stopListening: () => void;
  /** Announces the end of each comparison and connection. */
  readonly #meetings = new News();
  #cancelRound: CancelTimer;
  #cancelNews: CancelTimer | undefined;
  #cancelRepair: CancelTimer | undefined;
  #isClosed = false;

  constructor(given: DocumentSyncDeps) {
    SYNC_DEPS(given, "options");
    const deps = bindCallbacks(given);
    this.#deps = deps;
    const { transport, clock, logger = SILENT_LOGGER, mayShare = () => true } = deps;
    this.#mayAsk = deps.mayAsk ?? mayShare;
    this.#logger = logger;
    this.#presence = new PeerPresence({ transport, clock, logger, mayShare, documents: this.#documents });
    const replicaDeps: PeerReplicaDeps = {
      transport,
      clock,
      onResponse: (...response) => this.#presence.noteProof(...response),
    };
    this.#queue = new ReplicaQueue({
      ...deps,
      ...replicaDeps,
      logger,
      onMet: (document) => this.#fetches.get(document)?.retry(),
      onEnded: () => this.#meetings.announce(),
    });
    this.#server = new DocumentServer({
      localPeerId: transport.localPeerId,
      withDocument: deps.withDocument,
      documentFor: (peerId, id) => (mayShare(peerId, id) ? this.#documents.get(id) : undefined),
      clock,
      onProof: (peerId, document, proof) => this.#onProof(peerId, document, proof),
      remoteProgress: (peerId, document) =>
        this.#connectedReplica(peerId, document)?.other ?? new RemoteProgress(document.replica, peerId, document.room),
      onEqual: (peerId, document) => {
        this.#connectedReplica(peerId, document)?.noteEqual();
        this.#meetings.announce();
      },
      // Wait long before starting a comparison from this side, which would send a slow peer the same entries again.
      onUnfinished: (peerId, document) => this.#askAfterQuiet(peerId, document, limits.answerTimeoutMs),
    });
    transport.handle(DOCUMENTS_PROTOCOL, { onRequest: (request) => this.#server.respond(request) });
    this.#stopListening = transport.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") this.#onConnected(peerId);
      else this.#onDisconnected(peerId);
    });
    this.#cancelRound = this.#startRound();
  }

  /** How many messages of peers got an error as their response. */
  get refusedCount(): number {
    return this.#server.refusedCount;
  }

  get documents(): readonly SharedDocument[] {
    return [...this.#documents.values()];
  }

  /** From now on the document is kept equal to the replicas of connected peers. */
  add(document: SharedDocument, options: SharingOptions = {}): void {
    assertDocument(document, "sync.add(document)");
    SHARING_OPTIONS(options, "options");
    if (this.#isClosed) throw new AspenError("shutting_down", "a closed synchronization takes no documents");
    const { gossip } = options;
    const present = this.#documents.get(document.id);
    if (present === document) return;
    if (present !== undefined || (this.#documents.size >= limits.documentsMax && !this.#deps.withDocument)) {
      throw new AspenError("conflict", `a node shares one copy of a document, and ${limits.documentsMax} documents`);
    }
    this.#documents.set(document.id, document);
    const { exchange, clock } = this.#deps;
    const logger = this.#logger;
    if (gossip !== undefined) {
      this.#gossips.set(document, new GossipedChanges({ gossip, document, clock, logger }));
    }
    if (exchange !== undefined) {
      const providers = (): readonly PeerAddress[] => this.#providersOf(document);
      this.#fetches.set(document, new ContentFetches({ exchange, document, clock, logger, providers }));
    }
    if (!this.#followed.has(document)) void this.#follow(document);
    this.#requestAll([document], this.#untrackedPeers);
  }

  remove(document: SharedDocument): void {
    assertDocument(document, "sync.remove(document)");
    if (this.#documents.get(document.id) !== document) return;
    this.#documents.delete(document.id);
    this.#changed.delete(document);
    this.#queue.forget((peerReplica) => peerReplica.document === document);
    this.#presence.removeDocument(document);
    this.#fetches.get(document)?.close();
    this.#fetches.delete(document);
    this.#gossips.get(document)?.close();
    this.#gossips.delete(document);
  }

  /**
   * Compares all documents with the replicas of a peer. Call it when `mayAsk` begins to allow a connected peer more.
   */
  compareWith(peerId: PeerId): void {
    A_PEER_ID(peerId, "peerId");
    if (this.#deps.transport.connectedPeers.includes(peerId)) this.#requestAll(this.documents, [peerId]);
  }

  /** Compares a document with the replicas of the peers for which `isTracked` is true. @internal */
  compareTracked(document: SharedDocument): void {
    const { transport, isTracked } = this.#deps;
    if (this.#documents.get(document.id) !== document) return;
    this.#requestAll(
      [document],
      transport.connectedPeers.filter((peerId) => isTracked?.(peerId)),
    );
  }

  /** Synchronizes the document with a connected peer now. If they still differ, `heldBack` of the result says why. */
  async synchronize(document: SharedDocument, peerId: PeerId): Promise<ReconciliationReport> {
    assertDocument(document, "await sync.synchronize(document, peerId)");
    A_PEER_ID(peerId, "peerId");
    if (!this.#deps.transport.connectedPeers.includes(peerId)) {
      throw new AspenError("unavailable", "the peer is not connected");
    }
    return await this.#queue.run(this.#queue.replicaOf(peerId, document));
  }

  /**
   * Resolves when a connected peer has durably stored all earlier writes, with the content of large values, and this
   * replica has the entries that the peer had. It waits while no connected peer has the document.
   * @throws AspenError `conflict` if entries are held back, `forbidden` for a revoked ticket, `not_found` for an expired
   * one, or `unsupported` for large values without an `exchange`, unless another peer stores the writes; `shutting_down`
   * after `close`; `timeout` if the signal is aborted
   */
  async whenSynced(document: SharedDocument, options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    assertDocument(document, "await sync.whenSynced(document, { signal })");
    WAITING_OPTIONS(options, "options");
    const { clock, exchange } = this.#deps;
    const peersToAsk = (each: SharedDocument): readonly PeerId[] => this.#peersToAsk(each);
    const deps = { clock, exchange, queue: this.#queue, changes: this.#meetings, peersToAsk };
    await whenDelivered(deps, document, options.signal);
  }

  /** Returns the status of each connected peer that has the document, or was asked for it. */
  statusOf(document: SharedDocument): readonly PeerStatus[] {
    assertDocument(document, "sync.statusOf(document)");
    return this.#queue.statusesOf(document);
  }

  /**
   * Whether a connected peer may read the blob with this hash, because an entry that it may read refers to that blob.
   * Pass it as `mayRead` of `BlobExchange` for peers that may read nothing else.
   */
  mayRead(peerId: PeerId, hash: string): boolean {
    A_PEER_ID(peerId, "peerId");
    A_HASH(hash, "hash");
    return this.documents.some((document) => {
      const peerReplica = this.#queue.replicasOf(document).find((each) => each.peerId === peerId);
      return peerReplica?.mayRead(hash) === true;
    });
  }

  /** Stops synchronizing. The documents stay open. */
  close(): void {
    this.#isClosed = true;
    this.#cancelRound();
    this.#cancelNews?.();
    this.#cancelRepair?.();
    this.#stopListening();
    for (const document of this.documents) this.remove(document);
    this.#meetings.end();
  }

  /** Returns the peers that `mayAsk` allows, and those that have shown that they may read the document. */
  #peersToAsk(document: SharedDocument): readonly PeerId[] {
    if (this.#documents.get(document.id) !== document) return [];
    const { transport, mayShare = () => true } = this.#deps;
    const readers = this.#queue.replicasOf(document).flatMap(({ peerId, isMember }) => (isMember ? [peerId] : []));
    return transport.connectedPeers.filter(
      (peerId) => this.#mayAsk(peerId, document.id) || (readers.includes(peerId) && mayShare(peerId, document.id)),
    );
  }

  #onProof(peerId: PeerId, document: SharedDocument, proof: PeerProof): void {
    const peerReplica = this.#connectedReplica(peerId, document);
    if (peerReplica === undefined) return;
    const isNew = !peerReplica.isMember;
    peerReplica.noteProof(proof);
    this.#presence.noteProof(peerId, document, proof);
    this.#deps.onReader?.(peerId, document.id, { author: proof.author, grants: proof.grants.map(copyGrant) });
    if (isNew) this.#fetches.get(document)?.retry();
    // The last response may make the replicas equal, which only the peer would know. So check once it falls silent.
    this.#askAfterQuiet(peerId, document, limits.retryMsMin);
  }

  #askAfterQuiet(peerId: PeerId, document: SharedDocument, quietMs: number): void {
    const peerReplica = this.#connectedReplica(peerId, document);
    if (peerReplica?.hasMet === false && this.#mayAsk(peerId, document.id)) {
      this.#queue.requestAfterQuiet(peerReplica, quietMs);
    }
  }

  /**
   * Returns the state for this peer and document, or `undefined` if the peer has disconnected or the document was
   * removed. A message may be served after that, and must not leave state behind.
   */
  #connectedReplica(peerId: PeerId, document: SharedDocument): PeerReplica | undefined {
    const isConnected = this.#deps.transport.connectedPeers.includes(peerId);
    const isShared = this.#documents.get(document.id) === document;
    return isConnected && isShared ? this.#queue.replicaOf(peerId, document) : undefined;
  }

  /** Both sides learn of a new connection, so only the one with the lower peer id starts the comparison. */
  #onConnected(peerId: PeerId): void {
    if (this.#deps.transport.localPeerId < peerId) this.compareWith(peerId);
  }

  #onDisconnected(peerId: PeerId): void {
    this.#queue.forget((peerReplica) => peerReplica.peerId === peerId);
    this.#presence.removePeer(peerId);
    this.#meetings.announce();
  }

  async #follow(document: SharedDocument): Promise<void> {
    this.#followed.add(document);
    const { news } = document.replica;
    while (!news.isOver) {
      await news.next;
      if (this.#isClosed) return;
      this.#presence.endRevoked(document);
      if (this.#documents.get(document.id) === document) this.#changed.add(document);
      this.#onNews();
    }
    this.remove(document);
  }

  /** Tells peers of changed documents. The first change goes at once, and those within `newsDelayMs` go together. */
  #onNews(): void {
    if (this.#cancelNews !== undefined || this.#changed.size === 0) return;
    const { clock, transport } = this.#deps;
    this.#cancelNews = clock.setTimer(limits.newsDelayMs, () => {
      this.#cancelNews = undefined;
      this.#onNews();
    });
    for (const document of this.#changed) {
      this.#changed.delete(document);
      this.#fetches.get(document)?.start();
      const told = this.#gossips.get(document)?.publish();
      this.#requestAll(
        [document],
        transport.connectedPeers,
        (peerReplica) => peerReplica.isBehind && told?.has(peerReplica.peerId) !== true,
      );
      if (told !== undefined) this.#repairSoon();
    }
  }

  /**
   * Schedules a comparison with one random peer for each gossiped document, because gossip may lose messages. If every
   * node does this, a change that some peers have reaches the others.
   */
  #repairSoon(): void {
    const { clock, random } = this.#deps;
    this.#cancelRepair ??= clock.setTimer(limits.gossipRepairMs + random.below(limits.gossipRepairMs), () => {
      this.#cancelRepair = undefined;
      for (const document of this.#gossips.keys()) {
        const peerReplicas = this.#queue.replicasOf(document).filter(({ isBehind }) => isBehind);
        const peerReplica = peerReplicas[random.below(Math.max(1, peerReplicas.length))];
        if (peerReplica !== undefined) this.#queue.request(peerReplica);
      }
    });
  }

  #startRound(): CancelTimer {
    const { clock, random } = this.#deps;
    return clock.setTimer(limits.roundMs / 2 + random.below(limits.roundMs), () => {
      this.#cancelRound = this.#startRound();
      for (const document of this.#documents.values()) void this.#admitDue(document);
      for (const fetches of this.#fetches.values()) fetches.retry();
      this.#presence.probe();
      this.#requestAll(this.documents, this.#untrackedPeers);
    });
  }

  async #admitDue({ id, replica }: SharedDocument): Promise<void> {
    try {
      replica.admitDue();
      await replica.flush();
    } catch (error) {
      this.#logger.log("warn", "a document cannot be used", { document: id, error });
    }
  }

  get #untrackedPeers(): readonly PeerId[] {
    return this.#deps.transport.connectedPeers.filter((peerId) => this.#deps.isTracked?.(peerId) !== true);
  }

  #requestAll(
    documents: readonly SharedDocument[],
    peerIds: readonly PeerId[],
    isDue?: (peerReplica: PeerReplica) => boolean,
  ): void {
    for (const document of documents) {
      for (const peerId of peerIds) {
        if (!this.#mayAsk(peerId, document.id)) continue;
        const peerReplica = this.#queue.replicaOf(peerId, document);
        if (isDue?.(peerReplica) !== false) this.#queue.request(peerReplica);
      }
    }
  }

  /**
   * Returns the peers to ask for a large value, from a random starting point, so that no peer is always asked first.
   */
  #providersOf(document: SharedDocument): readonly PeerAddress[] {
    const peers = this.#queue.replicasOf(document).filter(({ isMember }) => isMember);
    const first = peers.length === 0 ? 0 : this.#deps.random.below(peers.length);
    const providers = [...peers.slice(first), ...peers.slice(0, first)].slice(0, limits.contentProvidersMax);
    return providers.map(({ peerId }) => ({ peerId, addresses: [] }));
  }
}
