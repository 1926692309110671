/**
 * Decides the leader's next step towards a backup. The ledger is what the cluster stores about its backups in the
 * replicated state, so each leader continues where the last one stopped.
 *
 * Invariants
 * KAB1  A backup is due one period of log time after the last verified one began.
 * KAB2  Old backups are removed only while the latest attempt is verified, and is at the destination.
 * KAB3  A drill, or a cluster that was restored while its original served, writes
 *       nothing to the original's destination.
 * KAB4  Two copies of one state, such as snapshots of a volume, do not continue one series.
 * KAB5  A cluster does not continue a series that belongs to another secret.
 * KRP3  A replaced cluster writes and removes nothing at the destination. If an operator resumes it, it begins a series
 *       that replaces its successors.
 */
import {
  backupOfName,
  currentSeries,
  isForeign,
  heartbeatsAround,
  missingSecretFiles,
  predecessorIdsOf,
  recordName,
  replacedBy,
  rivalsOf,
  secretNamesOf,
  sharesSecret,
  successorsOf,
  unreadableHeartbeatFiles,
  type Heartbeat,
  type OwnSecrets,
  type SecretFile,
  type Series,
} from "@aspenjs/data-directory/internal";
import type { BackupLedger, LedgerBackup } from "@aspenjs/protocol/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import { bytesToHex } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import type { Liveness } from "./heartbeat-tracker.ts";
import { timing } from "../parts/timing.ts";

/** Whether the cluster has committed that it was replaced, and whether an operator has resumed its series since. */
export type Standing = "serving" | "replaced" | "resumed";

export interface BackupView {
  readonly standing: Standing;
  readonly ledger: BackupLedger | undefined;
  readonly all: readonly Series[];
  readonly livenessOf: (heartbeat: Heartbeat) => Liveness;
  readonly clusterId: string;
  /** The secret that a new record names. */
  readonly secretName: string;
  readonly secrets: OwnSecrets;
  /** Whether the user has chosen to start without the data of the backups at the destination. */
  readonly isStartedEmpty: boolean;
  /** Whether files of changes cannot follow the latest backup. */
  readonly needsBackup: boolean;
  readonly logTimeMs: number;
  readonly everyMs: number;
}

export type BackupPlan =
  | { readonly kind: "storeLedger"; readonly ledger: BackupLedger }
  /** The cluster was restored by command, and cannot tell yet whether its original still serves. */
  | { readonly kind: "watch" }
  | { readonly kind: "drill" }
  | { readonly kind: "replaced"; readonly seriesId: string; readonly successorIds: readonly string[] }
  | { readonly kind: "storeSecrets"; readonly files: readonly SecretFile[] }
  | { readonly kind: "storeRecord"; readonly own: OwnSeries }
  | Upload
  | { readonly kind: "verify"; readonly ledger: BackupLedger; readonly backup: LedgerBackup }
  /** The newest backup is intact, so the leader removes old ones. It makes the next one after `dueInMs`. */
  | { readonly kind: "prune"; readonly own: OwnSeries; readonly dueInMs: number; readonly upload: Upload };

export interface Upload {
  readonly kind: "upload";
  readonly ledger: BackupLedger;
  readonly number: number;
}

export type OwnSeries = Series & { readonly record: NonNullable<Series["record"]> };

type SeriesView = Pick<BackupView, "ledger" | "all" | "clusterId" | "secretName" | "secrets">;

const SERIES_ID_BYTES = 8;

/** The series of a recovered cluster has this id, by which a node that has undone the recovery recognizes it. */
export function seriesIdOfCluster(clusterId: string): string {
  return bytesToHex(sha256(`series of ${clusterId}`).subarray(0, SERIES_ID_BYTES));
}

/** Returns the series whose restore or recovery has replaced this cluster. */
export function successorIdsOf(view: SeriesView): readonly string[] {
  const { ledger, all, clusterId, secrets } = view;
  if (ledger?.clusterId !== clusterId || ledger.role === "drill") return [];
  const own = ownSeriesOf(view, ledger);
  const complete = { ...own, secrets: [...own.secrets, ...missingSecretFiles(own, secrets)] };
  return successorsOf(all, complete, secrets).map(({ id }) => id);
}

export function newLedger(clusterId: string, random: Pick<Random, "bytes">): BackupLedger {
  const seriesId = bytesToHex(random.bytes(SERIES_ID_BYTES));
  const empty = { origin: undefined, damaged: [], replaces: [], begun: undefined, verified: undefined };
  return { clusterId, seriesId, role: "writer", watched: undefined, ...empty };
}

