import { bytesToHex } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import type { ClusterSecret } from "./cluster-secret.ts";

/**
 * The public id of the cluster that starts with this secret. It says nothing of the secret, and is known before the
 * first node runs, so that tickets can be issued. The cluster keeps it when its secret is replaced.
 */
export function clusterIdOf(secret: ClusterSecret): string {
  return bytesToHex(sha256(`${secret.gossipTopic()}/cluster-id`)).slice(0, 32);
}
