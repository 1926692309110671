/**
 * The peers that a node shares documents with: members, and others that hold a ticket.
 *
 * Invariants
 * DP1  A node asks a member about documents after the member has announced that it knows them. Others are asked about a
 *      document after they have proved that they may read it, or when its ticket names them or the peers that they
 *      have replaced.
 */
import type { DocumentSync, Grant, SharedDocument } from "@aspenjs/docs-crdt";
import { connectToIssuer } from "@aspenjs/docs-crdt/internal";
import type { NodeRecord, PeerId, Transport } from "@aspenjs/ports";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";
import { DOCUMENTS } from "../../../core/network/features.ts";
import type { PeerClient } from "../../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../../core/network/peer-directory.ts";
import { limits } from "../../../limits.ts";
import { endOfGrants, REPLACE_TICKET } from "../catalog/document-tickets.ts";

export interface DocumentPeersDeps {
  readonly transport: Transport;
  readonly directory: PeerDirectory;
  readonly peers: Pick<PeerClient, "listFeatures">;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called when a peer shares a document, so that it may stay connected without a client ticket. */
  readonly onReader: (peerId: PeerId) => void;
  /** Returns why the cluster's own ticket for a document is no longer valid, or `undefined` while it is. */
  readonly endOf: (documentId: string) => string | undefined;
}

/** The identity and the rights that a peer has proved for a document. */
interface Reader {
  readonly author: string;
  readonly grants: readonly Grant[];
}

interface Dialling {
  failureCount: number;
  nextMs: number;
  problem: string | undefined;
  isRunning: boolean;
  /** The peer that the latest dial has reached. It may have replaced a peer of the ticket. */
  readonly peerId?: PeerId;
}

export class DocumentPeers {
  readonly #deps: DocumentPeersDeps;
  readonly #stopListening: () => void;
  /** Whether each member stores documents. A member that has not responded yet has no entry. */
  readonly #members = new Map<PeerId, boolean>();
  /** The pending requests that ask members whether they store documents. */
  readonly #questions = new Map<PeerId, Promise<boolean>>();
  /**
   * For each peer outside of the cluster, the documents that it shares, by id. The value is `undefined` if this node
   * dialled the peer, which then has shown no proof.
   */
  readonly #readers = new Map<PeerId, Map<string, Reader | undefined>>();
  readonly #dialling = new Map<string, Dialling>();

