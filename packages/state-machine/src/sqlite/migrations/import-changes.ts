/**
 * Imports the files `state.sqlite.changes-*` of an earlier release into a state file of format 5.
 *
 * A torn tail cannot always be told from damage, so the import never assumes that the files are complete. It finds the
 * last position for which they prove the whole state. The log must supply the entries after it.
 */
import type { LogId, LogIndex } from "@aspenjs/ports";
import type { Database } from "better-sqlite3";
import { entryChecksum } from "../database/checksums.ts";
import { readNumber } from "../database/state-schema.ts";
import { statementRunner, type Cell } from "../database/statements.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import { framesAfter, type Frame } from "./change-files.ts";

/**
 * The import uses a large page cache. Its rows come in no order, so SQLite would otherwise write a page for each of
 * them.
 */
const IMPORT_CACHE_KIBIBYTES = 262_144;

interface FlushSummary {
  readonly position: LogId;
  /** The numbers of this flush's first and last frame, counted over all files of changes. */
  readonly firstFrame: number;
  readonly lastFrame: number;
  readonly revision: number;
  /** For each frame of rows, the lowest and highest flush number of its rows. Both are zero without rows. */
  readonly rowFrames: readonly (readonly [lowest: number, highest: number])[];
}

export interface ImportPlan {
  readonly from: LogId;
  /** The last entry of the state after the import. `undefined` when the file needs changes that are lost. */
  readonly through: LogIndex | undefined;
  readonly flushes: readonly FlushSummary[];
}

/** Finds out which flushes in the files of changes can be imported. It changes no file. */
export function planImport(database: Database): ImportPlan {
  const sql = "SELECT log_term, log_index, revision, (SELECT log_index FROM merging) FROM applied";
  const row = database.prepare<[], [number, number, number, number | null]>(sql).raw().get();
  if (row === undefined) throw new CorruptStateError("the applied position is missing");
  const [term, index, revision, mergingIndex] = row;
  const from = { term, index };
  const whole = summarize(framesAfter(database.name, from));
  const flushes = hasAllRows(whole, revision) ? whole : [];
  const through = flushes.at(-1)?.position.index ?? index;
  // An interrupted merge has left entries up to `mergingIndex` in the file, so the import must reach at least that far.
  return { from, through: through >= (mergingIndex ?? 0) ? through : undefined, flushes };
}

/**
 * Imports the planned flushes in one transaction. That moves the state past the start of the files of changes, so a
 * crash cannot make them be imported twice.
 */
export function importChanges(database: Database, { from, flushes }: ImportPlan): void {
  const run = statementRunner(database);
  const remove = database.prepare<[string]>("DELETE FROM entries WHERE key = ?");
  const save = database.prepare<Cell[]>(
    "INSERT INTO entries (create_revision, mod_revision, version, lease_id, crc32, value, key) " +
      "VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT (key) DO UPDATE SET (create_revision, mod_revision, version, lease_id, " +
      "crc32, value) = (excluded.create_revision, excluded.mod_revision, excluded.version, excluded.lease_id, " +
      "excluded.crc32, excluded.value)",
  );
  const cacheSize = readNumber(database, "cache_size");
  database.pragma(`cache_size = -${IMPORT_CACHE_KIBIBYTES}`);
  database.transaction(() => {
    let frameNumber = 0;
    let next = 0;
    for (const frame of framesAfter(database.name, from)) {
      const flush = flushes[next];
      frameNumber += 1;
      if (flush === undefined || frame === undefined || frameNumber < flush.firstFrame) continue;
      if (frameNumber === flush.lastFrame) next += 1;
      if (frame.kind === "statements") frame.statements.forEach(run);
      if (frame.kind !== "rows") continue;
      for (const { key, entry } of frame.rows) {
        if (entry === undefined) remove.run(key);
        else {
          const { createRevision, modRevision, version, leaseId = null, value } = entry;
          save.run(createRevision, modRevision, version, leaseId, entryChecksum(entry), value, key);
        }
      }
    }
    if (next < flushes.length) throw new CorruptStateError("the files of changes have changed while they were read");
    database.exec("DELETE FROM merging");
  })();
  database.pragma(`cache_size = ${cacheSize}`);
}

function summarize(frames: Iterable<Frame | undefined>): readonly FlushSummary[] {
  const flushes: FlushSummary[] = [];
  let lastFrame = 0;
  let firstFrame = 1;
  let rowFrames: [number, number][] = [];
  let applied: readonly Cell[] | undefined;
  for (const frame of frames) {
    lastFrame += 1;
    if (frame?.kind === "statements") applied ??= frame.statements.find(([name]) => name === "saveApplied");
    else if (frame?.kind === "rows") {
      const numbers = frame.rows.map(({ flushNumber }) => flushNumber).sort((left, right) => left - right);
      rowFrames.push([numbers[0] ?? 0, numbers.at(-1) ?? 0]);
    } else {
      if (frame !== undefined) {
        if (applied?.[2] !== frame.position.index) break;
        flushes.push({ position: frame.position, firstFrame, lastFrame, revision: Number(applied[3]), rowFrames });
      }
      firstFrame = lastFrame + 1;
      rowFrames = [];
      applied = undefined;
    }
  }
  return flushes;
}

/**
 * Whether the flushes contain every changed row. To shorten its files, the earlier release could replace the oldest
 * ones by a flush without rows. The following flushes then saved the old rows again, a part each. Only a later flush
 * that has new rows alone shows that none is missing.
 */
function hasAllRows([first, ...later]: readonly FlushSummary[], revision: number): boolean {
  if (first === undefined || first.rowFrames.length > 0 || first.revision === revision) return true;
  let highest = 0;
  return later.some(({ rowFrames }, place) => {
    const hasNewRowsOnly = rowFrames.every(([lowest]) => lowest > highest);
    highest = Math.max(highest, ...rowFrames.map(([, number]) => number));
    return place > 0 && hasNewRowsOnly;
  });
}
