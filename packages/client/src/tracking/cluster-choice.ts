/**
 * Decides which cluster a client with the secret uses. Several clusters can share one secret: a restored cluster and
 * the original, or two clusters that were bootstrapped separately.
 *
 * The client regularly contacts all nodes that it can find, which is called a _survey_. Each node that proves the
 * secret gives a _sighting_. A node _serves_ if it has just completed a linearizable read. SPEC.md has the invariants
 * CFO1, CFO2 and CFO3.
 */
import type { PeerId } from "@aspenjs/ports";

/** How long the client's cluster must have been down before the client leaves it. */
export const SILENCE_MS = 3_000;
/** How long another cluster must serve alone if the client's own may only be electing a leader or restarting. */
export const DOUBT_MS = 30_000;
const REMEMBERED_MAX = 64;

export interface ClusterIdentity {
  readonly clusterId: string;
  /**
   * Distinguishes clusters with the same id. It is missing if the node does not support `identify`, or its cluster has
   * no instances.
   */
  readonly foundingId: string | undefined;
  /** The cluster's members. The list is empty for a node that belongs to no cluster yet. */
  readonly peerIds: readonly PeerId[];
}

export interface Sighting extends ClusterIdentity {
  readonly isServing: boolean;
}

export interface Choice {
  readonly own: ClusterIdentity | undefined;
  /** Since when every survey has found no serving node of the client's own cluster. */
  readonly downSinceMs: number | undefined;
  /** The only other cluster that has served in every survey since `sinceMs`. */
  readonly candidate?: { readonly cluster: ClusterIdentity; readonly sinceMs: number };
  /** The clusters that have served at the same time as the client's own cluster. */
  readonly rivals: readonly ClusterIdentity[];
  readonly left: readonly ClusterIdentity[];
}

export type Verdict = "serving" | "replaced" | "waiting" | "ambiguous" | "onlyLeft";

export const NO_CHOICE: Choice = { own: undefined, downSinceMs: undefined, rivals: [], left: [] };

/** Without both founding ids, only a common member shows that two nodes have the same history. */
export function isSameCluster(known: ClusterIdentity | undefined, seen: ClusterIdentity): boolean {
  if (known?.clusterId !== seen.clusterId) return false;
  if (known.foundingId !== undefined && seen.foundingId !== undefined) return known.foundingId === seen.foundingId;
  return seen.peerIds.some((peerId) => known.peerIds.includes(peerId));
}

/** @param busyPeerIds the peers that are connected, but have not answered the survey */
export function choose(
  before: Choice,
  sightings: readonly Sighting[],
  busyPeerIds: readonly PeerId[],
  nowMs: number,
): { readonly choice: Choice; readonly verdict: Verdict } {
  const { own, rivals, left } = before;
  const serving = clustersOf(sightings.filter(({ isServing }) => isServing));
  const seen = serving.find((each) => isSameCluster(own, each));
  if (seen !== undefined) {
    const known = clustersOf([...rivals, ...serving.filter((each) => each !== seen)]).slice(-REMEMBERED_MAX);
    return { choice: { own: updated(own, seen), downSinceMs: undefined, rivals: known, left }, verdict: "serving" };
  }
  const choice = { own, rivals, left, downSinceMs: before.downSinceMs ?? nowMs };
  const [next, another] = serving.filter((each) => !isAmong(left, each));
  if (next === undefined) return { choice, verdict: serving.length > 0 ? "onlyLeft" : "waiting" };
  if (another !== undefined) return { choice, verdict: "ambiguous" };
  if (own === undefined) return { choice: { ...NO_CHOICE, own: next }, verdict: "serving" };
  const mayLive = isAmong(sightings, own) || own.peerIds.some((peerId) => busyPeerIds.includes(peerId));
  const sinceMs = before.candidate && isSameCluster(before.candidate.cluster, next) ? before.candidate.sinceMs : nowMs;
  // One survey is never enough, because the client's own network may have come back in the middle of it.
  const isDue =
    mayLive || isAmong(rivals, next)
      ? nowMs - sinceMs >= DOUBT_MS
      : nowMs > sinceMs && nowMs - choice.downSinceMs >= SILENCE_MS;
  if (!isDue) return { choice: { ...choice, candidate: { cluster: next, sinceMs } }, verdict: "waiting" };
  return { choice: { ...NO_CHOICE, own: next, left: [...left, own].slice(-REMEMBERED_MAX) }, verdict: "replaced" };
}

function isAmong(clusters: readonly ClusterIdentity[], cluster: ClusterIdentity): boolean {
  return clusters.some((each) => isSameCluster(each, cluster));
}

function updated(
  known: ClusterIdentity | undefined,
  { clusterId, foundingId, peerIds }: ClusterIdentity,
): ClusterIdentity {
  return { clusterId, foundingId: foundingId ?? known?.foundingId, peerIds };
}

/** Returns one identity for each cluster. */
function clustersOf(identities: readonly ClusterIdentity[]): ClusterIdentity[] {
  const clusters: ClusterIdentity[] = [];
  for (const seen of identities) {
    const position = clusters.findIndex((known) => isSameCluster(known, seen));
    clusters[position < 0 ? clusters.length : position] = updated(clusters[position], seen);
  }
  return clusters;
}
