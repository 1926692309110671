/**
 * Keeps the entries of documents on more than one member while members come and go.
 *
 * Invariant
 * DP3  A client's change is answered when another voter has it too, with its content. Documents need no quorum, so it
 *      is also answered if no other voter is connected, or after `documentHandOnMs`. A node with `voter: false` waits
 *      for two voters.
 */
import type { DocumentSync, SharedDocument } from "@aspenjs/docs-crdt";
import type { NodeRecord, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { PeerClient } from "../../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../../core/network/peer-directory.ts";
import type { NodeConfig } from "../../../foundation/node-config.ts";
import { limits } from "../../../limits.ts";
import { fetchEach } from "../../../tasks/fetch-each.ts";
import type { LargeValues } from "../../blobs/large-values.ts";
import { hasContent } from "./proven-content.ts";

export interface MemberReplicasDeps {
  readonly transport: Pick<Transport, "connectedPeers">;
  readonly directory: Pick<PeerDirectory, "membership">;
  readonly peers: Pick<PeerClient, "hasDocumentContent">;
  readonly largeValues: Pick<LargeValues, "fetch"> | undefined;
  readonly config: Pick<NodeConfig, "voter">;
  readonly clock: Clock;
  readonly sync: DocumentSync;
  readonly knowsDocuments: (member: NodeRecord) => Promise<boolean>;
}

const CONTENT_POLL_MS = 5;

export class MemberReplicas {
  readonly #deps: MemberReplicasDeps;

  constructor(deps: MemberReplicasDeps) {
    this.#deps = deps;
  }

  /**
   * Waits until another voter has the change of these keys too, with its content, but at most `documentHandOnMs` (DP3).
   * Call it after the keys were written.
   */
  async handOn(document: SharedDocument, keys: readonly string[]): Promise<void> {
    const { clock, directory, transport } = this.#deps;
    const { nodes, voters } = directory.membership;
    const others = nodes.filter(
      ({ nodeId, peerId }) => voters.includes(nodeId) && transport.connectedPeers.includes(peerId),
    );
    if (others.length === 0) return;
    const end = new AbortController();
    const handTo = async (member: NodeRecord): Promise<void> => {
      while (!end.signal.aborted) {
        try {
          await this.#synchronize(document, member);
          return await this.#awaitContent(document, keys, member, end.signal);
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          // Retry after a pause, because the member may not have opened a new document yet.
          await sleep(clock, limits.pollMs);
        }
      }
    };
    // The disk of a node with `voter: false` does not count as one of the two copies.
    let lackingCount = Math.min(this.#deps.config.voter === false ? 2 : 1, others.length);
    const enough = Promise.withResolvers<void>();
    const noteCopy = (): void => {
      lackingCount -= 1;
      if (lackingCount === 0) enough.resolve();
    };
    for (const member of others) handTo(member).then(noteCopy, enough.reject);
    await waitAtMost(clock, limits.documentHandOnMs, enough.promise).finally(() => end.abort());
  }

  /**
   * Synchronizes a document with a member. Afterwards both have the entries that either had at the call.
   * @throws AspenError
   */
  async exchange(document: SharedDocument, member: NodeRecord): Promise<void> {
    const { sync, knowsDocuments } = this.#deps;
    if (!(await knowsDocuments(member))) return;
    try {
      // Synchronize twice if needed, because the first call may join a running comparison that began before the
      // member's last write.
      if (sync.statusOf(document).some(({ peerId }) => peerId === member.peerId)) {
        await sync.synchronize(document, member.peerId);
      }
      await sync.synchronize(document, member.peerId);
    } catch (error) {
      // `not_found` means that the member has no usable replica, so there is nothing to exchange.
      if (!AspenError.isCode(error, "not_found")) throw error;
    }
  }

  /** Exchanges entries with the member, and fetches the content that it has. @throws AspenError */
  async equalize(document: SharedDocument, member: NodeRecord): Promise<void> {
    const { clock, peers, largeValues } = this.#deps;
    await this.exchange(document, member);
    const { replica } = document;
    await fetchEach(Array.from(replica.set.blobs.missingPositions()), clock, async (position) => {
      const entry = replica.set.blobs.isMissing(position) ? replica.set.readAt(position)?.entry : undefined;
      if (entry?.content.kind !== "blob" || largeValues === undefined) return;
      const { hash, byteLength } = entry.content;
      // Fetch only content that the member has for an entry under the same grant (KTK4). Other content is skipped,
      // because only its author has it, who may stay offline.
      const question = { documentId: document.id, hash, prefix: entry.grant?.prefix ?? "" };
      if (!(await peers.hasDocumentContent(member.peerId, question))) return;
      await largeValues.fetch({ hash, byteLength });
      await replica.inTurn(() => replica.setMissing(position, hash, false));
    });
  }

  async #synchronize(document: SharedDocument, member: NodeRecord): Promise<void> {
    const { sync, knowsDocuments } = this.#deps;
    const isEqual = () => sync.statusOf(document).some((status) => status.peerId === member.peerId && status.isEqual);
    if (!(await knowsDocuments(member))) return;
    // Synchronize up to twice, because the first call may join a comparison that began before the last change.
    for (let count = 0; count < 2 && !isEqual(); count += 1) await sync.synchronize(document, member.peerId);
  }

  async #awaitContent(
    document: SharedDocument,
    keys: readonly string[],
    { peerId }: NodeRecord,
    signal: AbortSignal,
  ): Promise<void> {
    const { peers, clock } = this.#deps;
    for (const key of keys) {
      const content = document.find(key)?.content;
      if (content?.kind !== "blob") continue;
      const question = { documentId: document.id, hash: content.hash, prefix: key };
      const isCurrent = (): boolean => !signal.aborted && hasContent(document, question);
      while (isCurrent() && !(await peers.hasDocumentContent(peerId, question))) await sleep(clock, CONTENT_POLL_MS);
    }
  }
}
