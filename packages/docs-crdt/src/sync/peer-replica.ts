/** Represents the replica that a connected peer has: it keeps what is known of it, and reconciles with it. */
import { mustDecode } from "@aspenjs/codec/internal";
import type { PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { expiryText } from "../document/held-back.ts";
import { sharedPrefixes } from "../document/scope.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { keyOfId } from "../entries/entry-id.ts";
import { limits } from "../limits.ts";
import type { SyncMessage } from "../reconciliation/message.ts";
import { RemoteProgress } from "../reconciliation/remote-progress.ts";
import { reconcile, type Borrow, type ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { checkAhead } from "./check-ahead.ts";
import { decodePeerMessage, encodePeerMessage } from "./peer-message.ts";
import { provePeer, readablePrefixes, type PeerProof } from "./peer-proof.ts";

/** The protocol of `DocumentSync`. The gate of its transport must let peers use it. */
export const DOCUMENTS_PROTOCOL = "/aspen/documents/1";

export interface PeerReplicaDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  /** Is called with the proof of grants in each response of the peer, before that proof is verified. */
  readonly onResponse?: (peerId: PeerId, document: SharedDocument, proof: PeerProof) => void;
}

export class PeerReplica {
  readonly peerId: PeerId;
  #document: SharedDocument;
  readonly #deps: PeerReplicaDeps;
  /** Tracks which local entries the peer is believed to have. */
  readonly other: RemoteProgress;
  /** The local position up to which the peer has said that it has the content of large values. */
  contentPosition = 0;
  #stored: { readonly position: number; readonly prefixes: readonly string[] } | undefined;
  #failedRequest: unknown;
  #proof: PeerProof | undefined;
  #equalAtMs: number | undefined;
  #heldBack: readonly string[] | undefined;

  constructor(deps: PeerReplicaDeps, peerId: PeerId, document: SharedDocument) {
    this.#deps = deps;
    this.peerId = peerId;
    this.#document = document;
    this.other = new RemoteProgress(document.replica, peerId, document.room);
  }

  get document(): SharedDocument {
    return this.#document;
  }

  /** Switches to the new `SharedDocument` after the document's file was closed and opened again. */
  continueWith(document: SharedDocument): void {
    this.#document = document;
    this.other.replica = document.replica;
  }

  /**
   * Messages that say why the two replicas still differed after the last comparison, or `undefined` if they did not.
   */
  get heldBack(): readonly string[] | undefined {
    return this.#heldBack;
  }

  /** Whether a comparison has come to its end in this connection, with or without differences. */
  get hasMet(): boolean {
    return this.#equalAtMs !== undefined || this.#heldBack !== undefined;
  }

  /**
   * The local position up to which the peer has made the entries below `prefixes` durable, as a comparison that this side
   * began has shown in this connection (DY8).
   */
  get stored(): { readonly position: number; readonly prefixes: readonly string[] } | undefined {
    return this.#stored;
  }

  /** Whether the peer has rejected the local ticket with this error. The same codes arise here for the peer's ticket. */
  isRefusal(error: unknown): error is AspenError {
    if (error !== this.#failedRequest || !(error instanceof AspenError)) return false;
    return error.code === "forbidden" || error.details["reason"] === "expired";
  }

  /** Whether the local replica has entries that the peer may lack. */
  get isBehind(): boolean {
    return this.other.equalPosition < this.document.replica.durablePosition;
  }

  /** When a comparison last ended with equal replicas, in milliseconds since 1970. */
  get equalAtMs(): number | undefined {
    return this.#equalAtMs;
  }

  /** Records the proof of grants that the peer has shown in this connection. The peer gets no entries without one. */
  noteProof(proof: PeerProof | undefined): void {
    this.#proof = proof;
  }

  noteEqual(): void {
    this.#equalAtMs = this.#deps.clock.wallMs();
    const { heldBack } = this.#document.replica.own;
    this.#heldBack = heldBack.length === 0 ? undefined : heldBack;
  }

  /** Whether the peer has proved that it may read the document. */
  get isMember(): boolean {
    return this.#proof !== undefined;
  }

  /**
   * Whether the peer may read the blob with this hash: an entry that it may read must refer to the blob, and the
   * content must have arrived for that entry. A reference alone is not enough, because the store may hold the same blob
   * for another purpose.
   */
  mayRead(hash: string): boolean {
    // The index is searched by prefix, so the start of a hash would match too.
    if (!/^[0-9a-f]{64}$/i.test(hash)) return false;
    try {
      const prefixes = this.prefixes ?? [];
      const { set } = this.document.replica;
      for (const id of prefixes.length === 0 ? [] : set.blobs.idsOf(hash)) {
        const hasArrived = !set.blobs.isMissing(set.headOf(id)?.position ?? 0);
        if (hasArrived && prefixes.some((prefix) => keyOfId(id).startsWith(prefix))) return true;
      }
    } catch (error) {
      // The peer's grants have expired or were revoked, so it may read nothing.
      if (!(error instanceof AspenError)) throw error;
    }
    return false;
  }

  /**
   * The key prefixes that both replicas may have. The proof is checked each time, since grants expire and are revoked.
   */
  get prefixes(): readonly string[] | undefined {
    if (this.#proof === undefined) return undefined;
    const { transport, clock } = this.#deps;
    const { replica } = this.document;
    const readable = readablePrefixes(replica, this.#proof, this.peerId, transport.localPeerId, clock.wallMs());
    return sharedPrefixes(replica.prefixes, readable);
  }

  async reconcile(borrow?: Borrow): Promise<ReconciliationReport> {
    for (;;) {
      const prefixes = this.prefixes ?? this.document.replica.prefixes;
      const exchange = (message: SyncMessage): Promise<SyncMessage> => this.#exchange(prefixes, message);
      const position = this.document.replica.durablePosition;
      try {
        const report = await reconcile(this.other, prefixes, exchange, { hasNewsFirst: this.isMember, borrow });
        if (report.heldBack === undefined) this.noteEqual();
        else this.#heldBack = [...report.heldBack];
        this.#stored = report.heldBack === undefined ? { position, prefixes } : undefined;
        return report;
      } catch (error) {
        // The peer may come back with another replica or another ticket.
        this.#stored = undefined;
        this.contentPosition = 0;
        if (!(error instanceof OtherPrefixes)) throw error;
      }
    }
  }

  async #exchange(prefixes: readonly string[], message: SyncMessage): Promise<SyncMessage> {
    const { transport } = this.#deps;
    const { peerId, document } = this;
    const proof = provePeer(document.replica, transport.localPeerId, peerId);
    const request = encodePeerMessage({ document: document.id, proof, prefixes, message });
    const response = decodedResponse(
      await transport
        .request(peerId, DOCUMENTS_PROTOCOL, request, { deadlineMs: limits.answerTimeoutMs })
        .catch((error: unknown) => {
          this.#failedRequest = this.#explained(error);
          throw this.#failedRequest;
        }),
    );
    const isKnown = this.#proof !== undefined;
    this.#proof = response.proof;
    this.#deps.onResponse?.(peerId, document, response.proof);
    if (this.prefixes?.join("\0") === prefixes.join("\0")) {
      await checkAhead(document.replica, response.message.entries, this.#deps.clock);
      return response.message;
    }
    if (isKnown) throw new AspenError("conflict", "the peer has changed what it may read");
    throw new OtherPrefixes();
  }

  /** Explains a peer's `not_found` error if the peer says that the ticket has expired. */
  #explained(cause: unknown): unknown {
    if (!AspenError.isCode(cause, "not_found") || cause.details["reason"] !== "expired") return cause;
    const expiry = expiryText(this.document.replica.membership.grants, Infinity);
    if (expiry === undefined) return cause;
    return new AspenError("not_found", expiry, { cause, details: { reason: "expired" } });
  }
}

/** Restarts a reconciliation when the peer's first response shows that it shares other prefixes than was assumed. */
class OtherPrefixes extends Error {}

function decodedResponse(bytes: Uint8Array): ReturnType<typeof decodePeerMessage> {
  return mustDecode(
    decodePeerMessage,
    bytes,
    "corrupt",
    (reason) => `the response of the peer is malformed: ${reason}`,
  );
}
