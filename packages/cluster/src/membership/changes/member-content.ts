/**
 * Makes sure that members have their content, which means the large values and documents that they must store. Large
 * values and documents are not in the log, so a member that has caught up with the log may still lack them.
 *
 * Invariants
 * KMC1  A node becomes a voter only when it has its content, unless an operator forces that, or the cluster would
 *       otherwise lose its majority (MF9).
 * KMC2  A running member is removed only when the voters that respond have their content. A member that stops waits for
 *       the same, and until a member that stays has each of its large values, but no longer than `handOverMs`.
 */
import { isMember, type Membership, type NodeId, type NodeRecord, type PeerId, type ValueBlob } from "@aspenjs/ports";
import { DOCUMENT_CATALOG_KEY, LARGE_VALUE_MEMBERS_KEY } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { abandonedError, throwIfAborted, waitAtMost } from "@aspenjs/runtime/internal";
import { isQuorum } from "../../core/secrets/rotation-steps.ts";
import type { Needs } from "../../foundation/feature.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { fetchEach } from "../../tasks/fetch-each.ts";
import { settled } from "../../tasks/service.ts";
import { withinDeadline } from "../../tasks/waiting.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import type { ContentRequest, MemberDocuments, MemberValues } from "./content-ports.ts";

export interface MemberContentDeps extends Needs<"nodeId" | "state" | "directory" | "transport" | "peers" | "clock"> {
  readonly registry: Pick<RegistryKeeper, "list">;
  readonly largeValues: MemberValues | undefined;
  readonly documents: MemberDocuments | undefined;
}

/** What only the disk of this node has, as far as the members that stay have responded. */
export interface ContentCensus {
  /** The keys whose large values may be on no other disk. */
  readonly loneKeys: readonly string[];
  readonly areDocumentsSent: boolean;
}

interface HandOverRequest {
  /** Returns the ids of the members that are running and are not shutting down. */
  readonly staying: () => readonly NodeId[];
  readonly signal: AbortSignal;
  /** How long a voter may take to fetch its share. */
  readonly deadlineMs: number;
}

export class MemberContent {
  readonly #deps: MemberContentDeps;
  readonly #stopping = new AbortController();

  constructor(deps: MemberContentDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stopping.abort(new AspenError("shutting_down", "the node stops"));
  }

