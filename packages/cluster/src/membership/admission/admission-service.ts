import { mustDecode } from "@aspenjs/codec/internal";
import type { IdentityStore, NodeIdentity } from "@aspenjs/data-directory";
import type { IncomingRequest, PeerId, Transport } from "@aspenjs/ports";
import { PROTOCOL_IDS, protocolLimits } from "@aspenjs/protocol";
import {
  AdmissionChallenges,
  admissionProof,
  clusterIdOf,
  decodeAdmissionAnswer,
  decodeAdmissionRequest,
  encodeAdmissionAnswer,
  encodeAdmissionRequest,
  isAdmissionProof,
  mustDecodeRequest,
  type AdmissionAnswer,
  type AdmissionRequest,
  type AdmittedNode,
} from "@aspenjs/protocol/internal";
import { AspenError, type Logger, type Random } from "@aspenjs/runtime";
import type { AuthenticatingHandlers } from "@aspenjs/transport/internal";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { Keyring, KeyringSecret } from "../../core/secrets/keyring.ts";
import { proveTicket } from "../../core/tickets/prove-ticket.ts";
import { limits } from "../../limits.ts";

export interface AdmissionDeps {
  readonly transport: Transport;
  readonly directory: PeerDirectory;
  readonly identity: NodeIdentity;
  readonly keyring: Keyring;
  /** Tells apart clusters that were bootstrapped with the same secret. */
  readonly foundingId: { readonly value: string | undefined };
  readonly random: Random;
  readonly logger: Logger;
  readonly onAdmitted: (peerId: PeerId) => void;
  /** Called when a client has proved the secret, and has asked which cluster this is. */
  readonly onIdentified?: (peerId: PeerId) => void;
  /** Called once per connection, when the peer has admitted this node too, and therefore accepts its messages. */
  readonly onMutuallyAdmitted: (peerId: PeerId) => void;
  /**
   * Lets an empty node adopt the cluster id of a peer. If it is left out, the node keeps the cluster id that it has.
   */
  readonly learning?: ClusterIdLearning;
}

export interface ClusterIdLearning {
  readonly store: IdentityStore;
  /** Whether the log of this node has never had an entry. */
  readonly isEmpty: () => boolean;
  readonly onLearned: (clusterId: string) => void;
}

const NO_COMMON_SECRET =
  "the peer uses another cluster secret; if the secret was replaced, start the node that missed it with the current one";

/**
 * Admits peers that prove the cluster secret, over `/aspen/admission/1`. Either side of a connection may start the
 * exchange, in which both prove the secret and say which node they are. A peer stays admitted until the connection ends
 * or the secret is retired. While the secret is being replaced, either of the two is good. The messages are defined in
 * `protocol`, and so is what keeps a proof from being used twice.
 *
 * A restored or recovered cluster, and one that has replaced its secret, has an id not derived from the secret. So an
 * empty node whose id is only derived from its secret takes the id of the first peer that proves the secret and names
 * another one. It stores the id before it admits that peer, and drops the peers that it has admitted before.
 *
 * That cluster may be lost and restored before the node has got any data. If `mayLearnAgain` allows it, the node then
 * takes the id of a peer that dials it, or that has rejected it. Such nodes do not reject each other for their ids, so
 * they all end up with the id of a node that has data.
 */
export class AdmissionService {
  /** Whether the node may give up a cluster whose id it has learned, or which it has agreed to bootstrap. */
  mayLearnAgain: (founding: string) => boolean = () => false;
  readonly #deps: AdmissionDeps;
  readonly #challenges = new AdmissionChallenges();
  readonly #exchanges = new Map<PeerId, Promise<AdmittedNode>>();
  readonly #mutuallyAdmitted = new Set<PeerId>();
  /** Peers that have sent a valid proof of the secret, and wait until this node has stored the id of their cluster. */
  readonly #proved = new Set<PeerId>();
  /** The name of the secret that each admitted peer has proved. */
  readonly #provenSecrets = new Map<PeerId, string>();

