import { AspenError } from "@aspenjs/runtime";
import { DOCUMENTS } from "../../core/network/features.ts";
import type { PeerHandlers } from "../../core/network/peer-service.ts";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { Needs } from "../../foundation/feature.ts";
import type { LargeValues } from "../blobs/large-values.ts";
import { documentHandlers } from "./document-handlers.ts";
import { NodeDocuments } from "./node-documents.ts";

type DocumentNeeds = Needs<"documentFiles" | "blobStore" | "space" | "discovery" | "faults" | "revoked" | "config"> &
  Needs<"raft" | "state" | "transport" | "directory" | "peers" | "unauthenticated" | "clock" | "random" | "logger"> &
  Needs<"clientState" | "fence" | "identity">;

/** Adds documents to a node. Without `documentFiles`, the node rejects all requests about them. */
export function documentsFeature(node: DocumentNeeds, { largeValues }: { largeValues: LargeValues | undefined }) {
  const documents =
    node.documentFiles &&
    new NodeDocuments({
      ...node,
      files: node.documentFiles,
      isLeading: () => node.raft.view.role === "leader",
      blobStore: node.blobStore,
      exchange: largeValues?.exchange,
      largeValues,
      logger: node.logger.child({ part: "documents" }),
      onReader: (peerId) => {
        node.directory.noteDocumentReader(peerId);
        node.unauthenticated.remove(peerId);
      },
    });
  return {
    name: "documents",
    // A collection of blobs asks the documents which ones they need, so it starts after them and stops before them.
    async start() {
      await documents?.start();
      largeValues?.collector.start();
    },
    async stop() {
      await largeValues?.collector.stop();
      await documents?.stop();
    },
    handlers: documentHandlers(documents && { ...node, documents }),
    peerHandlers: {
      hasDocumentContent: async (question) => (await documents?.hasContent(question)) === true,
      digestDocuments: async (question) => {
        if (documents === undefined) throw new AspenError("unsupported", "this node has no documents");
        return Array.from(await documents.differences.digestsBelow(question.prefix), ([prefix, digest]) => ({
          prefix,
          digest,
        }));
      },
    } satisfies Partial<PeerHandlers>,
    offers: documents === undefined ? [] : [DOCUMENTS],
    leaderDuty: (term: LeaderTerm) => documents?.transfers.begin(term),
    documents,
  };
}
