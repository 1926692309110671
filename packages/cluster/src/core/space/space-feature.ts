import type { NodeDocuments } from "../../content/documents/node-documents.ts";
import type { Needs } from "../../foundation/feature.ts";
import { serviceOf, type Service } from "../../tasks/service.ts";

/**
 * Starts and stops the guard of disk space. The guard itself is created before the features, because Raft asks it for
 * room.
 */
export function spaceFeature(
  { space }: Needs<"space">,
  { documents }: { documents: NodeDocuments | undefined },
): Service {
  if (documents !== undefined) space.countDocuments(() => documents.measure());
  return serviceOf("disk space", space);
}
