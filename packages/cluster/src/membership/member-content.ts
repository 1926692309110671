/**
 * Large values and documents are not in the log, so a member that has caught up with the log may still lack them.
 *
 * Invariants
 * KMC1  A node becomes a voter only when it has its content, unless an operator forces that.
 * KMC2  A running member is removed only when the voters that answer have their content. One that stops waits for the
 *       same, but no longer than `departureMs`.
 */
import { AspenError, isMember, type Membership, type NodeId, type NodeRecord } from "@aspenjs/api";
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { DOCUMENT_CATALOG_KEY, LARGE_VALUE_MEMBERS_KEY } from "@aspenjs/protocol/internal";
import { abandonedError } from "@aspenjs/runtime/internal";
import { asAspenError } from "../background-faults.ts";
import type { ContentRequest } from "../blobs/blob-keeper.ts";
import type { LargeValues } from "../blobs/large-values.ts";
import type { NodeDocuments } from "../documents/node-documents.ts";
import type { Needs } from "../node/feature.ts";
import { FETCHES_CONTENT } from "../peers/features.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import { isQuorum } from "../secrets/rotation-steps.ts";
import { settled } from "../service.ts";
import { withinDeadline } from "./waiting.ts";

export interface MemberContentDeps extends Needs<"nodeId" | "state" | "directory" | "transport" | "peers" | "clock"> {
  readonly registry: Pick<RegistryKeeper, "list">;
  readonly largeValues: LargeValues | undefined;
  readonly documents: NodeDocuments | undefined;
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

  /** Resolves when this node has what was acknowledged before the call, as far as it must store it. @throws AspenError */
  async fetch(request: Partial<ContentRequest> = {}): Promise<void> {
    const { state, directory, registry, largeValues } = this.#deps;
    await state.freshen("linearizable");
    if (!this.#isShared) return;
    const { voters = directory.membership.voters, onLeft = () => {} } = request;
    const signal = AbortSignal.any([this.#stopping.signal, request.signal ?? []].flat());
    const isOnline = (id: NodeId) => registry.list().some(({ nodeId, status }) => nodeId === id && status === "online");
    try {
      await largeValues?.fetchAll({ voters, signal, isOnline, onLeft });
      await this.#equalizeDocuments(signal);
    } catch (error) {
      throw signal.aborted ? abandonedError(signal) : asAspenError(error);
    }
  }

  /** (KMC1, KMC2) Call it on the leader, before it proposes the change. @throws AspenError `conflict` */
  async prepare(current: Membership, next: Membership, deadlineMs: number): Promise<void> {
    const { connectedPeers, localPeerId } = this.#deps.transport;
    const added = next.voters.filter((nodeId) => !current.voters.includes(nodeId));
    const isRemoving = current.nodes.some(
      ({ nodeId, peerId }) => !isMember(next, nodeId) && [localPeerId, ...connectedPeers].includes(peerId),
    );
    if ((added.length === 0 && !isRemoving) || !this.#isShared) return;
    for (const { nodeId, cause, isAway } of await this.#askVoters(next, deadlineMs)) {
      // The fault of another voter must not keep the cluster from replacing a lost one.
      if (!added.includes(nodeId) && (isAway || !isRemoving)) continue;
      const message = `node ${nodeId} does not have all large values and documents yet (${cause.message}); try again later`;
      throw new AspenError("conflict", message, { retryable: true, cause, details: { outcome: "not_applied" } });
    }
  }

  /** (KMC2) The directory of a node that stops may never be used again. @throws AspenError */
  async handOver(deadlineMs: number): Promise<void> {
    const { directory, nodeId } = this.#deps;
    if (!this.#isShared) return;
    const { voters, nodes } = directory.membership;
    const others = nodes.filter((member) => member.nodeId !== nodeId);
    const askOthers = async (): Promise<void> => {
      const failure = (await this.#askVoters({ voters, nodes: others }, deadlineMs)).find(({ isAway }) => !isAway);
      if (failure !== undefined) throw failure.cause;
    };
    try {
      await this.#equalizeDocuments(this.#stopping.signal);
    } finally {
      await askOthers();
    }
  }

  /** Whether there is any content, and another member. */
  get #isShared(): boolean {
    const { state, directory } = this.#deps;
    const keys = [LARGE_VALUE_MEMBERS_KEY, DOCUMENT_CATALOG_KEY];
    return directory.membership.nodes.length > 1 && keys.some((key) => state.machine.get(key) !== undefined);
  }

  async #equalizeDocuments(signal: AbortSignal): Promise<void> {
    const { documents, directory, peers, nodeId } = this.#deps;
    await documents?.review();
    if (documents === undefined || documents.catalog.page("", "", 1).length === 0) return;
    const { membership } = directory;
    const others = membership.nodes.filter((member) => member.nodeId !== nodeId);
    // The connection to a machine that has lost its power stays open for a while.
    const answers = await Promise.allSettled(others.map((member) => peers.listFeatures(member)));
    const sources = others.filter((_member, position) => answers[position]?.status === "fulfilled");
    // At the same time, so that the voters do not wait behind a new member that lacks everything.
    await settled(
      sources.map(async (member) => {
        const equalize = (document: SharedDocument) => documents.members.equalize(document, member);
        const [failure] = (await documents.differences.compare(member, equalize, signal)).failures.values();
        if (failure !== undefined) throw failure;
      }),
    );
    await documents.assertReadable();
    if (isQuorum(membership, [nodeId, ...sources.map((member) => member.nodeId)])) return;
    throw new AspenError("unavailable", "most voters do not answer");
  }

  /** @returns the voters that may lack content */
  async #askVoters({ voters, nodes }: Pick<Membership, "voters" | "nodes">, deadlineMs: number) {
    const { peers, clock } = this.#deps;
    const ask = async (member: NodeRecord) => {
      const { nodeId, peerId } = member;
      let isAway = nodeId !== this.#deps.nodeId;
      try {
        if (!isAway) await withinDeadline(clock, { deadlineMs }, "fetching", () => this.fetch({ voters }));
        else if ((await peers.listFeatures(member)).includes(FETCHES_CONTENT)) {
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
