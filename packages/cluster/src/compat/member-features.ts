import type { NodeRecord } from "@aspenjs/ports";
import { ifUnknownRequest } from "@aspenjs/protocol/internal";

interface FeatureSource {
  listFeatures(member: NodeRecord): Promise<readonly string[]>;
}

/**
 * Asks a member for the names of its features. A member of release 0.1.0 does not know the request, and has none.
 * @throws AspenError if the member does not respond, or rejects the request for any other reason
 */
export function featuresOfMember(peers: FeatureSource, member: NodeRecord): Promise<readonly string[]> {
  return peers.listFeatures(member).catch(ifUnknownRequest([]));
}
