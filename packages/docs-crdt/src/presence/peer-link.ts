/**
 * Exchanges the awareness states of one document with one connected peer. States travel only while the peer proves a
 * grant for their key (DW1 of SPEC.md), and messages are rate-limited in both directions (DW4).
 */
import type { PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { sharedPrefixes } from "../document/scope.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import type { KeyId } from "../keys/key-id.ts";
import { limits } from "../limits.ts";
import { provePeer, readablePrefixes, type PeerProof } from "../sync/peer-proof.ts";
import { encodePresenceMessage, type ReportBatch } from "./presence-message.ts";
import { presenceOf, type Link, type PresenceTable } from "./presence-table.ts";

/** The protocol on which `DocumentSync` carries the awareness of Yjs. The gate of its transport must let peers use it. */
export const PRESENCE_PROTOCOL = "/aspen/presence/1";

/** The error codes of a busy peer or a bad connection, which are worth a retry. Any other failure would repeat. */
const PASSING: ReadonlySet<string> = new Set(["unavailable", "timeout", "resource_exhausted"]);

export interface PeerLinkDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly mayShare: (peerId: PeerId, document: KeyId) => boolean;
}

/** Returns the key prefixes that both this replica and the peer may read now, or none if the proof is not valid. */
export function provenPrefixes(
  { transport, clock, mayShare }: PeerLinkDeps,
  peerId: PeerId,
  { id, replica }: SharedDocument,
  proof: PeerProof,
): readonly string[] {
  if (!mayShare(peerId, id)) return [];
  try {
    const readable = readablePrefixes(replica, proof, peerId, transport.localPeerId, clock.wallMs());
    return sharedPrefixes(replica.prefixes, readable);
  } catch (error) {
    if (error instanceof AspenError) return [];
    throw error;
  }
}

export class PeerLink {
  /** The latest proof of its grants that the peer has sent. */
  proof: PeerProof;
  readonly #deps: PeerLinkDeps;
  readonly #peerId: PeerId;
  readonly #document: SharedDocument;
  readonly #table: PresenceTable;
  #link: Link;
  /** The state is `unsupported` if the peer refuses this protocol. */
  #state: "open" | "ended" | "unsupported" = "open";
  #pause: AbortController | undefined;
  #ownProof: PeerProof | undefined;
  /**
   * The key prefixes that both sides shared at the last message in either direction, or `undefined` before the first.
   */
  #prefixes: readonly string[] | undefined;
  #isSending = false;
  /** Whether the next message has to be sent even if it has no states to report. */
  #mustSend = false;
  #period = { endMs: Number.NEGATIVE_INFINITY, messageCount: 0 };

  constructor(deps: PeerLinkDeps, peerId: PeerId, document: SharedDocument, proof: PeerProof) {
    this.#deps = deps;
    this.#peerId = peerId;
    this.#document = document;
    this.proof = proof;
    this.#table = presenceOf(document);
    this.#link = this.#table.link(this.#wake);
  }

  get state(): "open" | "ended" | "unsupported" {
    return this.#state;
  }