  constructor(deps: DocumentPeersDeps) {
    this.#deps = deps;
    this.#stopListening = deps.transport.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") return;
      this.#members.delete(peerId);
      this.#readers.delete(peerId);
    });
  }

  close(): void {
    this.#stopListening();
  }

  /**
   * Whether this node may send the peer requests about a document: it is a member that stores documents, or an
   * outside peer that shares this one (DP1).
   */
  mayAsk(peerId: PeerId, documentId: string): boolean {
    if (this.#members.get(peerId) === true) return true;
    return this.#readers.get(peerId)?.has(documentId) === true && this.#deps.endOf(documentId) === undefined;
  }

  /**
   * Records that a peer shares a document.
   * @returns whether the peer is outside of the cluster, and new to this document
   */
  noteReader(peerId: PeerId, documentId: string, reader?: Reader): boolean {
    const { directory, transport } = this.#deps;
    // The connection may have ended while the last response was handled.
    if (directory.isMember(peerId) || !transport.connectedPeers.includes(peerId)) return false;
    const shared = this.#readers.get(peerId) ?? new Map<string, Reader | undefined>();
    const isNew = !shared.has(documentId);
    this.#readers.set(peerId, shared.set(documentId, reader));
    this.#deps.onReader(peerId);
    return isNew;
  }

  /** The ids of the documents that connected peers outside of the cluster share. */
  get sharedIds(): readonly string[] {
    return [...this.#readers.values()].flatMap((shared) => [...shared.keys()]);
  }

  /** Connected peers outside of the cluster that share the document. */
  outsidersOf(documentId: string): readonly PeerId[] {
    return [...this.#readers].flatMap(([peerId, shared]) => (shared.has(documentId) ? [peerId] : []));
  }

  /** Returns why none of the peers in the document's ticket could be reached, if so. */
  problemOf(documentId: string): string | undefined {
    return this.#dialling.get(documentId)?.problem;
  }

  /** Call it when the cluster has a new ticket for the document: its peers are dialled at once. */
  forgetFailures(documentId: string): void {
    this.#dialling.delete(documentId);
  }

  /**
   * Whether a connected member stores documents. The member is asked once per connection.
   * @throws AspenError if it does not respond, as a node that has just started may do for a moment
   */
  async knowsDocuments(sync: DocumentSync, member: NodeRecord): Promise<boolean> {
    const { peerId } = member;
    const known = this.#members.get(peerId);
    if (known !== undefined) return known;
    const question =
      this.#questions.get(peerId) ?? this.#askMember(sync, member).finally(() => this.#questions.delete(peerId));
    this.#questions.set(peerId, question);
    return await question;
  }

  /**
   * Drops the peers whose tickets have ended, and dials the peers of documents that have no connected one. Call it
   * regularly.
   */
  review(sync: DocumentSync, documents: readonly (readonly [CatalogedDocument, SharedDocument])[]): void {
    const { clock } = this.#deps;
    this.#askMembers(sync);
    const documentIds = new Set(documents.map(([{ documentId }]) => documentId));
    for (const documentId of this.#dialling.keys()) if (!documentIds.has(documentId)) this.#dialling.delete(documentId);
    const sharing = [...this.#readers].flatMap(([peerId, shared]) =>
      Array.from(shared.keys(), (id) => ({ id, peerId, shared })),
    );
    const byDocument = Map.groupBy(sharing, ({ id }) => id);
    for (const [row, document] of documents) {
      const isEnded = this.#deps.endOf(row.documentId) !== undefined;
      this.#dropEnded(sync, [row, document], isEnded, byDocument.get(row.documentId) ?? []);
      if (isEnded || row.peers.length === 0 || this.outsidersOf(row.documentId).length > 0) continue;
      const dialling = this.#dialling.get(row.documentId) ?? {
        failureCount: 0,
        nextMs: 0,
        problem: undefined,
        isRunning: false,
      };
      this.#dialling.set(row.documentId, dialling);
      if (!dialling.isRunning && clock.nowMs() >= dialling.nextMs) void this.#connect(sync, row, document, dialling);
    }
  }

  /**
   * Stops sharing a document with peers whose ticket, or the cluster's own ticket, is no longer valid. An outside peer
   * that then shares no document is disconnected.
   */
  #dropEnded(
    sync: DocumentSync,
    [row, document]: readonly [CatalogedDocument, SharedDocument],
    isEnded: boolean,
    sharing: readonly { readonly peerId: PeerId; readonly shared: Map<string, Reader | undefined> }[],
  ): void {
    const { clock, directory, transport } = this.#deps;
    for (const { peerId, shared } of sharing) {
      const reader = shared.get(row.documentId);
      const isExpired = reader !== undefined && (endOfGrants(reader.grants) ?? Infinity) < clock.wallMs();
      const isRevoked = reader !== undefined && document.replica.set.isRevoked(reader.author);
      // Not every peer disconnects when it rejects the ticket of this cluster, so this node ends the sharing itself.
      const isRejecting =
        (this.#dialling.get(row.documentId)?.peerId === peerId || row.peers.some((peer) => peer.peerId === peerId)) &&
        sync.statusOf(document).some((status) => status.peerId === peerId && isRefusal(status.problem));
      if (!isEnded && !isExpired && !isRevoked && !isRejecting) continue;
      shared.delete(row.documentId);
      if (shared.size > 0) continue;
      this.#readers.delete(peerId);
      if (!directory.isNode(peerId)) void transport.disconnect(peerId);
    }
  }

  #askMembers(sync: DocumentSync): void {
    const { transport, directory } = this.#deps;
    const connected = transport.connectedPeers;
    if (connected.every((peerId) => this.#members.has(peerId) || !directory.isMember(peerId))) return;
    for (const member of directory.members) {
      if (this.#members.has(member.peerId) || !connected.includes(member.peerId)) continue;
      this.knowsDocuments(sync, member).catch((error: unknown) => {
        // The failure is ignored, because the next review asks the member again.
        if (!(error instanceof AspenError)) throw error;
      });
    }
  }

  async #askMember(sync: DocumentSync, member: NodeRecord): Promise<boolean> {
    const { transport, peers } = this.#deps;
    const { peerId } = member;
    const knowsDocuments = (await peers.listFeatures(member)).includes(DOCUMENTS);
    if (!transport.connectedPeers.includes(peerId)) throw new AspenError("unavailable", "the connection has ended");
    this.#members.set(peerId, knowsDocuments);
    if (knowsDocuments) sync.compareWith(peerId);
    return knowsDocuments;
  }

  /** Dials the peers in the document's ticket one after the other, until one of them shares the document. */
  async #connect(
    sync: DocumentSync,
    { documentId, peers }: CatalogedDocument,
    document: SharedDocument,
    dialling: Dialling,
  ): Promise<void> {
    const { transport, directory, clock, random, logger, onReader } = this.#deps;
    dialling.isRunning = true;
    const first = random.below(peers.length);
    for (const named of [...peers.slice(first), ...peers.slice(0, first)]) {
      let { peerId } = named;
      try {
        peerId = await connectToIssuer(transport, (use) => use(document.replica), named, limits.dialMs);
        // The peer counts as authenticated already, because the first synchronization may take longer than the timeout
        // for unauthenticated peers.
        onReader(peerId);
        await sync.synchronize(document, peerId);
        this.noteReader(peerId, documentId);
        this.#dialling.set(documentId, { failureCount: 0, nextMs: 0, problem: undefined, isRunning: false, peerId });
        return;
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        dialling.problem =
          error.code === "forbidden"
            ? `the peer refuses the ticket (${error.message}); ${REPLACE_TICKET}`
            : error.message;
        if (!this.#readers.has(peerId) && !directory.isMember(peerId)) void transport.disconnect(peerId);
      }
    }
    const pauseMs = backoffMs(limits.documentDialMsMin, dialling.failureCount, limits.documentDialMsMax);
    logger.log("debug", "no peer shares a document now", { document: documentId, reason: dialling.problem });
    dialling.failureCount += 1;
    dialling.nextMs = clock.nowMs() + pauseMs / 2 + random.below(pauseMs);
    dialling.isRunning = false;
  }
}

function isRefusal(problem: unknown): boolean {
  return AspenError.isCode(problem, "forbidden") || AspenError.isCode(problem, "not_found");
}
