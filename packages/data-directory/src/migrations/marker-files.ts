/**
 * Reads the files `aspen-SERIES.NODE.marker`, which a node of release 0.7.0 rewrote as its heartbeat. Release 0.8.0 wrote
 * them beside its life files. Nodes no longer write them, but a destination may still have some.
 *
 * A marker counts as a heartbeat only if its node has no life files. So a restore waits for a cluster that may still
 * run, and the leader removes a marker that stays unchanged, as it does with any heartbeat.
 */
import { FILE_PREFIX, fieldsOf, type HeartbeatState } from "../backups/destination-files.ts";

export interface MarkerOwner {
  readonly seriesId: string;
  readonly nodeId: number;
}

export function markerName({ seriesId, nodeId }: MarkerOwner): string {
  return `${FILE_PREFIX}${seriesId}.${nodeId}.marker`;
}

/** Returns `undefined` for a name that `markerName` does not make. */
export function ownerOfMarker(name: string): MarkerOwner | undefined {
  const [, seriesId, nodeId] = /^aspen-([\da-f]{16})\.(\d+)\.marker$/.exec(name) ?? [];
  return seriesId === undefined ? undefined : { seriesId, nodeId: Number(nodeId) };
}

/** A damaged marker counts as `serving`, the state that blocks the most actions of other nodes. */
export function stateOfMarker(text: string): HeartbeatState {
  const { state } = fieldsOf(text);
  return state === "leaderless" || state === "restoring" ? state : "serving";
}
