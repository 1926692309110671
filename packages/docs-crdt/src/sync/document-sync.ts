/** Keeps the documents of this node equal to those of its peers. Keeps the invariants DY2 to DY4 of SPEC.md. */
import {
  AspenError,
  SILENT_LOGGER,
  type CancelTimer,
  type Clock,
  type Logger,
  type PeerAddress,
  type PeerId,
  type Random,
  type Transport,
} from "@aspenjs/api";
import { assert, bindCallbacks, unlessAborted } from "@aspenjs/runtime/internal";
import { News } from "../document/news.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import type { KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import type { EntryGossip } from "../ports/entry-gossip.ts";
import type { ValueExchange } from "../ports/value-exchange.ts";
import { PeerPresence } from "../presence/peer-presence.ts";
import { OtherCopy } from "../reconciliation/other-copy.ts";
import type { ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { ContentFetches } from "./content-fetches.ts";
import { CopyQueue, type PeerStatus } from "./copy-queue.ts";
import { DocumentServer, type WithDocument } from "./document-server.ts";
import { GossipedChanges } from "./gossiped-changes.ts";
import { DOCUMENTS_PROTOCOL, type PeerCopy, type PeerCopyDeps } from "./peer-copy.ts";
import type { PeerProof } from "./peer-proof.ts";

/** The transport, clock and blob exchange that a {@link DocumentSync} runs on. */
export interface DocumentSyncDeps {
  /** Not started yet: `DocumentSync` registers its protocols. */
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  /** Fetches the content of large values. Its store is the one that the documents have as `values`. */
  readonly exchange?: ValueExchange;
  /** Which peers learn that this node has a document. Default: all that the transport admits. */
  readonly mayShare?: (peerId: PeerId, document: KeyId) => boolean;
  /** Which peers this node asks about a document first, and tells of changes. Default: those of `mayShare`. */
  readonly mayAsk?: (peerId: PeerId, document: KeyId) => boolean;
  /** A peer has proved that it may read the document, as this author and by these grants. */
  readonly onReader?: (peerId: PeerId, document: KeyId, reader: Pick<PeerProof, "author" | "grants">) => void;
  readonly logger?: Logger;
  /** For a node that opens its documents on demand, and limits their number itself. @internal */
  readonly withDocument?: WithDocument;
  /** Peers whose differences the caller finds. They hear of changes, but not of each opening and round. @internal */
  readonly isTracked?: (peerId: PeerId) => boolean;
}

/** Whether the changes of a document also travel by gossip. */
export interface SharingOptions {
  /** Takes small changes to many peers. All peers that take part in it can read them, without a ticket too. */
  readonly gossip?: EntryGossip | undefined;
}

/** Keeps documents equal to the copies of connected peers, for as long as it runs. */
export class DocumentSync {
  readonly #deps: DocumentSyncDeps;
  readonly #logger: Logger;
  readonly #mayAsk: (peerId: PeerId, document: KeyId) => boolean;
  readonly #documents = new Map<KeyId, SharedDocument>();
  readonly #queue: CopyQueue;
  readonly #fetches = new Map<SharedDocument, ContentFetches>();
  readonly #gossips = new Map<SharedDocument, GossipedChanges>();
  readonly #followed = new WeakSet<SharedDocument>();
  /** Documents with changes that the peers have not heard of. */
  readonly #changed = new Set<SharedDocument>();
  readonly #server: DocumentServer;
  readonly #presence: PeerPresence;
  readonly #stopListening: () => void;
  readonly #meetings = new News();
  #cancelRound: CancelTimer;
  #cancelNews: CancelTimer | undefined;
  #cancelRepair: CancelTimer | undefined;
  #isClosed = false;

  constructor(given: DocumentSyncDeps) {
    const deps = bindCallbacks(given);
    this.#deps = deps;
    const { transport, clock, logger = SILENT_LOGGER, mayShare = () => true } = deps;
    this.#mayAsk = deps.mayAsk ?? mayShare;
    this.#logger = logger;
    this.#presence = new PeerPresence({ transport, clock, logger, mayShare, documents: this.#documents });
    const copyDeps: PeerCopyDeps = { transport, clock, onAnswer: (...answer) => this.#presence.noteProof(...answer) };
    this.#queue = new CopyQueue({ ...deps, ...copyDeps, logger, onMet: (document) => this.#onMet(document) });
    this.#server = new DocumentServer({
      localPeerId: transport.localPeerId,
      withDocument: deps.withDocument,
      documentFor: (peerId, id) => (mayShare(peerId, id) ? this.#documents.get(id) : undefined),
      clock,
      onProof: (peerId, document, proof) => this.#onProof(peerId, document, proof),
      otherCopy: (peerId, document) =>
        this.#connectedCopy(peerId, document)?.other ?? new OtherCopy(document.replica, peerId, document.room),
      onEqual: (peerId, document) => {
        this.#connectedCopy(peerId, document)?.noteEqual();
        this.#meetings.announce();
      },
      // A second comparison would send the same entries to a peer that is only slow.
      onUnfinished: (peerId, document) => this.#askAfterQuiet(peerId, document, limits.answerTimeoutMs),
    });
    transport.handle(DOCUMENTS_PROTOCOL, { onRequest: (request) => this.#server.answer(request) });
    this.#stopListening = transport.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") this.#onConnected(peerId);
      else this.#onDisconnected(peerId);
    });
    this.#cancelRound = this.#startRound();
  }

  /** Messages of peers that were refused. */
  get refusedCount(): number {
    return this.#server.refusedCount;
  }

  get documents(): readonly SharedDocument[] {
    return [...this.#documents.values()];
  }

  /** From now on the document is kept equal to the copies of connected peers. */
  add(document: SharedDocument, { gossip }: SharingOptions = {}): void {
    assert(!this.#isClosed, "a closed synchronization takes no documents");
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
    if (this.#documents.get(document.id) !== document) return;
    this.#documents.delete(document.id);
    this.#changed.delete(document);
    this.#queue.forget((copy) => copy.document === document);
    this.#presence.removeDocument(document);
    this.#fetches.get(document)?.close();
    this.#fetches.delete(document);
    this.#gossips.get(document)?.close();
    this.#gossips.delete(document);
  }

  /** Compares all documents with the copies of a peer, once `mayAsk` allows more than when it connected. */
  compareWith(peerId: PeerId): void {
    if (this.#deps.transport.connectedPeers.includes(peerId)) this.#requestAll(this.documents, [peerId]);
  }

  /** Compares a document with the copies of tracked peers. @internal */
  compareTracked(document: SharedDocument): void {
    const { transport, isTracked } = this.#deps;
    if (this.#documents.get(document.id) !== document) return;
    this.#requestAll(
      [document],
      transport.connectedPeers.filter((peerId) => isTracked?.(peerId)),
    );
  }

  /** Makes the document equal to the copy of a connected peer now. `heldBack` of the result says why it is not. */
  async synchronize(document: SharedDocument, peerId: PeerId): Promise<ReconciliationReport> {
    if (!this.#deps.transport.connectedPeers.includes(peerId)) {
      throw new AspenError("unavailable", "the peer is not connected");
    }
    return await this.#queue.run(this.#queue.copyOf(peerId, document));
  }

  /** Resolves when the document has been equal to the copy of a connected peer. */
  async whenSynced(document: SharedDocument, { signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    for (;;) {
      const { next } = this.#meetings;
      if (this.#isClosed) throw new AspenError("shutting_down", "the documents are not synchronized any more");
      if (this.statusOf(document).some(({ equalAtMs }) => equalAtMs !== undefined)) return;
      await unlessAborted(next, signal);
    }
  }

  /** The connected peers that have the document, or were asked for it. */
  statusOf(document: SharedDocument): readonly PeerStatus[] {
    return this.#queue.statusesOf(document);
  }

  /**
   * Whether a connected peer may read this content, because a document that it shares names it. Pass it as `mayRead` of
   * `BlobExchange` for peers that may read nothing else.
   */
  mayRead(peerId: PeerId, hash: string): boolean {
    return this.documents.some((document) => {
      const copy = this.#queue.copiesOf(document).find((each) => each.peerId === peerId);
      return copy?.mayRead(hash) === true;
    });
  }

  /** The documents stay open. */
  close(): void {
    this.#isClosed = true;
    this.#cancelRound();
    this.#cancelNews?.();
    this.#cancelRepair?.();
    this.#stopListening();
    for (const document of this.documents) this.remove(document);
    this.#meetings.end();
  }

  #onMet(document: SharedDocument): void {
    this.#fetches.get(document)?.retry();
    this.#meetings.announce();
  }

  #onProof(peerId: PeerId, document: SharedDocument, proof: PeerProof): void {
    const copy = this.#connectedCopy(peerId, document);
    if (copy === undefined) return;
    const isNew = !copy.isMember;
    copy.noteProof(proof);
    this.#presence.noteProof(peerId, document, proof);
    this.#deps.onReader?.(peerId, document.id, proof);
    if (isNew) this.#fetches.get(document)?.retry();
    // The last answer may have made the copy of the peer equal, which only the peer knows.
    this.#askAfterQuiet(peerId, document, limits.retryMsMin);
  }

  #askAfterQuiet(peerId: PeerId, document: SharedDocument, quietMs: number): void {
    const copy = this.#connectedCopy(peerId, document);
    if (copy?.hasMet === false && this.#mayAsk(peerId, document.id)) this.#queue.requestAfterQuiet(copy, quietMs);
  }

  /** A message may be answered after its peer has gone. Nothing is kept of such a peer. */
  #connectedCopy(peerId: PeerId, document: SharedDocument): PeerCopy | undefined {
    const isConnected = this.#deps.transport.connectedPeers.includes(peerId);
    const isShared = this.#documents.get(document.id) === document;
    return isConnected && isShared ? this.#queue.copyOf(peerId, document) : undefined;
  }

  /** Both sides learn of a connection, and one of them is enough. */
  #onConnected(peerId: PeerId): void {
    if (this.#deps.transport.localPeerId < peerId) this.compareWith(peerId);
  }

  #onDisconnected(peerId: PeerId): void {
    this.#queue.forget((copy) => copy.peerId === peerId);
    this.#presence.removePeer(peerId);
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

  /** The first change goes to the peers at once. Those that follow soon go together. */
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
        (copy) => copy.isBehind && told?.has(copy.peerId) !== true,
      );
      if (told !== undefined) this.#repairSoon();
    }
  }

  /** Gossip may lose messages. One comparison for each node is enough to spread what some have. */
  #repairSoon(): void {
    const { clock, random } = this.#deps;
    this.#cancelRepair ??= clock.setTimer(limits.gossipRepairMs + random.below(limits.gossipRepairMs), () => {
      this.#cancelRepair = undefined;
      for (const document of this.#gossips.keys()) {
        const copies = this.#queue.copiesOf(document).filter(({ isBehind }) => isBehind);
        const copy = copies[random.below(Math.max(1, copies.length))];
        if (copy !== undefined) this.#queue.request(copy);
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
    isDue?: (copy: PeerCopy) => boolean,
  ): void {
    for (const document of documents) {
      for (const peerId of peerIds) {
        if (!this.#mayAsk(peerId, document.id)) continue;
        const copy = this.#queue.copyOf(peerId, document);
        if (isDue?.(copy) !== false) this.#queue.request(copy);
      }
    }
  }

  /** Another order each time, so that no peer is always asked first. */
  #providersOf(document: SharedDocument): readonly PeerAddress[] {
    const peers = this.#queue.copiesOf(document).filter(({ isMember }) => isMember);
    const first = peers.length === 0 ? 0 : this.#deps.random.below(peers.length);
    const providers = [...peers.slice(first), ...peers.slice(0, first)].slice(0, limits.contentProvidersMax);
    return providers.map(({ peerId }) => ({ peerId, addresses: [] }));
  }
}
