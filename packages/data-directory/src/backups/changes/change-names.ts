/**
 * The names of files of changes. They do not begin with `FILE_PREFIX`, so the regular poll of a destination does not
 * list them: a busy cluster writes 900 of them in an hour.
 */
import type { BackupDestination, DestinationFile } from "@aspenjs/ports";
import type { ChangePosition } from "@aspenjs/protocol/internal";

/** What the name of a file of changes says. */
export interface ChangeName {
  readonly seriesId: string;
  /** The latest full backup that was begun before the file. */
  readonly backupNumber: number;
  readonly from: ChangePosition;
  readonly to: ChangePosition;
  /** When the writer of the file applied its last revision. */
  readonly momentMs: number;
}

export type StoredChanges = ChangeName & DestinationFile;

const NUMBER_DIGITS = 10;
/** The digits of the largest safe integer. With a fixed width, the names of a series sort by revision. */
const REVISION_DIGITS = 16;
const DATE_MS_MAX = Date.UTC(9999, 0);
const POSITION = String.raw`(\d{16})-([\da-f]{16})`;
const CHANGE_NAME = new RegExp(
  String.raw`^aspen\.([\da-f]{16})-(\d{10})-${POSITION}-${POSITION}-(\d{8}t\d{9}z)-[\da-f]+\.changes$`,
);

/** Returns the start of the names of the files that follow a full backup, or any full backup of the series. */
export function changesPrefix(seriesId: string, backupNumber?: number): string {
  return `aspen.${seriesId}-${backupNumber === undefined ? "" : `${String(backupNumber).padStart(NUMBER_DIGITS, "0")}-`}`;
}

/** Formats a moment in ISO 8601. */
export function dateOfMoment(momentMs: number): string {
  return new Date(Math.min(Math.max(0, momentMs), DATE_MS_MAX)).toISOString();
}

/** @param nonce hex digits that make the name unique, so that no file is written twice */
export function changeName({ seriesId, backupNumber, from, to, momentMs }: ChangeName, nonce: string): string {
  const ends = [from, to].map(({ revision, hash }) => `${String(revision).padStart(REVISION_DIGITS, "0")}-${hash}`);
  const time = dateOfMoment(momentMs).replaceAll(/[-:.]/g, "").toLowerCase();
  return `${changesPrefix(seriesId, backupNumber)}${ends.join("-")}-${time}-${nonce}.changes`;
}

/** Returns `undefined` for a name that `changeName` does not make. */
export function changesOfName(name: string): ChangeName | undefined {
  const [, seriesId, number, fromRevision, fromHash = "", toRevision, toHash = "", time] = CHANGE_NAME.exec(name) ?? [];
  if (seriesId === undefined || time === undefined) return undefined;
  const momentMs = Date.parse(time.replace(/(\d{4})(\d\d)(\d\d)t(\d\d)(\d\d)(\d\d)(\d{3})z/, "$1-$2-$3T$4:$5:$6.$7Z"));
  const from = { revision: Number(fromRevision), hash: fromHash };
  const to = { revision: Number(toRevision), hash: toHash };
  if (Number.isNaN(momentMs) || to.revision <= from.revision) return undefined;
  return { seriesId, backupNumber: Number(number), from, to, momentMs };
}

/** Returns the files of changes among these, in the order of their names. */
export function changesAmong(files: readonly DestinationFile[]): readonly StoredChanges[] {
  const stored = files.flatMap((file) => {
    const named = changesOfName(file.name);
    return named === undefined ? [] : { ...named, ...file };
  });
  return stored.sort((left, right) => (left.name < right.name ? -1 : 1));
}

/** Lists the files that follow full backups with numbers below this one. @throws AspenError as the destination */
export async function listFilesBefore(
  destination: BackupDestination,
  { seriesId, number }: { readonly seriesId: string; readonly number: number },
  signal: AbortSignal,
): Promise<readonly string[]> {
  const prefix = changesPrefix(seriesId);
  const names = (await destination.list(prefix, signal)).map(({ name }) => name);
  return names.filter((name) => Number(/^\d{10}(?=-)/.exec(name.slice(prefix.length))?.[0]) < number).sort();
}