  /**
   * Resolves when a learned cluster id is durable. If it cannot be stored, no peer is admitted until the next start.
   */
  #learned: Promise<void> | undefined;
  #isStoringId = false;

  constructor(deps: AdmissionDeps) {
    this.#deps = deps;
    const handlers: AuthenticatingHandlers = {
      onRequest: (request) => this.#respond(request),
      isAuthenticating: (peerId) =>
        !deps.directory.isAdmitted(peerId) &&
        (this.#exchanges.has(peerId) || this.#challenges.has(peerId) || this.#proved.has(peerId)),
    };
    deps.transport.handle(PROTOCOL_IDS.admission, handlers);
  }

  /**
   * Proves the secret to a connected peer, and has the peer prove it. Concurrent calls for one peer share one exchange.
   * @throws AspenError `unauthorized`: there is no common secret; `forbidden`: the peer is not the node it claims to be
   */
  admit(peerId: PeerId): Promise<AdmittedNode> {
    const current = this.#exchanges.get(peerId);
    if (current !== undefined) return current;
    const attempts = this.#canLearnAgain ? this.#exchangeOrLearn(peerId) : this.#exchange(peerId);
    const exchange = attempts.finally(() => this.#exchanges.delete(peerId));
    this.#exchanges.set(peerId, exchange);
    return exchange;
  }

  /**
   * Returns the running exchange of proofs that must end before the peer accepts calls from this node, if there is one.
   */
  firstExchangeWith(peerId: PeerId): Promise<AdmittedNode> | undefined {
    return this.#mutuallyAdmitted.has(peerId) ? undefined : this.#exchanges.get(peerId);
  }

  /**
   * Makes every peer that was admitted with a now retired secret prove a valid one, and disconnects those that cannot.
   */
  readmit(): void {
    const { keyring, transport, logger } = this.#deps;
    for (const [peerId, name] of this.#provenSecrets) {
      if (keyring.isAccepted(name)) continue;
      this.admit(peerId).catch((error: unknown) => {
        const reason = String(error);
        logger.log("info", "a peer that knows only a retired secret is disconnected", { peerId, reason });
        void transport.disconnect(peerId);
      });
    }
  }

  /** Forgets everything about a peer. Call it when its connection has ended. */
  forget(peerId: PeerId): void {
    this.#challenges.delete(peerId);
    this.#mutuallyAdmitted.delete(peerId);
    this.#provenSecrets.delete(peerId);
    this.#deps.directory.forget(peerId);
  }

  async #exchange(peerId: PeerId, wasRejected = false): Promise<AdmittedNode> {
    const { transport, keyring, random, onMutuallyAdmitted } = this.#deps;
    const dialerNonce = random.bytes(protocolLimits.nonceBytes);
    const challenged = await this.#request(peerId, { kind: "challenge", nonce: dialerNonce });
    if (challenged.kind !== "challenge") throw unexpectedResponseError();
    const transcript = {
      dialerPeerId: transport.localPeerId,
      responderPeerId: peerId,
      dialerNonce,
      responderNonce: challenged.nonce,
    };
    keyring.refresh();
    const common = keyring.accepted.find(({ admissionKey }) =>
      challenged.proofs.some((proof) => isAdmissionProof(proof, admissionKey, "responder", transcript)),
    );
    if (common === undefined) {
      await this.#decline(peerId);
      throw new AspenError("unauthorized", NO_COMMON_SECRET);
    }
    const proof = admissionProof(common.admissionKey, "dialer", transcript);
    // A node that may still adopt a cluster id sends none, because a peer rejects a different id without revealing its
    // own.
    const node = this.#canLearn || wasRejected ? { ...this.#self(), clusterId: undefined } : this.#self();
    const proven = await this.#request(peerId, { kind: "prove", proof, node });
    if (proven.kind !== "prove") throw unexpectedResponseError();
    try {
      await this.#learnFrom(peerId, proven.node);
      this.#admit(peerId, proven.node, common);
    } catch (error) {
      // This node sent no cluster id, so the peer has admitted it unchecked. Disconnecting undoes that admission.
      if (node.clusterId === undefined) await transport.disconnect(peerId);
      throw error;
    }
    if (!this.#mutuallyAdmitted.has(peerId)) onMutuallyAdmitted(peerId);
    this.#mutuallyAdmitted.add(peerId);
    return proven.node;
  }

  /** Tells the peer that there is no common secret, so that its operator finds the reason in its log too. */
  async #decline(peerId: PeerId): Promise<void> {
    try {
      await this.#request(peerId, { kind: "decline" });
    } catch (error) {
      // The peer always responds with `unauthorized`, unless it is gone.
      if (!(error instanceof AspenError)) throw error;
    }
    await this.#deps.transport.disconnect(peerId);
  }

  async #request(peerId: PeerId, request: AdmissionRequest): Promise<AdmissionAnswer> {
    const body = encodeAdmissionRequest(request);
    const response = await this.#deps.transport.request(peerId, PROTOCOL_IDS.admission, body, {
      deadlineMs: limits.admissionStepMs,
    });
    return mustDecode(decodeAdmissionAnswer, response, "unsupported", "the peer's answer cannot be read");
  }

  async #respond({ peerId, body }: IncomingRequest): Promise<Uint8Array> {
    const { keyring, logger, identity, foundingId } = this.#deps;
    const request = mustDecodeRequest("admission", decodeAdmissionRequest, body);
    if (request.kind === "challenge") return this.#answerChallenge(peerId, request.nonce);
    if (request.kind === "proveTicket") return encodeAdmissionAnswer(proveTicket(this.#deps, request));
    if (request.kind === "decline") {
      this.#challenges.delete(peerId);
      logger.log("warn", "a peer with another cluster secret was refused", { peerId });
      throw new AspenError("unauthorized", "the secrets differ");
    }
    if (!this.#challenges.has(peerId)) throw new AspenError("unauthorized", "ask for a challenge first");
    const role = request.kind === "identify" ? "client" : "dialer";
    const proven = this.#challenges.verify(peerId, request.proof, keyring.accepted, role);
    if (proven === undefined) {
      logger.log("warn", "a peer without the cluster secret was refused", { peerId });
      throw new AspenError("unauthorized", "wrong cluster secret");
    }
    if (request.kind === "identify") {
      // The peer is a client. It is not admitted, so formation never takes it for an instance.
      this.#deps.onIdentified?.(peerId);
      return encodeAdmissionAnswer({ kind: "identify", clusterId: identity.clusterId, foundingId: foundingId.value });
    }
    this.#proved.add(peerId);
    try {
      await this.#learnFrom(peerId, request.node);
    } finally {
      this.#proved.delete(peerId);
    }
    this.#admit(peerId, request.node, proven);
    return encodeAdmissionAnswer({ kind: "prove", node: this.#self() });
  }

  #answerChallenge(peerId: PeerId, dialerNonce: Uint8Array): Uint8Array {
    const { keyring, transport, random } = this.#deps;
    keyring.refresh();
    if (keyring.accepted.length === 0) throw new AspenError("unauthorized", "this node has no valid cluster secret");
    const asked = { dialerPeerId: peerId, responderPeerId: transport.localPeerId, dialerNonce };
    return encodeAdmissionAnswer(this.#challenges.answer(asked, keyring.accepted, random));
  }

  get #canLearn(): boolean {
    const { learning, identity, keyring } = this.#deps;
    if (learning?.store.canLearnClusterId !== true || !learning.isEmpty()) return false;
    return keyring.accepted.some(({ secret }) => clusterIdOf(secret) === identity.clusterId);
  }

  /** Repeats a rejected exchange without naming a cluster id, so that the peer tells its own. */
  #exchangeOrLearn(peerId: PeerId): Promise<AdmittedNode> {
    return this.#exchange(peerId).catch((error: unknown) => {
      if (AspenError.isCode(error, "forbidden") && this.#canLearnAgain) return this.#exchange(peerId, true);
      throw error;
    });
  }

  get #canLearnAgain(): boolean {
    const founding = this.#deps.learning?.store.founding;
    return founding !== undefined && this.mayLearnAgain(founding);
  }

  /**
   * Adopts the cluster id of the peer if this node still may, and waits until an adopted id is on the disk.
   * @throws AspenError `unavailable`: the connection ended while the id was being stored
   */
  async #learnFrom(peerId: PeerId, { clusterId }: AdmittedNode): Promise<void> {
    const { identity, transport } = this.#deps;
    if (clusterId !== undefined && clusterId !== identity.clusterId && (this.#canLearn || this.#canLearnAgain)) {
      // This is no refusal, which would make a restored node give up its start (MF2).
      if (this.#isStoringId) throw new AspenError("unavailable", "the node is storing the id of another cluster");
      this.#learned = this.#learn(peerId, clusterId);
    }
    if (this.#learned === undefined) return;
    await this.#learned;
    if (!transport.connectedPeers.includes(peerId)) throw new AspenError("unavailable", "the peer has disconnected");
  }

  async #learn(from: PeerId, clusterId: string): Promise<void> {
    const { learning, transport, logger } = this.#deps;
    for (const peerId of this.#provenSecrets.keys()) {
      this.forget(peerId);
      if (peerId !== from) void transport.disconnect(peerId);
    }
    try {
      this.#isStoringId = true;
      await learning?.store.learnClusterId?.(clusterId);
      this.#isStoringId = false;
    } catch (cause) {
      logger.log("error", "the id of the cluster cannot be stored; restart this node", { reason: String(cause) });
      throw new AspenError("internal", "the node cannot store the id of the cluster", { cause });
    }
    logger.log("info", "learned the id of the cluster from a peer with its secret", { clusterId, peerId: from });
    learning?.onLearned(clusterId);
  }

  #admit(peerId: PeerId, node: AdmittedNode, proven: KeyringSecret): void {
    const { identity, directory, onAdmitted } = this.#deps;
    const { clusterId, nodeId } = identity;
    if (node.clusterId !== undefined && node.clusterId !== clusterId) {
      this.#reject(peerId, node, otherClusterText(node.nodeId, node.clusterId, identity));
    }
    if (node.nodeId === nodeId) this.#reject(peerId, node, `node id ${nodeId} is this node's own`);
    const problem = directory.admit(peerId, node.nodeId);
    if (problem !== undefined) this.#reject(peerId, node, problem);
    this.#provenSecrets.set(peerId, proven.name);
    onAdmitted(peerId);
  }

  #reject(peerId: PeerId, { nodeId }: AdmittedNode, reason: string): never {
    this.#deps.logger.log("warn", "a peer with the cluster secret was refused", { peerId, nodeId, reason });
    throw new AspenError("forbidden", reason);
  }

  #self(): AdmittedNode {
    const { nodeId, clusterId } = this.#deps.identity;
    return { nodeId, clusterId };
  }
}

/**
 * Explains that two nodes belong to different clusters. Both nodes log this text, so it names them by id, and not as
 * "this node".
 */
function otherClusterText(nodeId: number, clusterId: string, own: NodeIdentity): string {
  return (
    `it belongs to another cluster: node ${nodeId} has the cluster id ${clusterId}, and node ${own.nodeId} has ` +
    `${own.clusterId}; after a restore or a recovery, start the other nodes with empty data directories and without the ` +
    "old cluster-id setting; move the old directories aside, or what only they have is lost"
  );
}

function unexpectedResponseError(): AspenError {
  return new AspenError("unauthorized", "the peer's answer does not belong to the request");
}
