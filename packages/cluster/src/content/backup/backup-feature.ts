import type { ClientEntrance } from "../../clients/client-entrance.ts";
import type { Needs } from "../../foundation/feature.ts";
import type { Service } from "../../tasks/service.ts";
import type { LargeValues } from "../blobs/large-values.ts";
import type { NodeDocuments } from "../documents/node-documents.ts";
import { serveBackups } from "./backup-service.ts";

export function backupFeature(
  node: Needs<"identity" | "software" | "state" | "clock" | "peerLogger">,
  uses: { clients: ClientEntrance; largeValues: LargeValues | undefined; documents: NodeDocuments | undefined },
): Service {
  serveBackups({
    ...node,
    transport: uses.clients.local,
    access: uses.clients.access,
    blobs: uses.largeValues,
    documents: uses.documents,
    get clusterId() {
      return node.identity.clusterId;
    },
    release: node.software?.release ?? "unknown",
    logger: node.peerLogger.child({ part: "backup" }),
  });
  return { name: "backup" };
}
