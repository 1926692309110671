/** What `aspen backup ls` says about the changes that follow the backups of a series. */
import {
  branchEndsOf,
  changesAmong,
  changesPrefix,
  documentsOfName,
  gapsOf,
  readBackupStart,
  type Series,
  type StoredBackup,
} from "@aspenjs/data-directory/internal";
import { formatBytes, formatCount } from "@aspenjs/operator/internal";
import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";

/** The field `changes` of the JSON output. */
export type SeriesChanges = {
  /** The files of changed documents count too. */
  readonly fileCount: number;
  readonly documentFileCount: number;
  readonly byteLength: number;
  /** The moment up to which a restore gets, if all files are intact. */
  readonly reaches: string;
  /** The `NAME` with which `aspen-node restore DESTINATION/NAME` gets there. */
  readonly restoreName: string;
  /** The last file of each branch after the newest backup. A restore follows the first. */
  readonly branches: readonly { readonly name: string; readonly reaches: string }[];
  readonly gaps: readonly { readonly after: string; readonly before: string; readonly stopsRestore: boolean }[];
  /** Why the newest backup does not show where the changes continue it. */
  readonly problem: string | null;
};

const LINES_MAX = 10;

export async function readSeriesChanges(
  destination: BackupDestination,
  newest: StoredBackup,
  signal: AbortSignal,
): Promise<SeriesChanges> {
  const listed = await destination.list(changesPrefix(newest.seriesId), signal);
  const files = changesAmong(listed);
  const start =
    files.length === 0
      ? undefined
      : await readBackupStart(destination, newest, signal).catch((error: unknown) => {
          if (signal.aborted || !(error instanceof AspenError)) throw error;
          return error;
        });
  const root = start instanceof AspenError ? undefined : start?.root;
  const ends = root === undefined ? [] : branchEndsOf(files, root);
  const [last] = ends;
  const reachedRevision = last?.to.revision ?? root?.revision ?? Infinity;
  return {
    fileCount: listed.length,
    documentFileCount: listed.filter(({ name }) => documentsOfName(name) !== undefined).length,
    byteLength: listed.reduce((sum, { byteLength }) => sum + byteLength, 0),
    reaches: dateOf(Math.max(newest.createdMs, last?.momentMs ?? 0)),
    restoreName: (last ?? newest).name,
    branches: ends.map(({ name, momentMs }) => ({ name, reaches: dateOf(momentMs) })),
    gaps: gapsOf(files, root).map(({ afterMs = newest.createdMs, next }) => ({
      after: dateOf(afterMs),
      before: dateOf(next.momentMs),
      stopsRestore: next.from.revision > reachedRevision,
    })),
    problem: start instanceof AspenError ? `${newest.name} cannot be read: ${start.message}` : null,
  };
}

/** @param isLatest whether a restore takes this series unless it is given a name */
export function seriesLines({ id }: Series, changes: SeriesChanges, location: string, isLatest: boolean): string[] {
  const { fileCount, documentFileCount, byteLength, reaches, restoreName, branches, gaps, problem } = changes;
  const ofDocuments = documentFileCount === 0 ? "" : ` (${formatCount(documentFileCount)} for documents)`;
  const files = `${formatCount(fileCount)} ${fileCount === 1 ? "file" : "files"} of changes${ofDocuments}, ${formatBytes(byteLength)}`;
  const heading = `series ${id.slice(0, 8)}: ${fileCount === 0 ? "no files of changes" : files}`;
  if (problem !== null) return [heading, `  ${problem}`];
  const gapLines = gaps.toReversed().map(({ after, before, stopsRestore }) => {
    const effect = stopsRestore ? "no restore gets past it" : "it matters only for --at";
    return `  a gap between ${after} and ${before}; ${effect}`;
  });
  const branchLines = branches
    .slice(1)
    .map((end) => `  another branch reaches ${end.reaches}: ${location}/${end.name}`);
  const source = isLatest && branches.length <= 1 ? location : `${location}/${restoreName}`;
  return [
    heading,
    `  a restore reaches ${reaches}, and loses later writes: aspen-node restore ${source} --data-dir DIR`,
    ...shortened(branchLines),
    ...(branchLines.length === 0
      ? []
      : ['  nodes that stop store some changes twice; "aspen backup verify" tells that from two copies of a cluster']),
    ...shortened(gapLines),
  ];
}

function shortened(lines: readonly string[]): readonly string[] {
  const moreCount = lines.length - LINES_MAX;
  return moreCount > 0 ? [...lines.slice(0, LINES_MAX), `  and ${moreCount} more, which -o json lists`] : lines;
}

function dateOf(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
