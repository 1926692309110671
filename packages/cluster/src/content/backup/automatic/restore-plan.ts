/**
 * Decides what empty nodes do that would bootstrap a cluster.
 *
 * Invariants
 * KAR1  They bootstrap an empty cluster only if the destination has responded, and has no backup and no running node.
 * KAR2  They restore nothing while a heartbeat file of that data may still change.
 * KAR3  They pass over a backup only if it was read twice, and was damaged both times.
 * KAR5  They restore only a backup that belongs to their secret.
 */
import {
  currentSeries,
  hasRetired,
  historyOf,
  isForeign,
  heartbeatsAround,
  recordName,
  restorableBackups,
  restorableSeries,
  type Heartbeat,
  type OwnSecrets,
  type Series,
  type StoredBackup,
} from "@aspenjs/data-directory/internal";
import type { Liveness } from "./heartbeat-tracker.ts";
import { timing } from "../parts/timing.ts";

export interface RestoreView {
  readonly location: string;
  readonly all: readonly Series[];
  readonly livenessOf: (heartbeat: Heartbeat) => Liveness;
  readonly secrets: OwnSecrets;
  readonly mayRestore: boolean;
  /** What is wrong with each backup that has proved to be damaged, by its name. */
  readonly damage: ReadonlyMap<string, string>;
}

export type RestorePlan =
  | { readonly kind: "bootstrap" }
  | { readonly kind: "restore"; readonly backup: StoredBackup }
  | { readonly kind: "wait"; readonly reason: string };

const OTHER_CHOICES = 'to start empty, set backups.restore to "none"; or use another destination in backups.to';

export function planRestore(view: RestoreView): RestorePlan {
  const { location, all, secrets, mayRestore, damage } = view;
  const candidates = restorableSeries(all, secrets);
  const [series] = candidates;
  if (candidates.length > 1) {
    return wait(
      `${location} has backups of ${candidates.length} clusters, and any of them could be the latest${unreadableAmong(candidates)}. List them with ` +
        `"aspen backup ls", and restore one with "aspen-node restore", or move the files of the others away. That loses the data of the others; ${OTHER_CHOICES}`,
    );
  }
  const history = series === undefined ? [] : restorableBackups(all, series, secrets);
  const [newest] = history;
  const [other] = newest === undefined ? [...candidates, ...currentSeries(all)] : [];
  if (other !== undefined) return wait(otherSecretReason(view, other));
  if (newest !== undefined && !mayRestore) {
    return wait(
      `no instance has data, but ${location} has backups, the latest from ${newest.date}. ` +
        `To restore it, which loses all later writes, set backups.restore to "latest"; ${OTHER_CHOICES}`,
    );
  }
  const life = reasonToWait(view, heartbeatsAround(all, series));
  if (life !== undefined) return wait(life);
  if (newest === undefined) return { kind: "bootstrap" };
  const backup = history.find(({ name }) => !damage.has(name));
  if (backup !== undefined) return { kind: "restore", backup };
  const older = series && historyOf(all, series)[history.length];
  if (older !== undefined) {
    return wait(
      `the backups of this secret in ${location} are damaged (${newest.name}: ${damage.get(newest.name)}), and the ` +
        `older ones belong to another secret. ${byCommand(location)}; ${OTHER_CHOICES}`,
    );
  }
  return wait(
    `no backup in ${location} is usable (${newest.name}: ${damage.get(newest.name)}). ` +
      `Put an intact copy there, and restart; ${OTHER_CHOICES}`,
  );
}

/** Explains why the instance may restore none of the backups, of which this series has current ones (KAR5). */
function otherSecretReason({ location, all, secrets }: RestoreView, series: Series): string {
  const current = currentSeries(all);
  const command = `${byCommand(current.length === 1 ? location : `${location}/NAME`)}. "aspen backup ls" lists the backups; ${OTHER_CHOICES}`;
  if (current.some((each) => secrets.accepted.some((name) => hasRetired(each, name)))) {
    return (
      `the cluster that backs up to ${location} has retired the secret of this instance, so nothing is restored. ` +
      `Start this instance with the current secret. If that is lost, give it a new one. ${command}`
    );
  }
  const owner = isForeign(series, secrets)
    ? `belong to ${secrets.isConfigured ? "another secret" : "a configured secret, and this instance has none"}`
    : `may belong to another secret (${series.unreadable[0]?.problem ?? `${recordName(series.id)} is missing`})`;
  return `the backups in ${location} ${owner}, so nothing is restored. Check the secret and backups.to. ${command}`;
}

function byCommand(source: string): string {
  return (
    "To restore all the same, which loses all later writes, stop this instance, move its data directory DIR aside, " +
    `and run "aspen-node restore ${source} --data-dir DIR"`
  );
}

function unreadableAmong(all: readonly Series[]): string {
  const [file] = all.flatMap(({ unreadable }) => unreadable);
  return file === undefined ? "" : ` (${file.problem})`;
}

function reasonToWait({ location, livenessOf }: RestoreView, heartbeats: readonly Heartbeat[]): string | undefined {
  const states = heartbeats.flatMap((heartbeat) => (livenessOf(heartbeat) === "running" ? heartbeat.state : []));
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
  if (heartbeats.every((heartbeat) => livenessOf(heartbeat) === "ended")) return undefined;
  return (
    `the cluster that backs up to ${location} may still be running. ` +
    `Keep this instance running: it goes on when that cluster has written nothing there for ${timing.silenceMs / 1_000} s`
  );
}

function wait(reason: string): RestorePlan {
  return { kind: "wait", reason };
}