  /** @throws AspenError `resource_exhausted` */
  receive({ isFirst, reports }: ReportBatch, prefixes: readonly string[]): void {
    const nowMs = this.#deps.clock.nowMs();
    if (nowMs >= this.#period.endMs) this.#period = { endMs: nowMs + limits.presencePeriodMs, messageCount: 0 };
    this.#period.messageCount += 1;
    if (this.#period.messageCount > limits.presenceMessagesMax) {
      throw new AspenError("resource_exhausted", "this peer sends awareness too often. Try again later");
    }
    // The peer continues an exchange whose state this side has lost. This side's first message makes it start over.
    if (this.#prefixes === undefined && !isFirst) this.#sendSoon();
    this.#notePrefixes(prefixes);
    this.#table.receive(this.#link, { isFirst, reports: reports.filter(({ key }) => covers(prefixes, key)) });
  }

  endIfRevoked(): void {
    if (this.#document.replica.set.isRevoked(this.proof.author)) this.close();
  }

  /** Sends a message to check that the peer still has the document and valid grants, if any state came from it. */
  probe(): void {
    if (this.#link.brought.size > 0) this.#sendSoon();
  }

  /** Ends the exchange of states and tells the peer so. The network connection stays open. */
  close(): void {
    if (this.#state !== "open") return;
    this.end();
    // A failure is ignored, because the peer's next periodic check also finds that the link has ended.
    if (this.#prefixes !== undefined) this.#request({ isFirst: true, reports: [] }).catch(() => {});
  }

  end(state: "ended" | "unsupported" = "ended"): void {
    if (this.#state !== "open") return;
    this.#state = state;
    this.#pause?.abort();
    this.#table.unlink(this.#link);
  }

  /**
   * Records the shared prefixes. If they have changed, the exchange starts over, because both sides have to drop some
   * participants or learn of more.
   */
  #notePrefixes(prefixes: readonly string[]): void {
    const before = this.#prefixes ?? prefixes;
    this.#prefixes = prefixes;
    if (before.join("\0") === prefixes.join("\0")) return;
    const link = this.#link;
    this.#link = this.#table.link(this.#wake);
    this.#table.unlink(link);
    this.#sendSoon();
  }

  #sendSoon(): void {
    this.#mustSend = true;
    this.#wake();
  }

  readonly #wake = (): void => {
    if (this.#isSending) return;
    this.#isSending = true;
    void this.#sendAll();
  };

  /** Sends messages one at a time until nothing is due. Changes during a request are combined in the next message. */
  async #sendAll(): Promise<void> {
    const { clock } = this.#deps;
    await Promise.resolve();
    while (this.#state === "open" && (this.#mustSend || this.#link.due.size > 0)) {
      const startMs = clock.nowMs();
      const isSent = await this.#sendBatch();
      const pauseMs = isSent ? startMs + limits.presenceDelayMs - clock.nowMs() : limits.retryMsMin;
      this.#pause ??= new AbortController();
      if (this.#state === "open" && pauseMs > 0) await sleep(clock, pauseMs, this.#pause.signal);
    }
    this.#isSending = false;
  }

  /** Sends the states that are due in one message, and returns false if that has to be tried again. */
  async #sendBatch(): Promise<boolean> {
    const prefixes = provenPrefixes(this.#deps, this.#peerId, this.#document, this.proof);
    if (prefixes.length === 0) {
      this.close();
      return true;
    }
    this.#notePrefixes(prefixes);
    const link = this.#link;
    const { putBack, ...batch } = this.#table.take(link, (key) => covers(prefixes, key));
    const isNeeded = this.#mustSend || batch.isFirst || batch.reports.length > 0;
    this.#mustSend = false;
    try {
      if (isNeeded) await this.#request(batch);
      return true;
    } catch (error) {
      const fields = { peerId: this.#peerId, document: this.#document.id, error };
      this.#deps.logger.log("debug", "a peer did not take awareness", fields);
      if (AspenError.isCode(error, "not_found") || AspenError.isCode(error, "shutting_down")) this.end();
      else if (error instanceof AspenError && !PASSING.has(error.code)) this.end("unsupported");
      putBack();
      this.#mustSend = true;
      return false;
    }
  }

  async #request(batch: ReportBatch): Promise<void> {
    const { transport } = this.#deps;
    const { id, replica } = this.#document;
    if (this.#ownProof?.grants !== replica.membership.grants) {
      this.#ownProof = provePeer(replica, transport.localPeerId, this.#peerId);
    }
    const message = encodePresenceMessage({ document: id, proof: this.#ownProof, ...batch });
    await transport.request(this.#peerId, PRESENCE_PROTOCOL, message, { deadlineMs: limits.answerTimeoutMs });
  }
}

/** Whether one of the prefixes covers the entries of the Yjs document with this key, which start with `KEY/`. */
function covers(prefixes: readonly string[], key: string): boolean {
  return prefixes.some((prefix) => `${key}/`.startsWith(prefix));
}