/** @throws AspenError `unavailable` if a heartbeat file that decides the plan cannot be read */
export function planBackup(view: BackupView, random: Pick<Random, "bytes">): BackupPlan {
  const { ledger, all, clusterId, logTimeMs, everyMs } = view;
  if (ledger?.clusterId !== clusterId) return planSeries(view, newLedger(clusterId, random));
  if (ledger.role === "drill") return all.length > 0 ? { kind: "drill" } : store({ ...ledger, role: "writer" });
  const { begun, verified } = ledger;
  if (view.standing === "resumed") {
    const origin = verified?.name;
    const replaces = replacedBy(all, view.secrets, origin, ledger.seriesId);
    return store({ ...newLedger(clusterId, random), origin, replaces });
  }
  const successorIds = successorIdsOf(view);
  if (view.standing === "replaced" || successorIds.length > 0) {
    return { kind: "replaced", seriesId: ledger.seriesId, successorIds };
  }
  const own = ownSeriesOf(view, ledger);
  const lastNumber = backupOfName(begun?.name)?.number ?? 0;
  if (own.backups.some(({ name, number }) => number >= lastNumber && name !== begun?.name)) {
    // Another copy of this state has made a backup that the ledger does not know (KAB4).
    return store({ ...newLedger(clusterId, random), origin: verified?.name });
  }
  const stored = all.find(({ id }) => id === own.id);
  if (stored !== undefined && isForeign(stored, view.secrets)) {
    // The nodes were started with another secret (KAB5). The old secret must not restore the outdated backups. If the
    // disks are copies, the original becomes current again with its next backup.
    const replaces = own.backups.slice(0, 1).map(({ name }) => name);
    return store({ ...newLedger(clusterId, random), origin: verified?.name, replaces });
  }
  const files = missingSecrets(view, own);
  if (files.length > 0) return { kind: "storeSecrets", files };
  const hasRecord = stored?.record !== undefined || own.unreadable.some(({ name }) => name === recordName(own.id));
  if (!hasRecord) return { kind: "storeRecord", own };
  const upload = { kind: "upload", ledger, number: lastNumber + 1 } as const;
  if (begun === undefined || !all.some(({ backups }) => backups.some(({ name }) => name === begun.name))) return upload;
  if (begun.name !== verified?.name) return { kind: "verify", ledger, backup: begun };
  // A restore would choose a rival's backup without asking unless this cluster has a current one too.
  const current = currentSeries(all);
  const isRival = (each: Series): boolean => each.id !== own.id && !isForeign(each, view.secrets);
  const isPassedOver =
    !current.some(({ id }) => id === own.id) && (own.backups.length > 0 || currentSeries(all, own).some(isRival));
  const dueInMs = view.needsBackup ? 0 : verified.logTimeMs + everyMs - logTimeMs;
  return { kind: "prune", own, dueInMs: isPassedOver ? 0 : dueInMs, upload };
}

/**
 * Returns the secrets with which the cluster claims other series than its own. They include only those retired secrets
 * that its own series names, because a copied disk also remembers the secrets of its original.
 */
export function secretsOfSeries({ secrets }: BackupView, own: Series): OwnSecrets {
  const named = secretNamesOf(own);
  return { ...secrets, retired: secrets.retired.filter((name) => named.includes(name)) };
}

/** Returns the secret files that the cluster's series lacks, and those that the series which it has replaced lack. */
function missingSecrets(view: BackupView, own: OwnSeries): readonly SecretFile[] {
  const { all } = view;
  const secrets = secretsOfSeries(view, own);
  const current = currentSeries(all, own);
  const replacedIds = new Set(own.record.replaces.map((name) => backupOfName(name)?.seriesId));
  const replaced = all.filter(
    (series) =>
      replacedIds.has(series.id) &&
      series.backups.length > 0 &&
      !current.includes(series) &&
      sharesSecret(series, secrets),
  );
  return [own, ...replaced].flatMap((series) => missingSecretFiles(series, secrets));
}

