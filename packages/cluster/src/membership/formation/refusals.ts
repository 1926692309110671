/** This file has the errors that say why an instance cannot open. Any advice that can lose data says what it loses. */
import { shortAddress } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

export const NEVER_MERGED =
  "Clusters are never merged, so keep all directories until you know which data you need. Then stop all instances of the other " +
  "cluster; if you start them with empty directories, the service loses the data of that cluster";

/** Why empty instances bootstrap no cluster after they have met a permanent learner with data at this address. */
export function survivorText(address: string): string {
  return (
    `the instance at ${address} has "voter: false" and holds the data of a cluster, so this one neither founds a cluster nor ` +
    "restores a backup. Start the voters with their directories. If those are lost for good, stop all instances, run " +
    '"aspen-node recover --new-cluster" on the directory of that instance, which loses the writes that it has missed, and start it ' +
    "as before. Then start all others with empty directories. To give up its data instead, leave that instance stopped"
  );
}

export function refusal(code: AspenError["code"], message: string, details = {}): AspenError {
  return new AspenError(code, message, { retryable: false, details });
}

export function removedError(): AspenError {
  return refusal(
    "forbidden",
    "this node was removed from its cluster. To join again, keep this directory elsewhere and start with an empty one. The " +
      "cluster has all keys; that loses only large values and changes of documents that no other member has got",
  );
}

/** The error for a node that a cluster does not know. @param by the address of the node that passed on the denial */
export function unknownToClusterError(by: string): AspenError {
  return refusal(
    "forbidden",
    `the cluster at ${by} does not know this node. Keep this directory: if that cluster was founded while the instances of this ` +
      "one were stopped, it lacks their data. In that case stop its instances, and start those of this cluster first. If an operator " +
      "has removed this node instead, it can join with an empty directory, which loses what only this one has",
  );
}

/** The error for two clusters that share a secret. @param problem names the two sides, as the subject of the message */
export function otherClusterError(problem: string): AspenError {
  return refusal("conflict", `${problem} belong to different clusters with the same secret. ${NEVER_MERGED}`, {
    reason: "otherCluster",
  });
}

export function cloneError(address: string): AspenError {
  return new AspenError(
    "conflict",
    `the node at ${shortAddress(address)} runs on a clone of this directory. Keep the directory with the data that you need, ` +
      "and start the other node with an empty one, which loses what was written only to that clone",
  );
}
