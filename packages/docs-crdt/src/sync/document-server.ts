/**
 * Responds to the reconciliation messages of peers. It keeps no session between two messages, and limits how many it
 * serves at a time (DY2 of SPEC.md).
 */
import { mustDecode } from "@aspenjs/codec/internal";
import type { IncomingRequest, PeerId } from "@aspenjs/ports";
import { AspenError, type Clock, type ErrorCode } from "@aspenjs/runtime";
import { sharedPrefixes } from "../document/scope.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import type { KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import type { RemoteProgress } from "../reconciliation/remote-progress.ts";
import { Reconciler } from "../reconciliation/reconciler.ts";
import { checkAhead } from "./check-ahead.ts";
import { issuerResponse } from "./connect-to-issuer.ts";
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from "./peer-message.ts";
import { documentNotFound, provePeer, readablePrefixes, type PeerProof } from "./peer-proof.ts";

const REFUSALS: ReadonlySet<ErrorCode> = new Set(["invalid_request", "not_found", "forbidden", "resource_exhausted"]);
const NOTHING = { entries: [], parts: [] };

/** Opens the document that a peer's message is about, and keeps it open while `answer` runs. */
export type WithDocument = (
  peerId: PeerId,
  request: Pick<PeerMessage, "document" | "proof">,
  answer: () => Promise<Uint8Array>,
) => Promise<Uint8Array>;

export interface ServerDeps {
  readonly withDocument?: WithDocument | undefined;
  readonly localPeerId: PeerId;
  /** Returns the document with this id, unless the node does not have it or the peer may not know of it. */
  readonly documentFor: (peerId: PeerId, id: KeyId) => SharedDocument | undefined;
  readonly clock: Pick<Clock, "wallMs" | "defer">;
  /** Is called when a peer has proved that it may read the document. */
  readonly onProof: (peerId: PeerId, document: SharedDocument, proof: PeerProof) => void;
  /** Returns the record of which local entries the peer is believed to have. */
  readonly remoteProgress: (peerId: PeerId, document: SharedDocument) => RemoteProgress;
  /** Is called when a message shows that the peer has exactly the same entries as this replica. */
  readonly onEqual: (peerId: PeerId, document: SharedDocument) => void;
  /**
   * Is called when a response carries entries and cannot show that the replicas are equal. The peer will send another
   * message after it has stored them.
   */
  readonly onUnfinished?: (peerId: PeerId, document: SharedDocument) => void;
}

export class DocumentServer {
  readonly #deps: ServerDeps;
  /** The pairs of document and peer with a message being served. Each pair may have only one at a time. */
  readonly #responding = new Set<string>();
  refusedCount = 0;

  constructor(deps: ServerDeps) {
    this.#deps = deps;
  }

  async respond({ peerId, body }: IncomingRequest): Promise<Uint8Array> {
    try {
      const request = mustDecode(
        decodePeerMessage,
        body,
        "invalid_request",
        (why) => `the message is malformed: ${why}`,
      );
      const name = `${request.document} ${peerId}`;
      if (this.#responding.has(name) || this.#responding.size >= limits.servedMessagesMax) {
        throw new AspenError("resource_exhausted", "this peer is at its limit of concurrent messages. Try again later");
      }
      this.#responding.add(name);
      try {
        const answer = () => this.#respond(peerId, request);
        return await (this.#deps.withDocument?.(peerId, request, answer) ?? answer());
      } finally {
        this.#responding.delete(name);
      }
    } catch (error) {
      this.refusedCount += 1;
      throw refusalFor(error);
    }
  }

  async #respond(peerId: PeerId, request: PeerMessage): Promise<Uint8Array> {
    const { localPeerId, documentFor, clock, onProof, remoteProgress, onEqual, onUnfinished } = this.#deps;
    const document = documentFor(peerId, request.document);
    if (document === undefined) throw documentNotFound();
    const { replica } = document;
    const readable = readablePrefixes(replica, request.proof, peerId, localPeerId, clock.wallMs());
    const issuer = issuerResponse(replica, request, localPeerId, peerId);
    if (issuer !== undefined) return issuer;
    const prefixes = sharedPrefixes(replica.prefixes, readable);
    if (prefixes.length === 0) throw documentNotFound();
    onProof(peerId, document, request.proof);
    const envelope = { document: document.id, proof: provePeer(replica, localPeerId, peerId), prefixes };
    const isAgreed = prefixes.join("\0") === request.prefixes.join("\0");
    if (!isAgreed) return encodePeerMessage({ ...envelope, message: NOTHING });
    const reconciler = new Reconciler(replica, prefixes, remoteProgress(peerId, document));
    await checkAhead(replica, request.message.entries, clock);
    const { reply, isEqual } = await replica.commit(() => reconciler.respond(request.message));
    if (isEqual) onEqual(peerId, document);
    if (reply.entries.length > 0 && !reconciler.isOpening(reply.parts)) onUnfinished?.(peerId, document);
    return encodePeerMessage({ ...envelope, message: reply });
  }
}

/** Converts an error for a peer. Local failures become a generic error, because they may name files of this machine. */
export function refusalFor(error: unknown): unknown {
  if (!(error instanceof AspenError) || REFUSALS.has(error.code)) return error;
  return new AspenError("unavailable", "the peer cannot use its copy of the document", { cause: error });
}
