/** Everything that a node does for documents: its replicas, their exchange with peers, and the requests of clients. */
import type { BlobExchange, BlobStore } from "@aspenjs/blobs";
import { DocumentSync, type SharedDocument } from "@aspenjs/docs-crdt";
import { documentNotFound, readablePrefixes, type PeerProof } from "@aspenjs/docs-crdt/internal";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import type { NodeRecord, PeerId, Transport } from "@aspenjs/ports";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { SerialQueue, waitAtMost } from "@aspenjs/runtime/internal";
import type { PeerClient } from "../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { PollScheduler } from "../../core/replication/poll-scheduler.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import type { StorageWatch } from "../../core/space/storage-watch.ts";
import type { DocumentFiles, TemporaryFiles } from "../../foundation/document-files.ts";
import type { NodeConfig } from "../../foundation/node-config.ts";
import type { NodeDiscovery } from "../../foundation/node-discovery.ts";
import { limits } from "../../limits.ts";
import type { MemberDocuments } from "../../membership/changes/content-ports.ts";
import type { BackgroundFaults } from "../../tasks/background-faults.ts";
import { RepeatingTask } from "../../tasks/repeating-task.ts";
import { settled } from "../../tasks/service.ts";
import type { LargeValues } from "../blobs/large-values.ts";
import { DocumentCatalog, documentMissing } from "./catalog/document-catalog.ts";
import { DocumentTickets } from "./catalog/document-tickets.ts";
import { ClientWrites } from "./client-writes.ts";
import { gatherDocuments } from "./document-gathering.ts";
import { DocumentRevocations, type DocumentRevocationsDeps } from "./document-revocations.ts";
import { documentRoom, exchangeWithinRoom } from "./document-space.ts";
import { mayHaveForeignChanges } from "./replicas/foreign-changes.ts";
import { DocumentRepairs } from "./replicas/document-repairs.ts";
import { MemberDifferences } from "./replicas/member-differences.ts";
import { OpenReplicas } from "./replicas/open-replicas.ts";
import type { DocumentBytes } from "./replicas/replica-index.ts";
import { ReplicaKeeper } from "./replicas/replica-keeper.ts";
import { DocumentPeers } from "./sync/document-peers.ts";
import { DocumentValues } from "./sync/document-values.ts";
import { MemberReplicas } from "./sync/member-replicas.ts";
import { hasContent, provenExchange, type ContentQuestion } from "./sync/proven-content.ts";
import type { TransferredDocument as OpenDocument } from "./transfers/key-comparison.ts";
import { KeyTransfers } from "./transfers/key-transfers.ts";

export interface NodeDocumentsDeps extends Pick<DocumentRevocationsDeps, "revoked" | "isLeading"> {
  readonly files: DocumentFiles;
  readonly space?: SpaceGuard;
  readonly storageWatch?: StorageWatch;
  readonly discovery?: Pick<NodeDiscovery, "documentGossip"> | undefined;
  /** `undefined` on a node without a blob store. The values of documents are then limited to 4 KiB. */
  readonly blobStore: BlobStore | undefined;
  readonly config: Pick<NodeConfig, "inlineValueBytesMax" | "valueBytesMax" | "voter">;
  readonly largeValues: LargeValues | undefined;
  /** Fetches large values from peers into the blob store. */
  readonly exchange: BlobExchange | undefined;
  readonly state: ConsensusGateway;
  readonly clientState: ConsensusGateway;
  readonly identity: { readonly clusterId: string };
  /** The transport, which must not have been started yet. */
  readonly transport: Transport;
  readonly directory: PeerDirectory;
  readonly peers: Pick<PeerClient, "listFeatures" | "hasDocumentContent" | "request">;
  readonly pollScheduler?: PollScheduler;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly faults: BackgroundFaults;
  /** Called when a peer shares a document, so that it may stay connected without a client ticket. */
  readonly onReader: (peerId: PeerId) => void;
}

