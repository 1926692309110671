/** The copy of a connected peer: what is known of it, and how the two become equal. */
import { AspenError, type Clock, type PeerId, type Transport } from "@aspenjs/api";
import { DecodeError } from "@aspenjs/codec";
import { keyOfId } from "../entries/entry-id.ts";
import { sharedPrefixes } from "../document/scope.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { SyncMessage } from "../reconciliation/message.ts";
import { OtherCopy } from "../reconciliation/other-copy.ts";
import { reconcile, type ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { decodePeerMessage, encodePeerMessage } from "./peer-message.ts";
import { provePeer, readablePrefixes, type PeerProof } from "./peer-proof.ts";

export const DOCUMENTS_PROTOCOL = "/aspen/documents/1";

export interface PeerCopyDeps {
  readonly transport: Transport;
  readonly clock: Clock;
}

export class PeerCopy {
  readonly peerId: PeerId;
  readonly document: SharedDocument;
  readonly #deps: PeerCopyDeps;
  /** What the peer has of the own copy. */
  readonly other: OtherCopy;
  #proof: PeerProof | undefined;
  #equalAtMs: number | undefined;

  constructor(deps: PeerCopyDeps, peerId: PeerId, document: SharedDocument) {
    this.#deps = deps;
    this.peerId = peerId;
    this.document = document;
    this.other = new OtherCopy(document.replica, peerId, document.room);
  }

  /** Whether this copy has something that the peer may lack. */
  get isBehind(): boolean {
    return this.other.equalPosition < this.document.replica.durablePosition;
  }

  /** Wall time of the last comparison after which both had the same. */
  get equalAtMs(): number | undefined {
    return this.#equalAtMs;
  }

  /** What the peer has proved, in this connection. It gets no entries before that. */
  noteProof(proof: PeerProof | undefined): void {
    this.#proof = proof;
  }

  noteEqual(): void {
    this.#equalAtMs = this.#deps.clock.wallMs();
  }

  /** Whether the peer has proved that it may read the document. */
  get isMember(): boolean {
    return this.#proof !== undefined;
  }

  /**
   * Whether an entry that the peer may read has this content. Naming it is not enough: the store may hold the same blob for
   * another purpose.
   */
  mayRead(hash: string): boolean {
    try {
      const prefixes = this.prefixes ?? [];
      const { set } = this.document.replica;
      for (const id of prefixes.length === 0 ? [] : set.blobs.idsOf(hash)) {
        const hasArrived = !set.blobs.isMissing(set.headOf(id)?.position ?? 0);
        if (hasArrived && prefixes.some((prefix) => keyOfId(id).startsWith(prefix))) return true;
      }
    } catch (error) {
      // Its grants have expired or were revoked.
      if (!(error instanceof AspenError)) throw error;
    }
    return false;
  }

  /** What both copies may have. Checked each time, since grants expire and are revoked. */
  get prefixes(): readonly string[] | undefined {
    if (this.#proof === undefined) return undefined;
    const { transport, clock } = this.#deps;
    const { replica } = this.document;
    const readable = readablePrefixes(replica, this.#proof, this.peerId, transport.localPeerId, clock.wallMs());
    return sharedPrefixes(replica.prefixes, readable);
  }

  async reconcile(): Promise<ReconciliationReport> {
    const { replica } = this.document;
    for (;;) {
      replica.admitDue();
      const prefixes = this.prefixes ?? replica.prefixes;
      const exchange = (message: SyncMessage): Promise<SyncMessage> => this.#exchange(prefixes, message);
      try {
        const report = await reconcile(replica, prefixes, this.other, exchange, this.isMember);
        this.noteEqual();
        return report;
      } catch (error) {
        if (!(error instanceof OtherPrefixes)) throw error;
      }
    }
  }

  async #exchange(prefixes: readonly string[], message: SyncMessage): Promise<SyncMessage> {
    const { transport } = this.#deps;
    const { peerId, document } = this;
    const proof = provePeer(document.replica, transport.localPeerId, peerId);
    const request = encodePeerMessage({ document: document.id, proof, prefixes, message });
    const answer = decodedAnswer(
      await transport.request(peerId, DOCUMENTS_PROTOCOL, request, { deadlineMs: limits.answerTimeoutMs }),
    );
    const isKnown = this.#proof !== undefined;
    this.#proof = answer.proof;
    if (this.prefixes?.join("\0") === prefixes.join("\0")) return answer.message;
    if (isKnown) throw new AspenError("conflict", "the peer has changed what it may read");
    throw new OtherPrefixes();
  }
}

/** The peer shares other keys than was assumed. */
class OtherPrefixes extends Error {}

function decodedAnswer(bytes: Uint8Array): ReturnType<typeof decodePeerMessage> {
  try {
    return decodePeerMessage(bytes);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new AspenError("corrupt", `the answer of the peer is malformed: ${error.message}`);
  }
}
