import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { ClientEntrance } from "../../clients/client-entrance.ts";
import type { PeerHandlers } from "../../core/network/peer-service.ts";
import type { Needs } from "../../foundation/feature.ts";
import type { Handlers } from "../../foundation/request-handlers.ts";
import type { PeerRecords } from "../../membership/peers/peer-records.ts";
import type { RegistryKeeper } from "../../membership/registry/registry-keeper.ts";
import { serviceOf } from "../../tasks/service.ts";
import { LargeValues } from "./large-values.ts";
import type { ReferencedBlobs } from "./referenced-blobs.ts";

type BlobNeeds = Needs<"blobStore" | "space" | "measureDisk" | "observation" | "discovery" | "faults"> &
  Pick<PeerRecords, "roster"> &
  Needs<"nodeId" | "raft" | "state" | "transport" | "directory" | "peers" | "config" | "clock" | "logger">;

/** Documents store their large values as blobs, so they have a say in who reads a blob and in when it is removed. */
interface DocumentsWithBlobs {
  readonly sync: { mayRead(peerId: PeerId, hash: string): boolean };
  protectContent(): Promise<void>;
}

interface Uses {
  readonly clients: ClientEntrance;
  readonly registry: Pick<RegistryKeeper, "list">;
  readonly references: ReferencedBlobs | undefined;
  readonly documents: () => DocumentsWithBlobs | undefined;
}

/** After a member has been away for this long, other members take over storing its blobs. */
const LOST_MS = 600_000;

/** Adds large values to a node. Without a blob store, the node rejects all requests about them. */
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

function createLargeValues(node: BlobNeeds, { registry, references, documents }: Uses): LargeValues | undefined {
  const { blobStore, raft, clock, observation } = node;
  if (blobStore === undefined || references === undefined) return undefined;
  return new LargeValues({
    ...node,
    store: blobStore,
    references,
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
