/** Everything that a node does for documents: its copies, their exchange with peers, and the requests of clients. */
import {
  AspenError,
  type CancelTimer,
  type Clock,
  type Logger,
  type NodeRecord,
  type PeerId,
  type Random,
  type Transport,
} from "@aspenjs/api";
import type { BlobExchange, BlobStore } from "@aspenjs/blobs";
import { DocumentSync, type SharedDocument } from "@aspenjs/docs-crdt";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import type { PeerDirectory } from "../admission/peer-directory.ts";
import type { BackgroundFaults } from "../background-faults.ts";
import type { LargeValues } from "../blobs/large-values.ts";
import { limits } from "../limits.ts";
import type { NodeConfig } from "../node-config.ts";
import type { NodeDiscovery } from "../peers/known-peers.ts";
import type { PeerClient } from "../peers/peer-client.ts";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import { documentRoom, exchangeWithinRoom } from "../space/document-space.ts";
import type { SpaceGuard } from "../space/space-guard.ts";
import { DocumentCatalog, documentMissing } from "./document-catalog.ts";
import type { DocumentFiles, TemporaryFiles } from "./document-files.ts";
import { gatherDocuments } from "./document-gathering.ts";
import { DocumentPeers } from "./document-peers.ts";
import { DocumentRepairs } from "./document-repairs.ts";
import { DocumentTickets, type DocumentTicketsDeps } from "./document-tickets.ts";
import { DocumentValues } from "./document-values.ts";
import { MemberCopies } from "./member-copies.ts";
import { hasContent, provenExchange, type ContentQuestion } from "./proven-content.ts";
import type { TransferredDocument as OpenDocument } from "./transfers/key-comparison.ts";
import { KeyTransfers } from "./transfers/key-transfers.ts";

export interface NodeDocumentsDeps extends Pick<DocumentTicketsDeps, "revoked" | "isLeading"> {
  readonly files: DocumentFiles;
  readonly space?: SpaceGuard;
  readonly discovery?: Pick<NodeDiscovery, "documentGossip"> | undefined;
  /** Without it, values have up to 4 KiB. */
  readonly blobStore: BlobStore | undefined;
  readonly config: Pick<NodeConfig, "blobGraceMs" | "inlineValueBytesMax" | "valueBytesMax">;
  readonly largeValues: LargeValues | undefined;
  /** Fetches values into the blob store. */
  readonly exchange: BlobExchange | undefined;
  readonly state: ConsensusGateway;
  /** Not started yet. */
  readonly transport: Transport;
  readonly directory: PeerDirectory;
  readonly peers: Pick<PeerClient, "listFeatures" | "hasDocumentContent">;
  readonly polls?: Pick<Clock, "setTimer">;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly faults: BackgroundFaults;
  /** The peer shares a document, and stays connected without a client ticket. */
  readonly onReader: (peerId: PeerId) => void;
}

const CHECK = "the check of documents";

export class NodeDocuments {
  readonly catalog: DocumentCatalog;
  readonly sync: DocumentSync;
  readonly peers: DocumentPeers;
  readonly members: MemberCopies;
  readonly tickets: DocumentTickets;
  readonly transfers: KeyTransfers;
  readonly temporary: TemporaryFiles | undefined;
  readonly #deps: NodeDocumentsDeps;
  readonly #values: DocumentValues | undefined;
  readonly #repairs: DocumentRepairs;
  /** By the id of the document. */
  readonly #open = new Map<string, SharedDocument>();
  /** The keys with which each copy was opened. */
  readonly #keys = new WeakMap<SharedDocument, Uint8Array>();
  readonly #problems = new Map<string, AspenError>();
  readonly #removed = new Set<string>();
  /** Closed copies for which all blobs have been protected. */
  readonly #covered = new Set<string>();
  #reviewing: Promise<void> = Promise.resolve();
  #revoking: Promise<void> = Promise.resolve();
  #cancelTimer: CancelTimer = () => {};
  #isStopped = false;

