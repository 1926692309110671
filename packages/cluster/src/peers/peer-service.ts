import {
  AspenError,
  type Clock,
  type ClusterController,
  type IncomingRequest,
  type Logger,
  type Transport,
} from "@aspenjs/api";
import { selectAddresses } from "@aspenjs/api/internal";
import { mustDecode } from "@aspenjs/codec/internal";
import type { NodeIdentity } from "@aspenjs/data-directory";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import {
  decodeClusterMessage,
  encodeClusterMessageAnswer,
  type JoinAsLearnerMessage,
  type PrepareInitAnswer,
  type PrepareInitMessage,
} from "@aspenjs/protocol/internal";
import type { LargeValues } from "../blobs/large-values.ts";
import type { FoundingAgreement } from "../bootstrap/founding-agreement.ts";
import type { StateComparison } from "../comparison/state-comparison.ts";
import type { NodeDocuments } from "../documents/node-documents.ts";
import type { ClusterFormation } from "../formation/cluster-formation.ts";
import { AddressProber } from "../observation/address-prober.ts";
import type { RegistryKeeper } from "../registry/registry-keeper.ts";
import type { WriteLevelKeeper } from "../replication/write-level-keeper.ts";
import type { SecretRotator } from "../secrets/secret-rotator.ts";
import { DOCUMENTS, FEATURES } from "./features.ts";

export interface PeerServiceDeps {
  readonly transport: Transport;
  readonly identity: NodeIdentity;
  readonly controller: ClusterController;
  readonly founding: FoundingAgreement;
  readonly formation: Pick<ClusterFormation, "assertFounding">;
  readonly rotator: Pick<SecretRotator, "hold">;
  readonly registry: Pick<RegistryKeeper, "receive">;
  readonly writeLevel: Pick<WriteLevelKeeper, "features">;
  readonly comparison?: StateComparison;
  readonly clock: Pick<Clock, "wallMs">;
  readonly logger: Logger;
  readonly isInitialized: () => boolean;
  /** Without it the node stores no large values. */
  readonly largeValues: LargeValues | undefined;
  /** Without it the node has no documents. */
  readonly documents: NodeDocuments | undefined;
}

/** Answers other nodes over `/aspen/cluster/1`: everything that nodes ask of each other besides consensus. */
export function servePeers(deps: PeerServiceDeps): void {
  const service = new PeerService(deps);
  deps.transport.handle(PROTOCOL_IDS.cluster, { onRequest: (request) => service.answer(request) });
}

class PeerService {
  readonly #deps: PeerServiceDeps;
  readonly #prober: AddressProber;

  constructor(deps: PeerServiceDeps) {
    this.#deps = deps;
    this.#prober = new AddressProber(deps.transport);
  }

  async answer({ peerId, body }: IncomingRequest): Promise<Uint8Array> {
    const { identity, transport, clock, rotator, registry, isInitialized } = this.#deps;
    const message = mustDecode(decodeClusterMessage, body, "invalid_request", "not a message of this protocol");
    switch (message.kind) {
      case "prepareInit":
        return encodeClusterMessageAnswer("prepareInit", await this.#prepareMember(message));
      case "joinAsLearner":
        if (message.node.peerId !== peerId) {
          throw new AspenError("forbidden", "a node can only ask to join itself, under its own peer id");
        }
        return encodeClusterMessageAnswer("joinAsLearner", await this.#addLearner(message));
      case "describe": {
        const { nodeId, clusterId } = identity;
        const { localPeerId } = transport;
        const addresses = selectAddresses(transport.addresses);
        const description = { nodeId, peerId: localPeerId, addresses, isInitialized: isInitialized(), clusterId };
        return encodeClusterMessageAnswer("describe", description);
      }
      case "compareClocks": {
        const nowMs = clock.wallMs();
        return encodeClusterMessageAnswer("compareClocks", { receivedAtMs: nowMs, answeredAtMs: nowMs });
      }
      case "holdSecrets":
        return encodeClusterMessageAnswer("holdSecrets", { isHolding: await rotator.hold(message.secrets) });
      case "report":
        registry.receive(peerId, message);
        return encodeClusterMessageAnswer("report", undefined);
      case "tryAddresses":
        return encodeClusterMessageAnswer("tryAddresses", await this.#prober.probe(peerId, message.addresses));
      case "listFeatures":
        return encodeClusterMessageAnswer("listFeatures", this.#features);
      case "keepBlob":
        await this.#largeValues.keep(peerId, message.blob, message.ticketId);
        return encodeClusterMessageAnswer("keepBlob", undefined);
      case "collectMemberBlobs":
        return encodeClusterMessageAnswer("collectMemberBlobs", await this.#largeValues.collectHere(message.isDryRun));
      case "deleteMemberBlob":
        return encodeClusterMessageAnswer("deleteMemberBlob", await this.#largeValues.deleteHere(message.hash));
      case "verifyMemberBlobs":
        return encodeClusterMessageAnswer("verifyMemberBlobs", this.#largeValues.verifyHere(message.isStarting));
      case "hasDocumentContent": {
        const hasContent = this.#deps.documents?.hasContent(message) === true;
        return encodeClusterMessageAnswer("hasDocumentContent", hasContent);
      }
      case "requestComparison":
        await this.#comparison.begin();
        return encodeClusterMessageAnswer("requestComparison", undefined);
      case "expectComparison":
        return encodeClusterMessageAnswer("expectComparison", this.#comparison.expect(message.comparisonId));
      case "getChecksum":
        return encodeClusterMessageAnswer("getChecksum", this.#comparison.checksumOf(message.comparisonId));
    }
  }

  get #features(): readonly string[] {
    const { largeValues, documents, writeLevel } = this.#deps;
    return [
      ...FEATURES,
      ...writeLevel.features,
      ...(largeValues?.features ?? []),
      ...(documents === undefined ? [] : [DOCUMENTS]),
    ];
  }

  get #comparison(): StateComparison {
    const { comparison } = this.#deps;
    if (comparison === undefined) throw new AspenError("unsupported", "this node does not compare its state");
    return comparison;
  }

  get #largeValues(): LargeValues {
    const { largeValues } = this.#deps;
    if (largeValues === undefined) throw new AspenError("unsupported", "this node stores no large values");
    return largeValues;
  }

  #addLearner({ node }: JoinAsLearnerMessage): ReturnType<ClusterController["addLearner"]> {
    const { controller, logger } = this.#deps;
    logger.log("info", "a node asks to join", { nodeId: node.nodeId, peerId: node.peerId });
    return controller.addLearner(node);
  }

  /** A node without a cluster agrees to one founding membership, and to being added as a learner. */
  async #prepareMember({ clusterId, membership }: PrepareInitMessage): Promise<PrepareInitAnswer> {
    const { identity, isInitialized, founding } = this.#deps;
    if (clusterId !== identity.clusterId) {
      return { kind: "refused", code: "forbidden", reason: "this node belongs to another cluster" };
    }
    const record = membership.nodes.find((candidate) => candidate.nodeId === identity.nodeId);
    if (record?.peerId !== identity.peerId) {
      return { kind: "refused", code: "invalid_request", reason: "the membership does not name this node" };
    }
    if (membership.learners.includes(identity.nodeId)) return { kind: "accepted" };
    if (isInitialized()) {
      return { kind: "refused", code: "already_initialized", reason: "this node belongs to a cluster already" };
    }
    this.#deps.formation.assertFounding(membership);
    const refusal = await founding.agree(membership);
    if (refusal !== undefined) return { kind: "refused", code: "already_initialized", reason: refusal };
    return { kind: "accepted" };
  }
}
