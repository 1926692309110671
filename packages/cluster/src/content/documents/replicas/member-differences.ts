/**
 * Finds the documents in which this node differs from a member, by the digests of their indexes.
 *
 * Invariant
 * DP6  Two connected members compare their digests when they connect, soon after a changed replica is closed, and once
 *      a minute.
 */
import type { SharedDocument } from "@aspenjs/docs-crdt";
import type { NodeRecord, PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { abandonedError, backoffMs } from "@aspenjs/runtime/internal";
import type { PeerClient } from "../../../core/network/peer-client.ts";
import type { PeerDirectory } from "../../../core/network/peer-directory.ts";
import { limits } from "../../../limits.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { fetchEach } from "../../../tasks/fetch-each.ts";
import type { DocumentCatalog } from "../catalog/document-catalog.ts";
import type { MemberReplicas } from "../sync/member-replicas.ts";
import type { OpenReplicas } from "./open-replicas.ts";
import { ID_DIGITS } from "./replica-index.ts";
import type { ReplicaKeeper } from "./replica-keeper.ts";

export interface MemberDifferencesDeps {
  readonly catalog: DocumentCatalog;
  readonly replicas: OpenReplicas;
  readonly keeper: ReplicaKeeper;
  readonly members: Pick<MemberReplicas, "equalize">;
  readonly peers: Pick<PeerClient, "request">;
  readonly directory: Pick<PeerDirectory, "members">;
  readonly transport: Pick<Transport, "connectedPeers" | "onPeerEvent">;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface Rounds {
  nextMs: number;
  failureCount: number;
  isRunning: boolean;
  hasMet: boolean;
}

export interface Comparison {
  /**
   * The error for each document that could not be synchronized and so may still differ, by the name of the document.
   */
  readonly failures: Map<string, AspenError>;
  /** Whether the member has a document that this node's catalog does not know yet. */
  isAhead: boolean;
}

export class MemberDifferences {
  readonly close: () => void;
  readonly #deps: MemberDifferencesDeps;
  /** The schedule of comparisons with each connected member. */
  readonly #rounds = new Map<PeerId, Rounds>();

  constructor(deps: MemberDifferencesDeps) {
    this.#deps = deps;
    this.close = deps.transport.onPeerEvent(({ peerId }) => void this.#rounds.delete(peerId));
  }

  /**
   * Whether a connected member has not been compared successfully since it connected, so that closed replicas may lack
   * its changes.
   */
  get isCatchingUp(): boolean {
    return this.#connected.some(({ peerId }) => this.#rounds.get(peerId)?.hasMet !== true);
  }

  compareSoon(): void {
    const soonMs = this.#deps.clock.nowMs() + limits.documentIdleMs;
    for (const rounds of this.#rounds.values()) {
      if (rounds.failureCount === 0) rounds.nextMs = Math.min(rounds.nextMs, soonMs);
    }
  }

  /**
   * Starts the comparisons of digests that are due: with a member that has just connected, after changes, and once a
   * minute (DP6). Call it regularly.
   */
  review(): void {
    for (const member of this.#connected) {
      const rounds = this.#rounds.get(member.peerId) ?? {
        nextMs: -Infinity,
        failureCount: 0,
        isRunning: false,
        hasMet: false,
      };
      this.#rounds.set(member.peerId, rounds);
      if (!rounds.isRunning && this.#deps.clock.nowMs() >= rounds.nextMs) void this.#round(member, rounds);
    }
  }

  /**
   * Returns this node's digests below a prefix of document ids. A comparison begins with the empty prefix, which first
   * brings the index up to date.
   * @throws AspenError
   */
  async digestsBelow(prefix: string): Promise<ReadonlyMap<string, string>> {
    const { keeper, replicas } = this.#deps;
    if (prefix === "") await keeper.readAll();
    return (await replicas.currentIndex()).digestsBelow(prefix);
  }

  /**
   * Compares digests with a member, and calls `work` for each document that differs.
   * @throws AspenError if the member does not respond
   */
  async compare(
    member: NodeRecord,
    work: (document: SharedDocument) => Promise<void>,
    signal?: AbortSignal,
  ): Promise<Comparison> {
    const { catalog, replicas, keeper, clock } = this.#deps;
    const comparison: Comparison = { failures: new Map(), isAhead: false };
    let isSilent = false;
    const visit = async (prefix: string): Promise<void> => {
      if (signal?.aborted === true) throw abandonedError(signal);
      // After one timeout the remaining documents are skipped, because each would wait just as long.
      if (isSilent) return;
      if (prefix.length < ID_DIGITS) {
        const differing = await this.#differingBelow(member, prefix);
        if (prefix === "") await fetchEach(differing, clock, visit);
        else for (const next of differing) await visit(next);
        return;
      }
      const row = catalog.findById(prefix);
      if (row === undefined) {
        if (!(await keeper.deleteIfRemoved(prefix))) comparison.isAhead = true;
        return;
      }
      await replicas.use(row, work, { isBrief: true }).catch((cause: unknown) => {
        const error = asAspenError(cause);
        isSilent ||= error.code === "timeout";
        if (isSilent || !catalog.isRemoved(prefix)) comparison.failures.set(row.name, error);
      });
    };
    await visit("");
    return comparison;
  }

  get #connected(): readonly NodeRecord[] {
    const { connectedPeers } = this.#deps.transport;
    return this.#deps.directory.members.filter(({ peerId }) => connectedPeers.includes(peerId));
  }

  async #differingBelow(member: NodeRecord, prefix: string): Promise<readonly string[]> {
    const { peers, random } = this.#deps;
    const ours = await this.digestsBelow(prefix);
    let theirs: ReadonlyMap<string, string>;
    try {
      const response = await peers.request(member.peerId, { kind: "digestDocuments", prefix });
      theirs = new Map(response.map((each) => [each.prefix, each.digest]));
    } catch (error) {
      // A member rejects this request if it stores no documents.
      if (AspenError.isCode(error, "unsupported")) return [];
      throw error;
    }
    // The result lists the prefixes of document ids whose digests differ between this node and the member. It is
    // shuffled because, after a member's outage, all other members synchronize with that member at once. If they all
    // used the same order, they would send it the same documents at the same time.
    return [...new Set([...ours.keys(), ...theirs.keys()])]
      .filter((next) => next.length > prefix.length && ours.get(next) !== theirs.get(next))
      .map((next) => ({ next, order: random.below(2 ** 30) }))
      .sort((left, right) => left.order - right.order)
      .map(({ next }) => next);
  }

  async #round(member: NodeRecord, rounds: Rounds): Promise<void> {
    const { members, clock, logger } = this.#deps;
    rounds.isRunning = true;
    rounds.nextMs = Infinity;
    let reason: string | undefined;
    try {
      const { failures, isAhead } = await this.compare(member, (document) => members.equalize(document, member));
      reason = isAhead ? "a document is not known yet" : failures.values().next().value?.message;
    } catch (error) {
      reason = asAspenError(error).message;
    }
    if (reason !== undefined) {
      logger.log("debug", "documents may differ from those of a member", { nodeId: member.nodeId, reason });
    }
    const pauseMs = backoffMs(
      limits.documentRoundMsMin,
      reason === undefined ? Infinity : rounds.failureCount,
      limits.documentRoundMsMax,
    );
    rounds.failureCount = reason === undefined ? 0 : rounds.failureCount + 1;
    rounds.hasMet ||= reason === undefined;
    rounds.nextMs = Math.min(rounds.nextMs, clock.nowMs() + pauseMs);
    rounds.isRunning = false;
  }
}