  constructor(deps: NodeDocumentsDeps) {
    this.#deps = deps;
    const { blobStore, clock, logger, state } = deps;
    this.temporary = deps.files.temporary;
    this.catalog = new DocumentCatalog(state);
    this.#values =
      blobStore && new DocumentValues(blobStore, clock, deps.config.blobGraceMs, () => this.#open.values());
    this.tickets = new DocumentTickets(deps);
    this.peers = new DocumentPeers({ ...deps, endOf: (documentId) => this.endOf(documentId) });
    this.transfers = new KeyTransfers({ ...deps, documents: this });
    const { transport, random, space } = deps;
    const find = (documentId: string) => this.#open.get(documentId);
    const proven = deps.exchange && provenExchange({ ...deps, exchange: deps.exchange, find });
    const exchange = space && proven ? exchangeWithinRoom(space.content, proven) : proven;
    this.sync = new DocumentSync({
      transport,
      clock,
      random,
      logger,
      ...(exchange === undefined ? {} : { exchange }),
      mayAsk: (peerId, documentId) => this.peers.mayAsk(peerId, documentId),
      mayShare: (peerId, documentId) => deps.directory.isNode(peerId) || this.endOf(documentId) === undefined,
      onReader: (peerId, documentId, reader) => this.peers.noteReader(peerId, documentId, reader),
    });
    const knowsDocuments = (member: NodeRecord) => this.peers.knowsDocuments(this.sync, member);
    this.members = new MemberCopies({ ...deps, sync: this.sync, knowsDocuments });
    this.#repairs = new DocumentRepairs({ ...deps, peers: this.peers, sync: this.sync });
  }

  /** The documents that this node has open, in the order of their names. */
  get open(): readonly OpenDocument[] {
    return this.catalog.documents.flatMap((row) => {
      const document = this.#open.get(row.documentId);
      return document === undefined ? [] : [{ row, document }];
    });
  }

  get isImportDamaged(): boolean {
    return this.catalog.documents.some(
      ({ documentId, imported }) => imported?.isEnabled === true && !this.#open.has(documentId),
    );
  }

  /** Why the cluster's own ticket for a document has ended. `undefined` while it is valid. */
  endOf(documentId: string): string | undefined {
    const document = this.#open.get(documentId);
    return document && this.tickets.endOf(document);
  }

  /** For another member (KTK4). */
  hasContent(question: ContentQuestion): boolean {
    const document = this.#open.get(question.documentId);
    return document !== undefined && hasContent(document, question);
  }

  /** Ends what revoked client tickets have left behind in documents (KTK2, KTK3). @throws AspenError */
  applyRevocations(): Promise<void> {
    const next = this.#revoking.then(async () => {
      this.#deps.revoked.refresh();
      for (const { document } of this.open) if (await this.tickets.review(document)) await this.spread(document);
    });
    this.#revoking = next.catch(() => {});
    return next;
  }

  /** Resolves when the connected members have what this copy has. One that fails gets it with the next comparison. */
  async spread(document: SharedDocument): Promise<void> {
    const { directory } = this.#deps;
    const members = directory.members.filter(({ peerId }) => this.peers.mayAsk(peerId, document.id));
    await Promise.allSettled(
      members.map(async ({ peerId }) => {
        // The first call may join a comparison that began before the change.
        await this.sync.synchronize(document, peerId);
        await this.sync.synchronize(document, peerId);
      }),
    );
  }

  async start(): Promise<void> {
    await this.review();
    await this.#deps.faults.run(CHECK, () => this.applyRevocations());
    this.#plan();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelTimer();
    this.peers.close();
    this.sync.close();
    await this.#reviewing;
    await this.#repairs.stop();
    await Promise.all([...this.#open.values()].map((document) => document.close()));
    this.#open.clear();
  }

  /** @throws AspenError `not_found`, also after this node has asked the cluster; or why the copy cannot be used */
  async find(name: string): Promise<OpenDocument> {
    this.catalog.refresh();
    if (this.#find(name) === undefined) {
      await this.catalog.freshen();
      await this.review();
    }
    if (this.#isStopped) throw new AspenError("shutting_down", "the node is stopping");
    const found = this.#find(name);
    if (found !== undefined) return found;
    const row = this.catalog.find(name);
    throw (row && this.#problems.get(row.documentId)) ?? documentMissing(name);
  }

  /** A list must not leave out a document because its copy cannot be opened. @throws AspenError why not */
  async assertListable(isListed: (name: string) => boolean): Promise<void> {
    if (this.open.length < this.catalog.documents.length) await this.review();
    for (const { name, documentId } of this.catalog.documents) {
      const problem = this.#problems.get(documentId);
      if (problem !== undefined && isListed(name)) throw problem;
    }
  }

  /** Writes a copy of each document, as of one moment, to `DIRECTORY/ID.sqlite`. The directory must exist. */
  async copyTo(directory: string): Promise<void> {
    for (const { row, document } of await this.gather()) await document.copyTo(`${directory}/${row.documentId}.sqlite`);
  }

  /** For copies that are needed for a short time. The caller removes it. */
  async createTemporaryDirectory(): Promise<string> {
    await this.#deps.space?.content.admitDocumentCopies();
    return this.#deps.files.createTemporaryDirectory();
  }

  /**
   * All documents that the applied state lists, with what the members had before the call (DP2).
   * @throws AspenError why a copy cannot be used, or may lack something
   */
  async gather(): Promise<readonly OpenDocument[]> {
    await this.review();
    for (const { name, documentId } of this.catalog.documents) {
      if (this.#open.has(documentId)) continue;
      const cause = this.#problems.get(documentId);
      const message = `this node cannot use its copy of the document "${name}"${this.#deps.directory.members.length > 1 ? "; ask another node" : ""}`;
      throw new AspenError(cause?.code ?? "unavailable", `${message}: ${cause?.message ?? "it is closed"}`, { cause });
    }
    const { open } = this;
    await gatherDocuments({ ...this.#deps, peers: this.peers, sync: this.sync }, open);
    return open;
  }

  /**
   * Call it before blobs are removed. A copy that is closed, for whatever reason, may name any blob.
   * @throws AspenError if the content of some document may be unprotected
   */
  async protectContent(): Promise<void> {
    await this.review();
    if (this.#isStopped) throw new AspenError("shutting_down", "the node stops");
    this.#protectValues(true);
    const closed = this.catalog.documents.filter(({ documentId }) => !this.#open.has(documentId));
    if (closed.some(({ documentId }) => !this.#covered.has(documentId))) this.#values?.protectAll();
    for (const { documentId } of closed) this.#covered.add(documentId);
  }

  /** Makes the copies of this node those of the catalog. */
  review(): Promise<void> {
    const next = this.#reviewing.then(() => this.#review());
    this.#reviewing = next.catch(() => {});
    return next;
  }

  #find(name: string): OpenDocument | undefined {
    const row = this.catalog.find(name);
    const document = row && this.#open.get(row.documentId);
    return row && document && { row, document };
  }

  /** One copy that cannot be read must not keep the node from starting, or from serving the others. */
  #protectValues(isDue?: true): void {
    const isEveryCopyOpen = this.catalog.documents.every(({ documentId }) => this.#open.has(documentId));
    try {
      this.#values?.review(isDue, isEveryCopyOpen);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#deps.logger.log("warn", "a document cannot list its large values", { reason: error.message });
      this.#values?.protectAll();
    }
  }

  #plan(): void {
    if (this.#isStopped) return;
    this.#cancelTimer = (this.#deps.polls ?? this.#deps.clock).setTimer(limits.documentReviewMs, () => {
      void this.#reviewAll().finally(() => this.#plan());
    });
  }

  async #reviewAll(): Promise<void> {
    await this.#deps.faults.run(CHECK, async () => {
      await this.review();
      await this.applyRevocations();
      const open = this.open.map(({ row, document }) => [row, document] as const);
      if (this.#isStopped) return;
      this.peers.review(this.sync, open);
      this.#protectValues();
      this.#assertIntact();
    });
  }

  /** A copy is open between two repairs, and still damaged. @throws AspenError */
  #assertIntact(): void {
    for (const { name, documentId } of this.catalog.documents) {
      const cause = this.#repairs.failureOf(documentId);
      if (cause !== undefined) throw new AspenError(cause.code, `the document "${name}": ${cause.message}`, { cause });
      const problem = this.#problems.get(documentId);
      // Whatever keeps a copy closed is a fault of this node's storage, and belongs in its health.
      if (problem !== undefined) throw new AspenError("internal", problem.message, { cause: problem });
    }
  }

  async #review(): Promise<void> {
    if (this.#isStopped) return;
    this.catalog.refresh();
    const listed = new Map(this.catalog.documents.map((row) => [row.documentId, row]));
    for (const [documentId, document] of this.#open) {
      const row = listed.get(documentId);
      const damage = this.#repairs.isDue(documentId) ? document.replica.damage : undefined;
      const hasNewTicket = row !== undefined && Buffer.compare(row.keys, this.#keys.get(document) ?? row.keys) !== 0;
      if (row !== undefined && damage === undefined && isUsable(document) && !hasNewTicket) continue;
      if (hasNewTicket) this.peers.forgetFailures(documentId);
      this.sync.remove(document);
      this.#open.delete(documentId);
      await document.close();
      if (row !== undefined && damage !== undefined) this.#noteProblem(row, damage);
    }
    for (const documentId of this.catalog.removedIds) {
      if (this.#removed.has(documentId) || this.#repairs.isRunning(documentId)) continue;
      await this.#deps.files.remove(documentId);
      this.#problems.delete(documentId);
      this.#covered.delete(documentId);
      this.#removed.add(documentId);
    }
    const missing = this.catalog.documents.filter(
      ({ documentId }) => !this.#open.has(documentId) && !this.#repairs.isRunning(documentId),
    );
    for (const row of missing) await this.#openCopy(row);
    if (missing.some(({ documentId }) => this.#open.has(documentId))) this.#protectValues(true);
  }

  #noteProblem(row: CatalogedDocument, cause: AspenError): void {
    const { name, documentId } = row;
    const isNew = !this.#problems.has(documentId);
    if (isNew) this.#deps.logger.log("error", "a document cannot be opened", { name, reason: cause.message });
    const isDamaged = cause.code === "corrupt";
    const remedy = isDamaged ? "repairs its copy if it can, and otherwise logs what to do" : "keeps trying to open it";
    const problem = `this node cannot use its copy of the document "${name}": ${cause.message}`;
    const message = `${problem}. ${this.#deps.directory.members.length > 1 ? "Ask another node. " : ""}This node ${remedy}`;
    this.#problems.set(documentId, new AspenError(cause.code, message, { cause }));
    if (isDamaged) this.#repairs.startIfDue(row);
  }

  async #openCopy(row: CatalogedDocument): Promise<void> {
    const { documentId, keys } = row;
    const { files, clock, random, space, directory } = this.#deps;
    const room = space && documentRoom(space.content, (peerId) => directory.isMember(peerId));
    const values = this.#values === undefined ? { room } : { room, values: this.#values };
    this.#removed.delete(documentId);
    try {
      const document = await files.open(documentId, { keys, random, wallMs: () => clock.wallMs(), ...values });
      this.#open.set(documentId, document);
      this.#keys.set(document, keys);
      this.sync.add(document, { gossip: this.#deps.discovery?.documentGossip });
      this.#problems.delete(documentId);
      this.#covered.delete(documentId);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#noteProblem(row, error);
    }
  }
}

/** A copy whose disk has failed has to be opened again. */
function isUsable({ replica }: SharedDocument): boolean {
  try {
    replica.assertUsable();
    return true;
  } catch {
    return false;
  }
}
