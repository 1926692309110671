import { resolve } from "node:path";
import { currentSeries, historyOf, type Series, type StoredBackup } from "@aspenjs/data-directory/internal";
import { destinationAddressOf, type BackupCatalog } from "@aspenjs/data-directory/internal/fs";
import { formatBytes, formatDuration, printable } from "@aspenjs/operator/internal";
import { createSystemClock } from "@aspenjs/runtime/system";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Report } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { printFromCatalog } from "./read-catalog.ts";
import { readSeriesChanges, seriesLines, type SeriesChanges } from "./series-changes.ts";

export function backupListCommand(): AspenCommand {
  return new AspenCommand("ls")
    .alias("list")
    .summary("list the automatic backups at a destination")
    .description(
      "Lists the automatic backups at a destination, with the newest first, and does not check them. The backups of one\n" +
        'cluster are a series. A restore takes the one that is marked "latest". If several clusters use the destination, the\n' +
        'newest of each is a "candidate", and you choose one as DESTINATION/NAME.\n' +
        "For each series it sums up the files of changes: the moment that a restore reaches, the command for that, other\n" +
        "branches, and gaps. In JSON, that is the field changes of the series' newest backup.",
    )
    .argument("<destination>", "a directory, or s3://BUCKET/FOLDER", argParser(parsePath))
    .examples(["aspen backup ls .", "in the directory of the backups"])
    .run((invocation, argument: string) => {
      const { host } = invocation;
      const isDirectory = destinationAddressOf(argument).kind === "directory";
      const to = isDirectory ? resolve(host.workingDirectory, argument) : argument;
      return printFromCatalog(invocation, to, listReport);
    });
}

async function listReport({ destination, all }: BackupCatalog, signal: AbortSignal): Promise<Report> {
  const backups = newestFirst(all);
  const current = currentSeries(all);
  const headOf = (series: Series): StoredBackup | undefined =>
    (current.includes(series) ? historyOf(all, series) : series.backups)[0];
  const seriesByHead = new Map(all.map((series) => [headOf(series), series]));
  /** Each series by the name of the backup with which its restore begins, in the order of the rows. */
  const summaries = new Map<string, { readonly series: Series; readonly changes: SeriesChanges }>();
  for (const backup of backups) {
    const series = seriesByHead.get(backup);
    if (series === undefined) continue;
    summaries.set(backup.name, { series, changes: await readSeriesChanges(destination, backup, signal) });
  }
  const wallMs = createSystemClock().wallMs();
  const location = printable(destination.location);
  const heads = current.map((series) => headOf(series)?.name);
  const mark = heads.length === 1 ? "latest" : "candidate";
  const rows = backups.map(({ name, seriesId, createdMs, byteLength }) => ({
    name,
    series: seriesId,
    created: new Date(createdMs).toISOString(),
    ageMs: Math.round(wallMs - createdMs),
    byteLength,
    restore: heads.includes(name) ? mark : null,
    changes: summaries.get(name)?.changes ?? null,
    unreadable: summaries.get(name)?.series.unreadable.map((file) => ({ ...file })) ?? [],
  }));
  const warnings = all.flatMap(({ unreadable }) => unreadable.map(({ problem }) => `warning: ${printable(problem)}`));
  return {
    json: rows,
    jsonLines: rows,
    table: ({ style }) => {
      if (rows.length === 0) return [`${location} has no automatic backups`, ...warnings].join("\n");
      // The table is not cut to the terminal's width, because people copy the names.
      const table = itemTable(
        rows,
        { style },
        {
          CREATED: ({ created }) => created,
          AGE: right(({ ageMs }) => (ageMs < 0 ? "in the future" : formatDuration(ageMs))),
          SIZE: right(({ byteLength }) => formatBytes(byteLength)),
          SERIES: ({ series }) => series.slice(0, 8),
          RESTORE: ({ restore }) => restore ?? "",
          NAME: ({ name }) => name,
        },
      );
      const lines = [...summaries].flatMap(([name, { series, changes }]) =>
        seriesLines(series, changes, location, heads.length === 1 && heads[0] === name),
      );
      const choice = `${heads.length} clusters have backups here; choose one as ${location}/NAME, with the command of its series`;
      return [table, "", ...lines.map(printable), ...warnings, ...(heads.length === 1 ? [] : [choice])].join("\n");
    },
    raw: () => rows.map(({ name }) => `${name}\n`).join(""),
  };
}

/** Orders the backups as a restore would try them. Times only order unrelated series, because a clock may be wrong. */
function newestFirst(all: readonly Series[]): readonly StoredBackup[] {
  const newestMs = ({ backups }: Series): number => backups[0]?.createdMs ?? 0;
  const byTime = all.toSorted((one, other) => newestMs(other) - newestMs(one));
  const ofHistories = currentSeries(byTime).flatMap((series) => historyOf(all, series));
  return [...new Set([...ofHistories, ...byTime.flatMap((series) => [...series.backups, ...historyOf(all, series)])])];
}
