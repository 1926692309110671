import { serviceOf, type Service } from "../../tasks/service.ts";
import type { OwnSpaceDeps } from "./own-space.ts";
import type { SpaceGuard } from "./space-guard.ts";

/**
 * Starts and stops the guard of disk space. The guard itself is created before the features, because Raft asks it for
 * room.
 */
export function spaceFeature(
  space: SpaceGuard,
  measureDocuments: OwnSpaceDeps["measureDocuments"] | undefined,
): Service {
  if (measureDocuments !== undefined) space.countDocuments(measureDocuments);
  return serviceOf("disk space", space);
}
