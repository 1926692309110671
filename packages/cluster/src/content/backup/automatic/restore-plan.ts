/**
 * Decides what empty nodes do that would found a cluster.
 *
 * Invariants
 * KAR1  They found an empty cluster only if the destination has answered, and has no backup and no running node.
 * KAR2  They restore nothing while a marker of that data may still change.
 * KAR3  They pass over a backup only if it was read twice, and was damaged both times.
 */
import {
  historyOf,
  markersAround,
  restorableSeries,
  type Marker,
  type Series,
  type StoredBackup,
} from "@aspenjs/data-directory/internal";
import type { Liveness } from "./marker-watch.ts";
import { timing } from "./timing.ts";

export interface RestoreView {
  readonly location: string;
  readonly all: readonly Series[];
  readonly livenessOf: (marker: Marker) => Liveness;
  readonly secretName: string;
  readonly mayRestore: boolean;
  /** What is wrong with each backup that has proved to be damaged, by its name. */
  readonly damage: ReadonlyMap<string, string>;
}

export type RestorePlan =
  | { readonly kind: "found" }
  | { readonly kind: "restore"; readonly backup: StoredBackup }
  | { readonly kind: "wait"; readonly reason: string };

const OTHER_CHOICES = 'to start empty, set backups.restore to "none"; or use another destination in backups.to';

export function planRestore(view: RestoreView): RestorePlan {
  const { location, all, secretName, mayRestore, damage } = view;
  const candidates = restorableSeries(all, secretName);
  const [series] = candidates;
  if (candidates.length > 1) {
    return wait(
      `${location} has backups of ${candidates.length} clusters, and any of them could be the latest. List them with ` +
        `"aspen backup ls", and restore one with "aspen-node restore", or move the files of the others away. That loses the data of the others; ${OTHER_CHOICES}`,
    );
  }
  const history = series === undefined ? [] : historyOf(all, series);
  const [newest] = history;
  if (newest !== undefined && !mayRestore) {
    return wait(
      `no instance has data, but ${location} has backups, the latest from ${newest.date}. ` +
        `To restore it, which loses all later writes, set backups.restore to "latest"; ${OTHER_CHOICES}`,
    );
  }
  const life = signOfLife(view, markersAround(all, series));
  if (life !== undefined) return wait(life);
  if (newest === undefined) return { kind: "found" };
  const backup = history.find(({ name }) => !damage.has(name));
  if (backup !== undefined) return { kind: "restore", backup };
  return wait(
    `no backup in ${location} is usable (${newest.name}: ${damage.get(newest.name)}). ` +
      `Put an intact copy there, and restart; ${OTHER_CHOICES}`,
  );
}

function signOfLife({ location, livenessOf }: RestoreView, markers: readonly Marker[]): string | undefined {
  const states = markers.flatMap((marker) => (livenessOf(marker) === "running" ? marker.state : []));
  if (states.includes("serving")) {
    return (
      `the cluster that backs up to ${location} is still running, so nothing is restored. ` +
      "If this instance belongs to it, check peers and the network; otherwise use another destination in backups.to"
    );
  }
  if (states.includes("leaderless")) {
    return (
      `an instance of the cluster that backs up to ${location} is still running, and its data is newer than any backup. If the ` +
      'voters are lost for good, run "aspen-node recover" on its directory. If you stop it instead, the writes since the backup are lost'
    );
  }
  if (states.includes("restoring")) return `another instance is restoring a backup from ${location}`;
  if (markers.every((marker) => livenessOf(marker) === "ended")) return undefined;
  return (
    `the cluster that backs up to ${location} may still be running. ` +
    `Keep this instance running: it goes on when that cluster has written nothing there for ${timing.silenceMs / 1_000} s`
  );
}

function wait(reason: string): RestorePlan {
  return { kind: "wait", reason };
}