const CHECK = "the check of documents";
const REVOCATION = "the revocation of document tickets";
/** The error codes which mean that a replica is of no use to other members. */
const UNUSABLE: ReadonlySet<string> = new Set(["corrupt", "internal", "unsupported", "conflict", "forbidden"]);

export class NodeDocuments implements MemberDocuments {
  readonly catalog: DocumentCatalog;
  readonly replicas: OpenReplicas;
  readonly keeper: ReplicaKeeper;
  readonly differences: MemberDifferences;
  readonly sync: DocumentSync;
  readonly peers: DocumentPeers;
  readonly members: MemberReplicas;
  readonly tickets: DocumentTickets;
  readonly transfers: KeyTransfers;
  readonly writes = new ClientWrites();
  readonly temporary: TemporaryFiles | undefined;
  readonly #deps: NodeDocumentsDeps;
  readonly #values: DocumentValues | undefined;
  readonly #repairs: DocumentRepairs;
  readonly #revocations: DocumentRevocations;
  /** The names of the background tasks that are running. */
  readonly #running = new Set<string>();
  /**
   * The ids of unread replicas on whose behalf all blobs have been protected already, because their references are
   * unknown.
   */
  readonly #covered = new Set<string>();
  readonly #reviews = new SerialQueue();
  readonly #rounds = new RepeatingTask();
  #bytes: DocumentBytes | undefined;

