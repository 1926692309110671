import { AspenError } from "@aspenjs/api";
import type { ClientEntrance } from "../../clients/client-entrance.ts";
import type { PeerHandlers } from "../../core/network/peer-service.ts";
import type { Needs } from "../../foundation/feature.ts";
import type { Handlers } from "../../foundation/request-handlers.ts";
import type { RegistryKeeper } from "../../membership/registry/registry-keeper.ts";
import { serviceOf } from "../../tasks/service.ts";
import type { NodeDocuments } from "../documents/node-documents.ts";
import { LargeValues } from "./large-values.ts";

type BlobNeeds = Needs<
  "blobStore" | "blobs" | "space" | "measureDisk" | "observation" | "discovery" | "faults" | "roster"
> &
  Needs<"nodeId" | "raft" | "state" | "transport" | "directory" | "peers" | "config" | "clock" | "logger">;

interface Uses {
  readonly clients: ClientEntrance;
  readonly registry: Pick<RegistryKeeper, "list">;
  readonly documents: () => NodeDocuments | undefined;
}

/** After a member has been away for this long, other members take over storing its blobs. */
const LOST_MS = 600_000;

/** Adds large values to a node. Without a blob store, the node refuses all requests about them. */
export function blobsFeature(node: BlobNeeds, uses: Uses) {
  const largeValues = createLargeValues(node, uses);
  largeValues?.serve(uses.clients.local, uses.clients.access);
  const blobs = (): LargeValues => {
    if (largeValues === undefined) throw new AspenError("unsupported", "this node stores no large values");
    return largeValues;
  };
  const handlers: Handlers<"blobs"> = {
    listBlobs: (request, { ticket }) => blobs().list(request, ticket),
    blobStatus: ({ hash }, { ticket }) => blobs().status(hash, ticket),
    deleteBlob: ({ hash }) => blobs().delete(hash),
    collectBlobs: ({ isDryRun }) => blobs().collect(isDryRun),
    verifyBlobs: ({ isStarting }) => blobs().verify(isStarting),
  };
  const peerHandlers = {
    keepBlob: ({ blob, ticketId }, { peerId }) => blobs().keep(peerId, blob, ticketId),
    collectMemberBlobs: ({ isDryRun }) => blobs().collectHere(isDryRun),
    deleteMemberBlob: ({ hash }) => blobs().deleteHere(hash),
    verifyMemberBlobs: ({ isStarting }) => blobs().verifyHere(isStarting),
  } satisfies Partial<PeerHandlers>;
  const offers = largeValues?.features ?? [];
  const onApplied = (): void => largeValues?.collector.noteApplied();
  return { ...serviceOf("large values", largeValues), handlers, peerHandlers, offers, onApplied, largeValues };
}

function createLargeValues(node: BlobNeeds, { registry, documents }: Uses): LargeValues | undefined {
  const { blobStore, blobs, raft, clock, observation } = node;
  if (blobStore === undefined || blobs === undefined) return undefined;
  return new LargeValues({
    ...node,
    store: blobStore,
    references: blobs,
    logger: node.logger.child({ part: "large values" }),
    leader: () => raft.view.leader,
    isLost: (nodeId) => {
      const member = registry.list().find((listed) => listed.nodeId === nodeId);
      const isAway = member?.status === "offline" || member?.status === "stopped";
      return isAway && clock.wallMs() - (member.lastSeenWallMs ?? 0) > LOST_MS;
    },
    isShared: (peerId, hash) => documents()?.sync.mayRead(peerId, hash) === true,
    protectDocuments: async () => await documents()?.protectContent(),
    content: node.discovery?.content,
    // A node that measures its disk needs no such check, because `SpaceGuard` keeps its reserve of free space.
    availableBytes: async () => (node.measureDisk ? undefined : observation?.diskAvailableBytes()),
  });
}
