/**
 * Lets scans skip "runs": ranges of consecutive keys that a memtable has deleted, but that the table below it (an older
 * memtable or the file) still has. Workers take keys from the front of a queue, so without this each of their scans
 * would read all keys that were taken since the last flush. After a mass expiry, one scan would read them for 300 ms.
 *
 * Invariants
 * MM4  Every key of the table below from the first to the last key of a run is deleted, or had expired when the run
 *      was found.
 */
import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";

/** Shorter runs of deleted keys are not remembered, because reading past them costs less than restarting a scan. */
const RUN_KEYS_MIN = 32;
const RUNS_MAX = 64;
/** A scan that has read this many deleted keys in a row finds the end of their run by counting keys instead. */
const READ_KEYS_MAX = 256;

/** What a scan needs of a memtable and the table below it. */
export interface ScannedTables {
  /** All four functions leave out the keys that have expired by this log time. */
  readonly expiredByMs: number;
  /** Reads the table below, in the direction of the scan. */
  read(bounds: KeyBounds): Iterable<KeyValueEntry>;
  isDeleted(key: string): boolean;
  /** Lists the deleted keys, in the direction of the scan. */
  deletedIn(bounds: KeyBounds): Iterable<string>;
  /** Counts the keys of the table below, without reading them. */
  countBelow(bounds: KeyBounds): number;
}

interface Run {
  first: string;
  last: string;
  readonly expiredByMs: number;
}

export class DeletedRuns {
  /** The known ranges of deleted keys, with the most recently used at the end. */
  #runs: Run[] = [];

  /**
   * Yields the entries of the table below that are not deleted. It jumps over known runs of deleted keys, and remembers new
   * ones.
   */
  *remaining(bounds: KeyBounds, isReverse: boolean, tables: ScannedTables): Generator<KeyValueEntry> {
    const { expiredByMs } = tables;
    let run: Run | undefined;
    let keyCount = 0;
    for (let unread: KeyBounds | undefined = bounds; unread !== undefined;) {
      const entries = tables.read(unread);
      unread = undefined;
      let readCount = 0;
      for (const entry of entries) {
        const { key } = entry;
        if (!tables.isDeleted(key)) {
          if (run !== undefined && keyCount >= RUN_KEYS_MIN) this.#keep(run);
          run = undefined;
          keyCount = readCount = 0;
          yield entry;
          continue;
        }
        const known = this.#runs.findLast((each) => each.expiredByMs <= expiredByMs && contains(each, key));
        const { first, last } = known ?? { first: key, last: key };
        run ??= { first, last, expiredByMs };
        if (isReverse) run.first = first;
        else run.last = last;
        keyCount += known === undefined ? 1 : RUN_KEYS_MIN;
        readCount += 1;
        if (known === undefined && readCount < READ_KEYS_MAX) continue;
        unread = beyond(run, bounds, isReverse);
        break;
      }
      if (run === undefined || unread === undefined || readCount < READ_KEYS_MAX) continue;
      run[isReverse ? "first" : "last"] = endOfRun(unread, isReverse, tables) ?? (isReverse ? run.first : run.last);
      unread = beyond(run, bounds, isReverse);
    }
    if (run !== undefined && keyCount >= RUN_KEYS_MIN) this.#keep(run);
  }

  #keep(run: Run): void {
    const others = this.#runs.filter(({ first, last }) => !contains(run, first) || !contains(run, last));
    this.#runs = [...others.slice(1 - RUNS_MAX), run];
  }
}

/**
 * Returns a key up to which all keys of the table below are deleted, from the start of the bounds in the direction of the
 * scan. That holds for the n-th deleted key if the table below has exactly n keys up to it. Doubling n finds a key in the
 * second half of the run. The result is `undefined` if the run is short.
 */
function endOfRun(bounds: KeyBounds, isReverse: boolean, tables: ScannedTables): string | undefined {
  let end: string | undefined;
  let count = 0;
  let probedCount = READ_KEYS_MAX;
  for (const key of tables.deletedIn(bounds)) {
    count += 1;
    if (count < probedCount) continue;
    const passed = isReverse ? { ...bounds, lower: key } : { ...bounds, upper: `${key}\u0000` };
    if (tables.countBelow(passed) !== count) break;
    end = key;
    probedCount *= 2;
  }
  return end;
}

function contains({ first, last }: Run, key: string): boolean {
  return compareKeys(key, last) <= 0 && compareKeys(key, first) >= 0;
}

/**
 * Returns the part of the bounds that lies beyond the run in the direction of the scan, or `undefined` if it is empty.
 */
function beyond({ first, last }: Run, { lower, upper }: KeyBounds, isReverse: boolean): KeyBounds | undefined {
  const rest = isReverse ? { lower, upper: first } : { lower: `${last}\u0000`, upper };
  return rest.upper === undefined || compareKeys(rest.lower, rest.upper) < 0 ? rest : undefined;
}