  constructor(deps: NodeDocumentsDeps) {
    this.#deps = deps;
    const { blobStore, clock, state, random, space, directory } = deps;
    this.temporary = deps.files.temporary;
    const catalog = (this.catalog = new DocumentCatalog(state));
    const values = (this.#values = blobStore && new DocumentValues(blobStore));
    const tickets = (this.tickets = new DocumentTickets(deps));
    const peers = (this.peers = new DocumentPeers({ ...deps, endOf: (documentId) => this.endOf(documentId) }));
    this.transfers = new KeyTransfers({ ...deps, documents: this });
    const sync = (this.sync = this.#createSync());
    const knowsDocuments = (member: NodeRecord) => peers.knowsDocuments(sync, member);
    const members = (this.members = new MemberReplicas({ ...deps, sync, knowsDocuments }));
    const repairs = (this.#repairs = new DocumentRepairs({ ...deps, peers, sync }));
    const room = space && documentRoom(space.content, (peerId) => directory.isMember(peerId), deps.storageWatch);
    const replicas = (this.replicas = new OpenReplicas({
      ...deps,
      repairs,
      isIndexStale: mayHaveForeignChanges(state),
      options: { random, wallMs: () => clock.wallMs(), room, ...(values && { values }) },
      neededIds: () => new Set([...catalog.linked.map(({ documentId }) => documentId), ...peers.sharedIds]),
      onOpened: (document, isAsIndexed) => {
        this.#covered.delete(document.id);
        sync.add(document, { gossip: deps.discovery?.documentGossip });
        if (!isAsIndexed) sync.compareTracked(document);
      },
      onClosing: (document, isChanged) => {
        sync.remove(document);
        if (isChanged) this.differences.compareSoon();
      },
    }));
    const keeper = (this.keeper = new ReplicaKeeper({ ...deps, catalog, replicas, repairs, peers }));
    this.differences = new MemberDifferences({ ...deps, catalog, replicas, keeper, members });
    const isLeading = () => !this.#rounds.isStopped && deps.isLeading();
    this.#revocations = new DocumentRevocations({
      ...deps,
      isLeading,
      catalog,
      replicas,
      tickets,
      spread: (document) => this.spread(document),
    });
  }

  /** The exported, imported or joined documents that this node has open, in the order of their names. */
  get open(): readonly OpenDocument[] {
    return this.catalog.linked.flatMap((row) => {
      const document = this.replicas.get(row.documentId);
      return document === undefined ? [] : [{ row, document }];
    });
  }

  get isImportDamaged(): boolean {
    return this.catalog.linked.some(
      ({ documentId, imported }) => imported?.isEnabled === true && this.replicas.get(documentId) === undefined,
    );
  }

  /** Why the cluster's own ticket for a document has ended. `undefined` while it is valid. */
  endOf(documentId: string): string | undefined {
    const document = this.replicas.get(documentId);
    return document && this.tickets.endOf(document);
  }

  /**
   * Tells another member whether this node has received a blob for an entry of this document under the given prefix.
   * The member needs that proof before it may use the blob (KTK4).
   */
  async hasContent(question: ContentQuestion): Promise<boolean> {
    const row = this.catalog.findById(question.documentId);
    if (row === undefined || this.#isUnusable(row)) return false;
    return this.replicas.use(row, (document) => hasContent(document, question));
  }

  /**
   * Applies revoked client tickets to documents: revokes the document tickets issued with them (KTK2), and stops
   * sharing the documents joined with them (KTK3).
   * @throws AspenError
   */
  async applyRevocations(): Promise<void> {
    this.#reviewTickets();
    await waitAtMost(this.#deps.clock, limits.documentWorkMs, this.#revocations.apply());
  }

  get isEmpty(): boolean {
    return this.catalog.page("", "", 1).length === 0;
  }

  async equalizeWith(member: NodeRecord, signal: AbortSignal): Promise<void> {
    const equalize = (document: SharedDocument) => this.members.equalize(document, member);
    const [failure] = (await this.differences.compare(member, equalize, signal)).failures.values();
    if (failure !== undefined) throw failure;
  }

  /**
   * Resolves when the connected members have all that this replica has. A member that fails gets it with the next
   * comparison.
   * @returns whether all members have it
   */
  async spread(document: SharedDocument): Promise<boolean> {
    const { directory } = this.#deps;
    const members = directory.members.filter(({ peerId }) => this.peers.mayAsk(peerId, document.id));
    const outcomes = await Promise.allSettled(
      members.map(async ({ peerId }) => {
        // Synchronize twice, because the first call may join a comparison that began before the change.
        await this.sync.synchronize(document, peerId);
        await this.sync.synchronize(document, peerId);
      }),
    );
    return outcomes.filter(({ status }) => status === "fulfilled").length === directory.members.length - 1;
  }

  async start(): Promise<void> {
    this.catalog.refresh();
    await this.#deps.faults.run(CHECK, async () => {
      await this.review();
      this.#reviewTickets();
      if (this.catalog.isUsed) await this.keeper.checkFiles();
    });
    const check = () => this.#deps.faults.run(CHECK, () => this.#reviewAll());
    this.#rounds.start(this.#deps.pollScheduler ?? this.#deps.clock, limits.documentReviewMs, check);
  }

  async stop(): Promise<void> {
    void this.#rounds.stop();
    this.peers.close();
    this.differences.close();
    this.sync.close();
    await settled([this.replicas.stop(), this.#repairs.stop(), this.#reviews.settled]);
  }

  /**
   * Finds a document by name.
   * @throws AspenError `not_found` if it is missing even after a linearizable read of the catalog
   */
  async find(name: string): Promise<CatalogedDocument> {
    const row = this.catalog.find(name) ?? (await this.catalog.freshen().then(() => this.catalog.find(name)));
    if (row === undefined) throw documentMissing(name);
    return row;
  }

  /**
   * Opens a document for a client. If this node is still catching up with the members, this document is synchronized at
   * once instead of waiting in the queue.
   * @throws AspenError
   */
  use<Result>(row: CatalogedDocument, work: (document: SharedDocument) => Result | Promise<Result>): Promise<Result> {
    const mayLag = this.replicas.get(row.documentId) === undefined && this.differences.isCatchingUp;
    return this.replicas.use(row, (document) => {
      if (mayLag) this.sync.compareTracked(document);
      return work(document);
    });
  }

  /** Checks that all replicas can be opened. @throws AspenError why one cannot */
  async assertReadable(): Promise<void> {
    await this.keeper.readAll();
    const [problem] = this.#repairs.problems.values();
    if (problem !== undefined) throw problem;
  }

  /**
   * Returns the disk space of all replicas. While the index fails, it returns the last known figure, so that the node
   * keeps its reserve.
   */
  async measure(): Promise<DocumentBytes | undefined> {
    await this.#deps.faults.run("the measurement of documents", async () => {
      this.catalog.refresh();
      if (this.catalog.isUsed) this.#bytes = (await this.replicas.currentIndex()).total;
    });
    return this.#bytes;
  }

  /** Writes a copy of each document, as of one moment, to `DIRECTORY/ID.sqlite`. The directory must exist. */
  async copyTo(directory: string): Promise<void> {
    using _hold = this.keeper.hold();
    await this.gather();
    for (const row of this.catalog.page()) {
      await this.replicas.use(row, (document) => document.copyTo(`${directory}/${row.documentId}.sqlite`), {
        isBrief: true,
      });
    }
  }

  /**
   * Creates a directory for temporary copies of the documents, if the disk has room for them. The caller removes it.
   * @param byteLength the size of the copies; by default that of all documents
   */
  async createTemporaryDirectory(byteLength?: number): Promise<string> {
    await this.#deps.space?.content.admitDocumentCopies(byteLength);
    return this.#deps.files.createTemporaryDirectory();
  }

  /**
   * Fetches all changes of documents that the reachable members had before the call (DP2).
   * @param isSkippingDamage whether to go on without the replicas that this node or a member cannot read
   * @throws AspenError why a replica cannot be used, or may lack something
   */
  async gather({ isSkippingDamage = false } = {}): Promise<void> {
    await this.review();
    if (!this.catalog.isUsed) return;
    await (isSkippingDamage ? this.keeper.readAll() : this.assertReadable());
    const isSkipped = (name: string, cause: AspenError): boolean => isSkippingDamage && this.isDamage(name, cause);
    await gatherDocuments({ ...this.#deps, differences: this.differences, members: this.members, isSkipped });
  }

  /** Whether work on this document has failed because a replica cannot be read, so that another attempt would too. */
  isDamage(name: string, cause: AspenError): boolean {
    const row = this.catalog.find(name);
    return cause.code === "corrupt" || (row !== undefined && this.#isUnusable(row));
  }

  /**
   * Protects the blobs of all documents. Call it before garbage collection. If a replica could not be read, all blobs
   * are protected, because it may reference any.
   * @throws AspenError if the content of some document may be unprotected
   */
  async protectContent(): Promise<void> {
    const { replicas, catalog } = this;
    await this.review();
    if (this.#rounds.isStopped) throw new AspenError("shutting_down", "the node stops");
    if (!catalog.isUsed || this.#values === undefined) return;
    await this.keeper.readAll();
    const index = await replicas.currentIndex();
    const unread = [...replicas.unread].filter((documentId) => catalog.findById(documentId) !== undefined);
    function* references() {
      for (const [documentId, hashes] of index.rows("blobs")) {
        if (replicas.get(documentId) === undefined) yield* hashes.map((hash) => ({ hash, format: "raw" as const }));
      }
    }
    try {
      this.#values.renew([...replicas.all.map(({ document }) => document), { references }], unread.length === 0);
      if (unread.some((documentId) => !this.#covered.has(documentId))) this.#values.protectAll();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#deps.logger.log("warn", "a document cannot list its large values", { reason: error.message });
      this.#values.protectAll();
    }
    this.#covered.clear();
    for (const documentId of unread) this.#covered.add(documentId);
  }

  /** Opens and deletes replicas so that they match the catalog. */
  review(): Promise<void> {
    return this.#reviews.run(async () => {
      if (this.#rounds.isStopped) return;
      this.catalog.refresh();
      if (!this.catalog.isUsed) return;
      // A node with documents is never steady, because they change without log entries.
      this.#deps.pollScheduler?.noteChange();
      await this.keeper.review();
    });
  }

  #createSync(): DocumentSync {
    const deps = this.#deps;
    const { transport, clock, random, logger, space, directory } = deps;
    const find = (documentId: string) => this.replicas.get(documentId);
    const proven = deps.exchange && provenExchange({ ...deps, exchange: deps.exchange, find });
    const exchange = space && proven ? exchangeWithinRoom(space.content, proven) : proven;
    return new DocumentSync({
      transport,
      clock,
      random,
      logger,
      ...(exchange === undefined ? {} : { exchange }),
      mayAsk: (peerId, documentId) => this.peers.mayAsk(peerId, documentId),
      mayShare: (peerId, documentId) => directory.isNode(peerId) || this.endOf(documentId) === undefined,
      isTracked: (peerId) => directory.isMember(peerId),
      withDocument: (peerId, { document, proof }, respond) => this.#respond(peerId, document, proof, respond),
      onReader: (peerId, documentId, reader) => {
        const document = find(documentId);
        // Compare with the members when a new outside reader appears, because members pass on its presence (awareness)
        // only after they have compared their replicas.
        if (this.peers.noteReader(peerId, documentId, reader) && document) this.sync.compareTracked(document);
      },
    });
  }

  async #respond(
    peerId: PeerId,
    documentId: string,
    proof: PeerProof,
    respond: () => Promise<Uint8Array>,
  ): Promise<Uint8Array> {
    const { catalog, replicas } = this;
    const { directory, transport, clock } = this.#deps;
    let row = catalog.findById(documentId);
    if (row === undefined && !catalog.isRemoved(documentId)) {
      // Refresh the catalog first, because the document may be newer than this node's state, and peers do not ask again
      // after `not_found`.
      await catalog.freshen();
      row = catalog.findById(documentId);
    }
    const isNode = directory.isNode(peerId);
    if (row === undefined || (isNode && this.#isUnusable(row))) throw documentNotFound();
    const isEnding = !isNode && this.tickets.isEnding(documentId, proof);
    if (isEnding || (!isNode && replicas.get(documentId) === undefined)) {
      // Check the peer's proof in memory first (the call throws), so that only a valid ticket makes this node open a
      // file.
      readablePrefixes(
        createMemoryDocument({ keys: row.keys }).replica,
        proof,
        peerId,
        transport.localPeerId,
        clock.wallMs(),
      );
    }
    if (isEnding) throw new AspenError("forbidden", "the document has revoked this author");
    return replicas.use(row, respond);
  }

  #isUnusable({ documentId }: CatalogedDocument): boolean {
    return UNUSABLE.has(this.#repairs.problems.get(documentId)?.code ?? "");
  }

  #reviewTickets(): void {
    this.#deps.revoked.refresh();
    for (const { document } of this.open) this.tickets.review(document);
  }

  async #reviewAll(): Promise<void> {
    await this.review();
    if (this.#rounds.isStopped) return;
    this.#reviewTickets();
    this.peers.review(
      this.sync,
      this.replicas.all.map(({ row, document }) => [row, document] as const),
    );
    if (!this.catalog.isUsed) return;
    this.differences.review();
    this.#begin(REVOCATION, () => this.#revocations.apply());
    this.#begin("the index of documents", () => this.keeper.checkFiles().then(() => this.keeper.readAll()));
    this.#begin("the closing of idle documents", () => this.replicas.closeIdle());
    this.#repairs.assertIntact();
  }

  /**
   * Starts a task in the background unless it is running already, so that work on many documents does not hold up the
   * periodic review.
   */
  #begin(task: string, work: () => Promise<void>): void {
    if (this.#running.has(task)) return;
    this.#running.add(task);
    void this.#deps.faults.run(task, work).finally(() => this.#running.delete(task));
  }
}
