/**
 * The names and contents of the files at a destination of backups. The backups of one cluster are a series. A series
 * also has one record, which says where it comes from, files that name its secrets, and the life files of
 * its running nodes (see `life-files.ts`).
 * BACKUPS.md of `@aspenjs/cluster` describes the format.
 */
import type { BackupDestination } from "@aspenjs/ports";
import { isErrorOf } from "@aspenjs/runtime/internal";

export const FILE_PREFIX = "aspen-";

/** The fields that are encoded in the file name of a backup. */
export interface BackupName {
  readonly name: string;
  readonly seriesId: string;
  /** Orders the backups of a series. Their times do not, because a clock may be wrong. */
  readonly number: number;
  /** The backup has every write that was acknowledged before this time. */
  readonly createdMs: number;
  /** The same time in ISO 8601. */
  readonly date: string;
}

export interface SeriesRecord {
  /** The public name of the cluster's secret when the record was written. */
  readonly secretName: string;
  /** The backup of another series that the cluster continues. */
  readonly origin: string | undefined;
  /**
   * The newest backup of each series whose place the cluster has taken. After a restore or a recovery it also has the
   * id of each series whose cluster must not go on.
   */
  readonly replaces: readonly string[];
}

/** The fields that are encoded in the name of a secret file. The content of that file is never read. */
export interface SecretFile {
  readonly seriesId: string;
  /** The public name of the secret. */
  readonly secretName: string;
  readonly status: "configured" | "generated" | "retired";
}

/** The state that a node reports in its heartbeat. */
export type HeartbeatState = "serving" | "leaderless" | "restoring";

const FORMAT = 1;
const NUMBER_DIGITS = 10;
const DATE_MS_MAX = Date.UTC(9999, 0);
const BACKUP_NAME = /^aspen-([\da-f]{16})-(\d{10})-(\d{4})(\d\d)(\d\d)t(\d\d)(\d\d)(\d\d)(\d{3})z\.backup$/;

export function backupName(seriesId: string, number: number, createdMs: number): string {
  const date = new Date(Math.min(Math.max(0, createdMs), DATE_MS_MAX)).toISOString();
  const time = date.replaceAll(/[-:.]/g, "").toLowerCase();
  return `${backupPrefix(seriesId)}${String(number).padStart(NUMBER_DIGITS, "0")}-${time}.backup`;
}

/** Returns the prefix of the names of a series' backups. It does not match the record or the secret files. */
export function backupPrefix(seriesId: string): string {
  return `${FILE_PREFIX}${seriesId}-`;
}

export function isSeriesId(text: string): boolean {
  return /^[\da-f]{16}$/.test(text);
}

export function recordName(seriesId: string): string {
  return `${FILE_PREFIX}${seriesId}.json`;
}

export function secretFileName({ seriesId, secretName, status }: SecretFile): string {
  return `${FILE_PREFIX}${seriesId}.${secretName}.${status}`;
}

/** Returns `undefined` for a name that `secretFileName` does not make. */
export function secretFileOfName(name: string): SecretFile | undefined {
  const [, seriesId, secretName, status] = /^aspen-([\da-f]{16})\.([\da-f]{32})\.([a-z]+)$/.exec(name) ?? [];
  const isStatus = status === "configured" || status === "generated" || status === "retired";
  return isStatus && seriesId !== undefined && secretName !== undefined ? { seriesId, secretName, status } : undefined;
}

/** Returns `undefined` for a name that `backupName` does not make. */
export function backupOfName(name = ""): BackupName | undefined {
  const [, seriesId, number] = BACKUP_NAME.exec(name) ?? [];
  if (seriesId === undefined) return undefined;
  const date = name.replace(BACKUP_NAME, "$3-$4-$5T$6:$7:$8.$9Z");
  const createdMs = Date.parse(date);
  return Number.isNaN(createdMs) ? undefined : { name, seriesId, number: Number(number), createdMs, date };
}

/** Returns `undefined` for a name that `recordName` does not make. */
export function seriesOfRecord(name: string): string | undefined {
  return /^aspen-([\da-f]{16})\.json$/.exec(name)?.[1];
}

/** Writes a record, or a secret file or life file (without fields). @throws AspenError as the destination */
export function writeSmallFile(
  destination: BackupDestination,
  name: string,
  fields: SeriesRecord | undefined,
  signal: AbortSignal,
): Promise<void> {
  async function* content(): AsyncGenerator<Uint8Array, void> {
    yield new TextEncoder().encode(`${JSON.stringify({ format: FORMAT, ...fields })}\n`);
  }
  return destination.write(name, content(), signal);
}

/** Returns `undefined` if the text is no record. The series then replaces no other, so a restore does not guess. */
export function recordOfText(text: string): SeriesRecord | undefined {
  const { secretName, origin, replaces } = fieldsOf(text);
  if (typeof secretName !== "string" || !(origin === undefined || typeof origin === "string")) return undefined;
  const areNames = Array.isArray(replaces) && replaces.every((name) => typeof name === "string");
  return areNames ? { secretName, origin, replaces } : undefined;
}

/** Parses the text of a small file. A damaged file has no fields. */
export function fieldsOf(text: string): Readonly<Record<string, unknown>> {
  try {
    const fields = Object(JSON.parse(text)) as Record<string, unknown>;
    return fields["format"] === FORMAT ? fields : {};
  } catch (error) {
    if (isErrorOf(error, SyntaxError)) return {};
    throw error;
  }
}
