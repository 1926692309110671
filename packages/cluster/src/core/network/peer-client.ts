import { mustDecode } from "@aspenjs/codec/internal";
import type { BlobCollection, BlobVerification } from "@aspenjs/kv";
import type { Membership, NodeRecord, PeerAddress, PeerId, Transport, ValueBlob } from "@aspenjs/ports";
import { dialInTurn, relayNodeOf } from "@aspenjs/ports/internal";
import { PROTOCOL_IDS, type ClusterSecret } from "@aspenjs/protocol";
import {
  decodeClusterMessageAnswer,
  encodeClusterMessage,
  shortAddress,
  type AdmittedNode,
  type ClusterMessage,
  type ClusterMessageAnswerOf,
  type NodeDescription,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { isError, sleep } from "@aspenjs/runtime/internal";
import { limits } from "../../limits.ts";
import { connectToMember } from "./connect-to-member.ts";

const RELAY_RETRY_MS = 250;

export type ComparisonMessage = Extract<
  ClusterMessage,
  { readonly kind: "requestComparison" | "expectComparison" | "getChecksum" }
>;

/** The exchange in which two nodes prove the cluster secret to each other. */
interface PeerAdmission {
  /** Runs the exchange with a connected peer. @throws AspenError */
  admit(peerId: PeerId): Promise<AdmittedNode>;
  /** Returns the running exchange that must end before the peer accepts calls, if there is one. */
  firstExchangeWith(peerId: PeerId): Promise<AdmittedNode> | undefined;
}

export interface PeerClientDeps {
  readonly transport: Transport;
  readonly admission: PeerAdmission;
  readonly clusterId: string;
  readonly clock: Clock;
}

/**
 * Calls other nodes over `/aspen/cluster/1`, which `servePeers` serves. Before the first call both nodes prove the
 * cluster secret to each other.
 */
export class PeerClient {
  /** Why the latest `joinAsLearner` has not succeeded so far, for operators. */
  joinProblem: string | undefined;
  readonly #deps: PeerClientDeps;

  constructor(deps: PeerClientDeps) {
    this.#deps = deps;
  }

  /**
   * Checks that the node responds at its address, and is the one that its record names.
   * @throws AspenError `unavailable`, `invalid_request`: another node responds; `forbidden`: it has another cluster
   * secret
   */
  async identify(record: NodeRecord): Promise<void> {
    const peerId = await this.#dialNode(record);
    if (peerId !== record.peerId) {
      throw new AspenError("invalid_request", `node ${record.nodeId}: another peer answers at its address`);
    }
    const node = await this.#admit(record);
    if (node.nodeId !== record.nodeId) {
      throw new AspenError("invalid_request", `the peer at node ${record.nodeId}'s address is node ${node.nodeId}`);
    }
  }

  /**
   * Asks a node to become a member. It agrees to one initial membership only.
   * @param isPermanentLearner whether the cluster has recorded that the node must never vote
   * @throws AspenError as `identify`, and the error with which the node rejects the request
   */
  async prepareMember(record: NodeRecord, membership: Membership, isPermanentLearner = false): Promise<void> {
    await this.identify(record);
    const { clusterId } = this.#deps;
    const mark = isPermanentLearner && { isPermanentLearner };
    const response = await this.request(record.peerId, { kind: "prepareInit", clusterId, membership, ...mark });
    if (response.kind === "refused") throw new AspenError(response.code, `node ${record.nodeId}: ${response.reason}`);
  }

  /** Asks a discovered peer which node it is. @throws AspenError */
  async describe({ peerId, addresses }: PeerAddress): Promise<NodeDescription> {
    const { transport, admission } = this.#deps;
    if (!transport.connectedPeers.includes(peerId)) {
      const responding = await this.#dial(`peer ${peerId}`, { peerId, addresses });
      if (responding !== peerId) {
        throw new AspenError("not_found", `another peer answers at the addresses of ${peerId}`);
      }
    }
    await admission.admit(peerId);
    return this.request(peerId, { kind: "describe" });
  }

  /** Sends secrets for a connected member to store. @returns whether it holds them now @throws AspenError */
  async sendSecrets({ peerId }: NodeRecord, secrets: readonly ClusterSecret[]): Promise<boolean> {
    const { isHolding } = await this.request(peerId, { kind: "holdSecrets", secrets });
    return isHolding;
  }

  /**
   * Asks a connected member which features it supports.
   * @throws AspenError as `request`
   */
  listFeatures({ peerId }: NodeRecord): Promise<readonly string[]> {
    return this.request(peerId, { kind: "listFeatures" }, limits.featuresMs);
  }

  /**
   * Resolves when the member has the blob and protects it. @throws AspenError the error with which the member rejects
   * the request
   */
  async keepBlob({ peerId }: NodeRecord, blob: ValueBlob, ticketId: string | undefined): Promise<void> {
    await this.request(peerId, { kind: "keepBlob", blob, ticketId }, limits.blobFetchMs);
  }

  /** Asks a member to garbage-collect its blobs. @throws AspenError */
  collectBlobs({ peerId }: NodeRecord, isDryRun: boolean): Promise<Omit<BlobCollection, "nodeId">> {
    return this.request(peerId, { kind: "collectMemberBlobs", isDryRun }, limits.callMsDefault);
  }

  /**
   * Asks a member for the progress of verifying its blobs, and optionally starts that.
   * @throws AspenError as `request`
   */
  verifyBlobs({ peerId }: NodeRecord, isStarting: boolean): Promise<BlobVerification> {
    return this.request(peerId, { kind: "verifyMemberBlobs", isStarting });
  }

  /**
   * Asks a member whether it has a large value of a document.
   * @throws AspenError as `request`
   */
  hasDocumentContent(
    peerId: PeerId,
    question: Omit<Extract<ClusterMessage, { kind: "hasDocumentContent" }>, "kind">,
  ): Promise<boolean> {
    return this.request(peerId, { kind: "hasDocumentContent", ...question });
  }

  /**
   * Sends a member one message of the comparison of state checksums.
   * @throws AspenError as `request`
   */
  compare<Message extends ComparisonMessage>(
    { peerId }: NodeRecord,
    message: Message,
  ): Promise<ClusterMessageAnswerOf<Message>> {
    return this.request(peerId, message);
  }

  /**
   * Asks a member to delete a blob.
   * @returns whether the member had it
   * @throws AspenError `conflict` while a key or a write needs it
   */
  deleteBlob({ peerId }: NodeRecord, hash: string): Promise<boolean> {
    return this.request(peerId, { kind: "deleteMemberBlob", hash });
  }

  /**
   * Asks the members at these addresses, one after the other, to add this node as a learner. Safe to repeat.
   * @throws AspenError a refusal that would be the same the next time; else `unavailable`
   */
  async joinAsLearner(self: NodeRecord, addresses: readonly string[]): Promise<void> {
    const { admission } = this.#deps;
    let failure: unknown;
    let refusal: AspenError | undefined;
    const asked = addresses.map((address) => shortAddress(address.replace(/\/p2p\/[^/]+$/, ""))).join(", ");
    this.joinProblem ??= `no member at ${asked} has answered its request to join yet`;
    for (const dial of dialInTurn(addresses, (address) => connectToMember(this.#deps, address))) {
      try {
        const peerId = await dial;
        await admission.admit(peerId);
        await this.request(peerId, { kind: "joinAsLearner", node: self }, limits.callMsDefault);
        this.joinProblem = "it was added to a cluster, and waits to hear from the leader";
        return;
      } catch (error) {
        if (error instanceof AspenError && !error.retryable) refusal ??= error;
        failure = error;
      }
    }
    const reason = refusal?.message ?? (isError(failure) ? failure.message : "no address is known");
    const outcome = refusal === undefined ? "has not succeeded" : "was refused";
    this.joinProblem = `its request to join at ${asked} ${outcome} (${reason})`;
    if (refusal !== undefined) throw refusal;
    throw new AspenError("unavailable", "no member could add this node", { cause: failure });
  }

  /** Replaces `unauthorized`: clients would blame their own ticket, but the other node is at fault. */
  async #admit({ nodeId, peerId }: NodeRecord): Promise<AdmittedNode> {
    try {
      return await this.#deps.admission.admit(peerId);
    } catch (error) {
      if (!AspenError.isCode(error, "unauthorized")) throw error;
      throw new AspenError("forbidden", `node ${nodeId} does not know this cluster's secret`, { cause: error });
    }
  }

  /**
   * Dials a node, and retries for a while if it is behind a relay. A node that has just started may not have reached
   * its relay yet, which rejects dials to it until then.
   */
  async #dialNode(record: NodeRecord): Promise<PeerId> {
    const { clock } = this.#deps;
    const isRelayed = record.addresses.some((address) => relayNodeOf(address) !== undefined);
    for (const endMs = clock.nowMs() + (isRelayed ? limits.dialMs : 0); ; await sleep(clock, RELAY_RETRY_MS)) {
      try {
        return await this.#dial(`node ${record.nodeId}`, record);
      } catch (error) {
        if (clock.nowMs() >= endMs) throw error;
      }
    }
  }

  async #dial(name: string, { peerId, addresses }: PeerAddress): Promise<PeerId> {
    const connect = (address: string): Promise<PeerId> => {
      // Append the peer id to a relay address, because discovery leaves it out and the relay needs it.
      const lacksPeer = address.endsWith("/p2p-circuit");
      return this.#deps.transport.connect(lacksPeer ? `${address}/p2p/${peerId}` : address, {
        deadlineMs: limits.dialMs,
      });
    };
    let failure: unknown;
    for (const dial of dialInTurn(addresses, connect, peerId)) {
      try {
        return await dial;
      } catch (error) {
        failure = error;
      }
    }
    throw new AspenError("unavailable", `${name} cannot be reached at any of its addresses`, { cause: failure });
  }

  /** Sends a message to a connected peer that has admitted this node, or is just doing so. @throws AspenError */
  async request<Message extends ClusterMessage>(
    peerId: PeerId,
    message: Message,
    deadlineMs: number = limits.clusterCallMs,
  ): Promise<ClusterMessageAnswerOf<Message>> {
    const body = encodeClusterMessage(message);
    const exchange = this.#deps.admission.firstExchangeWith(peerId);
    const leftMs = exchange === undefined ? deadlineMs : await this.#timeLeftAfter(exchange, deadlineMs);
    const response = await this.#deps.transport.request(peerId, PROTOCOL_IDS.cluster, body, { deadlineMs: leftMs });
    const reason = `the answer of peer ${peerId} cannot be read; it may run a newer release`;
    const decode = (bytes: Uint8Array) => decodeClusterMessageAnswer<Message["kind"]>(message.kind, bytes);
    return mustDecode(decode, response, "unavailable", reason);
  }

  /**
   * Waits for the running proof of the secret, and returns what is left of the deadline. A failed proof is ignored
   * here: its own caller gets the error, and the peer then rejects the waiting message.
   */
  async #timeLeftAfter(exchange: Promise<unknown>, deadlineMs: number): Promise<number> {
    const { clock } = this.#deps;
    const startMs = clock.nowMs();
    const ended = new AbortController();
    await Promise.race([Promise.allSettled([exchange]), sleep(clock, deadlineMs, ended.signal)]);
    ended.abort();
    return Math.max(1, Math.ceil(deadlineMs - (clock.nowMs() - startMs)));
  }
}
