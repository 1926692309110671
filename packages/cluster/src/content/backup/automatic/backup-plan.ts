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
 */
import type { Random } from "@aspenjs/api";
import {
  backupOfName,
  currentSeries,
  markersAround,
  mayHaveSecret,
  replacedBy,
  rivalsOf,
  type Marker,
  type Series,
} from "@aspenjs/data-directory/internal";
import type { BackupLedger, LedgerBackup } from "@aspenjs/protocol/internal";
import { bytesToHex } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import type { Liveness } from "./marker-watch.ts";
import { timing } from "./timing.ts";

export interface BackupView {
  readonly ledger: BackupLedger | undefined;
  readonly all: readonly Series[];
  readonly livenessOf: (marker: Marker) => Liveness;
  readonly clusterId: string;
  readonly secretName: string;
  /** Whether the user has chosen to start without the data of the backups at the destination. */
  readonly isStartedEmpty: boolean;
  readonly logTimeMs: number;
  readonly everyMs: number;
}

export type BackupPlan =
  | { readonly kind: "storeLedger"; readonly ledger: BackupLedger }
  /** The cluster was restored by command, and cannot tell yet whether its original still serves. */
  | { readonly kind: "watch" }
  | { readonly kind: "drill" }
  | { readonly kind: "storeRecord"; readonly own: OwnSeries }
  | Upload
  | { readonly kind: "verify"; readonly ledger: BackupLedger; readonly backup: LedgerBackup }
  /** The newest backup is intact, so the leader removes old ones. It makes the next one after `dueInMs`. */
  | { readonly kind: "prune"; readonly own: Series; readonly dueInMs: number; readonly upload: Upload };

export interface Upload {
  readonly kind: "upload";
  readonly ledger: BackupLedger;
  readonly number: number;
}

type OwnSeries = Series & { readonly record: NonNullable<Series["record"]> };

const SERIES_ID_BYTES = 8;

export function newLedger(clusterId: string, random: Pick<Random, "bytes">): BackupLedger {
  const seriesId = bytesToHex(random.bytes(SERIES_ID_BYTES));
  const empty = { origin: undefined, damaged: [], replaces: [], begun: undefined, verified: undefined };
  return { clusterId, seriesId, role: "writer", watched: undefined, ...empty };
}

export function planBackup(view: BackupView, random: Pick<Random, "bytes">): BackupPlan {
  const { ledger, all, clusterId, logTimeMs, everyMs } = view;
  if (ledger?.clusterId !== clusterId) return planSeries(view, newLedger(clusterId, random));
  if (ledger.role === "drill") return all.length > 0 ? { kind: "drill" } : store({ ...ledger, role: "writer" });
  const { begun, verified } = ledger;
  const own = ownSeriesOf(view, ledger);
  const lastNumber = backupOfName(begun?.name)?.number ?? 0;
  if (own.backups.some(({ name, number }) => number >= lastNumber && name !== begun?.name)) {
    // Another copy of this state has made a backup that the ledger does not know (KAB4).
    return store({ ...newLedger(clusterId, random), origin: verified?.name });
  }
  const stored = all.find(({ id }) => id === own.id)?.record;
  if (JSON.stringify(stored) !== JSON.stringify(own.record)) return { kind: "storeRecord", own };
  const upload = { kind: "upload", ledger, number: lastNumber + 1 } as const;
  if (begun === undefined || !all.some(({ backups }) => backups.some(({ name }) => name === begun.name))) return upload;
  if (begun.name !== verified?.name) return { kind: "verify", ledger, backup: begun };
  // A restore would choose a rival's backup without asking unless this cluster has a current one too.
  const current = currentSeries(all);
  const isPassedOver =
    !current.some(({ id }) => id === own.id) && currentSeries(all, own).some((each) => isOfSameService(each, view));
  const dueInMs = verified.logTimeMs + everyMs - logTimeMs;
  return { kind: "prune", own, dueInMs: isPassedOver ? 0 : dueInMs, upload };
}

/** Begins the series of a cluster that is new, or was restored by command, or was recovered. */
function planSeries(
  { ledger: inherited, all, logTimeMs, secretName, isStartedEmpty }: BackupView,
  ledger: BackupLedger,
): BackupPlan {
  if (inherited === undefined) {
    return store({ ...ledger, replaces: isStartedEmpty ? replacedBy(all, secretName, undefined) : [] });
  }
  const origin = inherited.begun?.name ?? inherited.origin;
  const markers = markersAround(
    all,
    all.find(({ id }) => id === inherited.seriesId),
  );
  const { role, watched } = inherited;
  if (role !== "drill" && watched === undefined && markers.length > 0) {
    // The ledger remembers the markers, because each instance may live shorter than the wait for them.
    return store({ ...inherited, watched: { hashes: markers.map(hashOf), logTimeMs } });
  }
  const isUnchanged = (marker: Marker): boolean => watched?.hashes.includes(hashOf(marker)) === true;
  // Nodes without a leader do not count, because they are what a recovery leaves behind.
  const isServed = markers.some((marker) => marker.state !== "leaderless" && !isUnchanged(marker));
  if (role === "drill" || isServed) return store({ ...ledger, origin, role: "drill" });
  if (markers.some(isUnchanged) && logTimeMs - (watched?.logTimeMs ?? 0) < timing.silenceMs) return { kind: "watch" };
  return store({ ...ledger, origin, replaces: replacedBy(all, secretName, origin) });
}

/** Says which other cluster uses the destination, if one runs or has current backups there. */
export function rivalProblem(view: BackupView, location: string): string | undefined {
  const { ledger, all, livenessOf, clusterId } = view;
  if (ledger?.clusterId !== clusterId || ledger.role === "drill") return undefined;
  const own = ownSeriesOf(view, ledger);
  const current = currentSeries(all, own);
  const isRunning = ({ markers }: Series): boolean =>
    markers.some((marker) => marker.state !== "restoring" && livenessOf(marker) === "running");
  const isChild = ({ record }: Series): boolean => backupOfName(record?.origin)?.seriesId === own.id;
  const rival = rivalsOf(all, own).find((each) => isRunning(each) || isChild(each) || current.includes(each));
  if (rival === undefined) return undefined;
  const isParent = backupOfName(ledger.origin)?.seriesId === rival.id;
  const other = isParent
    ? "the cluster from which this one was restored or copied has run again, and"
    : isChild(rival)
      ? "another cluster was restored or copied from this one, and"
      : "another cluster";
  return (
    `${other} also uses ${location} for backups. Neither removes the other's, but a restore may have to ask which one is meant. ` +
    `Stop the cluster whose data you can lose, and move its files away: this cluster has aspen-${own.id}*, and the other aspen-${rival.id}*`
  );
}

/** Whether another series may have this cluster's secret, so that a restore could choose it. */
function isOfSameService(series: Series, { ledger, secretName }: BackupView): boolean {
  return series.id !== ledger?.seriesId && mayHaveSecret(series, secretName);
}

function ownSeriesOf({ all, secretName }: BackupView, { seriesId: id, origin, replaces }: BackupLedger): OwnSeries {
  const { backups = [], markers = [] } = all.find((series) => series.id === id) ?? {};
  return { id, backups, markers, record: { secretName, origin, replaces } };
}

function hashOf({ text }: Marker): string {
  return bytesToHex(sha256(text));
}

function store(ledger: BackupLedger): BackupPlan {
  return { kind: "storeLedger", ledger };
}