/** Begins the series of a cluster that is new, or was restored by command, or was recovered. */
function planSeries(
  { ledger: inherited, all, logTimeMs, secrets, isStartedEmpty }: BackupView,
  ledger: BackupLedger,
): BackupPlan {
  if (inherited === undefined) {
    return store({ ...ledger, replaces: isStartedEmpty ? replacedBy(all, secrets, undefined) : [] });
  }
  const origin = inherited.begun?.name ?? inherited.origin;
  const heartbeats = heartbeatsAround(
    all,
    all.find(({ id }) => id === inherited.seriesId),
  );
  const { role, watched } = inherited;
  const [unreadable] = role === "drill" ? [] : unreadableHeartbeatFiles(all);
  if (unreadable !== undefined) throw new AspenError("unavailable", unreadable.problem);
  if (role !== "drill" && watched === undefined && heartbeats.length > 0) {
    // The ledger remembers the heartbeat files, because each instance may live shorter than the wait for them.
    return store({ ...inherited, watched: { hashes: heartbeats.map(hashOf), logTimeMs } });
  }
  const isUnchanged = (heartbeat: Heartbeat): boolean => watched?.hashes.includes(hashOf(heartbeat)) === true;
  // Nodes without a leader do not count, because they are what a recovery leaves behind.
  const isServed = heartbeats.some((heartbeat) => heartbeat.state !== "leaderless" && !isUnchanged(heartbeat));
  if (role === "drill" || isServed) return store({ ...ledger, origin, role: "drill" });
  if (heartbeats.some(isUnchanged) && logTimeMs - (watched?.logTimeMs ?? 0) < timing.silenceMs) {
    return { kind: "watch" };
  }
  const derivedId = seriesIdOfCluster(ledger.clusterId);
  // A copy of this directory may have begun that series already.
  const isTaken = all.some(({ id, record }) => id === derivedId || record?.replaces.includes(derivedId) === true);
  const seriesId = isTaken ? ledger.seriesId : derivedId;
  return store({ ...ledger, seriesId, origin, replaces: replacedBy(all, secrets, origin, inherited.seriesId) });
}

/** Says which other cluster uses the destination, if one runs or has current backups there. */
export function rivalProblem(view: BackupView, location: string): string | undefined {
  const { ledger, all, livenessOf, clusterId } = view;
  if (ledger?.clusterId !== clusterId || ledger.role === "drill") return undefined;
  if (view.standing !== "serving" || successorIdsOf(view).length > 0) return undefined;
  const own = ownSeriesOf(view, ledger);
  const current = currentSeries(all, own);
  const isRunning = ({ heartbeats }: Series): boolean =>
    heartbeats.some((heartbeat) => heartbeat.state !== "restoring" && livenessOf(heartbeat) === "running");
  const isChild = ({ record }: Series): boolean => backupOfName(record?.origin)?.seriesId === own.id;
  const rival = rivalsOf(all, own).find((each) => isRunning(each) || isChild(each) || current.includes(each));
  if (rival === undefined) return undefined;
  const files = `this cluster has aspen-${own.id}*, and the other aspen-${rival.id}*`;
  if (predecessorIdsOf(own).includes(rival.id)) {
    return (
      `the cluster that this one has replaced runs again, and uses ${location}. It becomes read-only when it has a leader. ` +
      `Stop it, and keep its disks if you need its last writes: ${files}`
    );
  }
  const isParent = backupOfName(ledger.origin)?.seriesId === rival.id;
  if (isForeign(rival, view.secrets) && !isChild(rival) && !(isParent && isRunning(rival))) {
    return (
      `${location} also has the backups of a cluster with another secret, which this cluster neither restores nor removes. ` +
      `Give each cluster a destination of its own. If the other is gone and you can lose its data, move its files away: ${files}`
    );
  }
  const other = isParent
    ? "the cluster from which this one was restored or copied has run again, and"
    : isChild(rival)
      ? "another cluster was restored or copied from this one, and"
      : "another cluster";
  return (
    `${other} also uses ${location} for backups. Neither removes the other's, but a restore may have to ask which one is meant. ` +
    `Stop the cluster whose data you can lose, and move its files away: ${files}`
  );
}

function ownSeriesOf({ all, secretName }: SeriesView, { seriesId: id, origin, replaces }: BackupLedger): OwnSeries {
  const stored = all.find((series) => series.id === id);
  const record = { secretName: stored?.record?.secretName ?? secretName, origin, replaces };
  return { id, backups: [], heartbeats: [], secrets: [], unreadable: [], ...stored, record };
}

function hashOf({ text }: Heartbeat): string {
  return bytesToHex(sha256(text));
}

function store(ledger: BackupLedger): BackupPlan {
  return { kind: "storeLedger", ledger };
}