  /**
   * Fetches the large values and documents that were acknowledged before the call, as far as this node must store them.
   * @throws AspenError
   */
  async fetch(request: Partial<ContentRequest> = {}): Promise<void> {
    const { state, directory, transport, registry, largeValues } = this.#deps;
    await state.freshen("linearizable");
    if (!this.isShared) return;
    const { voters = directory.membership.voters, onLeft = () => {} } = request;
    const signal = AbortSignal.any([this.#stopping.signal, request.signal ?? []].flat());
    // A connected member counts as online too, because on a congested link the registry may call it offline while it
    // still responds.
    const isOnline = (id: NodeId): boolean =>
      transport.connectedPeers.includes(directory.peerIdOf(id) ?? "") ||
      registry.list().some(({ nodeId, status }) => nodeId === id && status === "online");
    try {
      await largeValues?.fetchAll({ voters, signal, isOnline, onLeft });
      await this.#equalizeDocuments(signal);
    } catch (error) {
      throw signal.aborted ? abandonedError(signal) : asAspenError(error);
    }
  }

  /**
   * Waits until new voters have their large values and documents (KMC1), and all voters do if a running member is
   * removed (KMC2). Call it on the leader, before it proposes the change.
   * @throws AspenError `conflict`
   */
  async prepare(current: Membership, next: Membership, deadlineMs: number): Promise<void> {
    const { connectedPeers, localPeerId } = this.#deps.transport;
    const added = next.voters.filter((nodeId) => !current.voters.includes(nodeId));
    const isRemoving = current.nodes.some(
      ({ nodeId, peerId }) => !isMember(next, nodeId) && [localPeerId, ...connectedPeers].includes(peerId),
    );
    if ((added.length === 0 && !isRemoving) || !this.isShared) return;
    // The existing voters may have to store more values after the change. Unless a running member is removed, they
    // fetch those later, and do not delay the change.
    const nodes = next.nodes.filter(({ nodeId }) => isRemoving || added.includes(nodeId));
    for (const { nodeId, cause, isAway } of await this.#askVoters({ ...next, nodes }, deadlineMs)) {
      // An existing voter that is unreachable is skipped, so that its absence does not keep the cluster from replacing
      // a lost node.
      if (!added.includes(nodeId) && isAway) continue;
      const message = `node ${nodeId} does not have all large values and documents yet (${cause.message}); try again later`;
      throw new AspenError("conflict", message, { retryable: true, cause, details: { outcome: "not_applied" } });
    }
  }

  /**
   * Makes sure that the members that stay have this node's large values and documents, because the directory of a
   * stopping node may never be used again (KMC2).
   * @throws AspenError
   */
  async handOver(request: HandOverRequest): Promise<void> {
    await settled([this.#equalizeDocuments(request.signal), this.#handOverValues(request)]);
  }

  /**
   * Hands over large values. Those that only this node has go first, because the time may not suffice for all that the
   * voters lack.
   */
  async #handOverValues({ staying, signal, deadlineMs }: HandOverRequest): Promise<void> {
    const { directory, largeValues, clock } = this.#deps;
    const stayingNodes = () => directory.members.filter(({ nodeId }) => staying().includes(nodeId));
    const values = largeValues?.findLoneValues();
    await values?.ask(stayingNodes().map(({ peerId }) => peerId));
    await fetchEach([...(values?.blobs ?? []).entries()], clock, ([position, blob]) => {
      throwIfAborted(signal);
      // The list of members is rotated for each value, so that each member gets a share.
      const nodes = stayingNodes();
      return this.#storeOnAny(blob, [...nodes.splice(position % Math.max(1, nodes.length)), ...nodes]);
    });
    const { voters } = directory.membership;
    const failures = await this.#askVoters({ voters, nodes: stayingNodes() }, deadlineMs);
    const failure = failures.find(({ isAway }) => !isAway);
    if (failure !== undefined) throw failure.cause;
  }

  /**
   * Stores the blob on the first of these members that accepts it.
   * @throws AspenError the refusal of the last member
   */
  async #storeOnAny(blob: ValueBlob, members: readonly NodeRecord[]): Promise<void> {
    let failure = new AspenError("unavailable", "no member that stays is connected");
    for (const member of members) {
      try {
        return await this.#deps.peers.keepBlob(member, blob, undefined);
      } catch (error) {
        failure = asAspenError(error);
      }
    }
    throw failure;
  }

  /**
   * Brings the documents of this node and the connected members to the same state.
   * @returns whether that succeeded in time
   */
  async sendDocuments(timeoutMs: number): Promise<boolean> {
    const end = new AbortController();
    const sending = this.#equalizeDocuments(end.signal).then(() => undefined, asAspenError);
    const outcome = await waitAtMost(
      this.#deps.clock,
      timeoutMs,
      sending.then((failure) => ({ failure })),
    );
    end.abort();
    return outcome !== undefined && outcome.failure === undefined;
  }

  /** Finds the large values and documents that the staying members do not confirm having within the timeout. */
  async census(staying: readonly NodeId[], timeoutMs: number): Promise<ContentCensus> {
    const { largeValues, clock } = this.#deps;
    const values = largeValues?.findLoneValues();
    // A failure is ignored here, because values that cannot be read or asked for simply stay unconfirmed.
    const asking = values && waitAtMost(clock, timeoutMs, values.ask(this.#peerIdsOf(staying)).catch(asAspenError));
    const [areDocumentsSent] = await Promise.all([this.sendDocuments(timeoutMs), asking]);
    return { loneKeys: values?.keys ?? [], areDocumentsSent };
  }

  #peerIdsOf(nodeIds: readonly NodeId[]): readonly PeerId[] {
    return nodeIds.flatMap((nodeId) => this.#deps.directory.peerIdOf(nodeId) ?? []);
  }

  /** Whether the cluster has ever had large values or documents, and has another member. */
  get isShared(): boolean {
    const { state, directory } = this.#deps;
    const keys = [LARGE_VALUE_MEMBERS_KEY, DOCUMENT_CATALOG_KEY];
    return directory.membership.nodes.length > 1 && keys.some((key) => state.machine.get(key) !== undefined);
  }

  async #equalizeDocuments(signal: AbortSignal): Promise<void> {
    const { documents, directory, peers, nodeId } = this.#deps;
    await documents?.review();
    if (documents === undefined || documents.isEmpty) return;
    const { membership } = directory;
    const others = membership.nodes.filter((member) => member.nodeId !== nodeId);
    // Send each member a cheap request to see whether it is alive, because the connection to a machine that has lost
    // power stays open for a while.
    const responses = await Promise.allSettled(others.map((member) => peers.listFeatures(member)));
    const sources = others.filter((_member, position) => responses[position]?.status === "fulfilled");
    // The members are synchronized in parallel, so that the voters do not wait behind a new member that lacks
    // everything.
    await settled(sources.map((member) => documents.equalizeWith(member, signal)));
    await documents.assertReadable();
    if (isQuorum(membership, [nodeId, ...sources.map((member) => member.nodeId)])) return;
    throw new AspenError("unavailable", "most voters do not answer");
  }

  /**
   * Asks the voters to fetch the large values and documents that they must store.
   * @returns the failures of those that may still lack some
   */
  async #askVoters({ voters, nodes }: Pick<Membership, "voters" | "nodes">, deadlineMs: number) {
    const { peers, clock } = this.#deps;
    const ask = async (member: NodeRecord) => {
      const { nodeId, peerId } = member;
      let isAway = nodeId !== this.#deps.nodeId;
      try {
        if (!isAway) await withinDeadline(clock, { deadlineMs }, "fetching", () => this.fetch({ voters }));
        else {
          // A cheap request first tells a member that is away from one that is still fetching.
          await peers.listFeatures(member);
          isAway = false;
          await peers.request(peerId, { kind: "fetchContent", voters }, deadlineMs);
        }
        return [];
      } catch (cause) {
        if (!(cause instanceof AspenError)) throw cause;
        return [{ nodeId, cause, isAway }];
      }
    };
    return (await Promise.all(nodes.filter(({ nodeId }) => voters.includes(nodeId)).map(ask))).flat();
  }
}
