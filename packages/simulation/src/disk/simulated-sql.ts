import {
  compareKeys,
  limits,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type Revision,
  type SqlCell,
  type SqlReader,
  type SqlReading,
  type SqlReadResult,
} from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";

/** The only statement that simulated nodes answer: the entries between two keys. */
export const SCAN_IN_SQL =
  "SELECT key, value, version, create_revision, mod_revision, lease_id FROM kv WHERE key >= ? AND key < ? ORDER BY key";
const COLUMNS = ["key", "value", "version", "create_revision", "mod_revision", "lease_id"];
const EVERYTHING = {
  range: { kind: "prefix", prefix: "" },
  limit: limits.scanLimitMax,
  reverse: false,
  keysOnly: false,
  after: undefined,
} as const;

type Query = Pick<SqlReading, "sql" | "parameters" | "keyPrefixes">;

interface StateCopy {
  readonly appliedIndex: LogIndex;
  readonly revision: Revision;
  readonly logTimeMs: number;
  readonly entries: readonly KeyValueEntry[];
}

/**
 * Stands in for the process that answers a real node's SQL queries. That process guarantees only a minimal applied
 * index, so this class keeps answering from an old snapshot of the state for as long as that satisfies the index.
 */
export class SimulatedSql implements SqlReader {
  readonly #machine: KeyValueStateMachine;
  readonly #pace: () => Promise<void>;
  #copy: StateCopy | undefined;

  /** @param pace resolves after the simulated duration of a query; never if the process has ended */
  constructor(machine: KeyValueStateMachine, pace: () => Promise<void>) {
    this.#machine = machine;
    this.#pace = pace;
  }

  async read({ appliedIndexMin, ...query }: SqlReading): Promise<SqlReadResult> {
    const { start, end } = rangeOf(query);
    await this.#pace();
    if (this.#copy === undefined || this.#copy.appliedIndex < appliedIndexMin) this.#copy = this.#copyState();
    const { entries, ...label } = this.#copy;
    const found = entries.filter(({ key }) => compareKeys(key, start) >= 0 && compareKeys(key, end) < 0);
    return { columns: COLUMNS, rows: found.map(rowOf), ...label };
  }

  #copyState(): StateCopy {
    const { appliedState, revision, logTimeMs } = this.#machine;
    const { entries, isTruncated } = this.#machine.scan(EVERYTHING);
    assert(!isTruncated, "simulated clients write few keys");
    return { appliedIndex: appliedState.lastApplied.index, revision, logTimeMs, entries };
  }
}

function rangeOf({ sql, parameters: [start, end], keyPrefixes }: Query) {
  assert(sql === SCAN_IN_SQL && keyPrefixes.length === 0, "simulated clients send one statement, for all keys");
  assert(typeof start === "string" && typeof end === "string", "the statement takes two keys");
  return { kind: "range", start, end } as const;
}

function rowOf({ key, value, version, createRevision, modRevision, leaseId }: KeyValueEntry): readonly SqlCell[] {
  return [key, value, version, createRevision, modRevision, leaseId ?? null];
}

/** Turns a row of `SCAN_IN_SQL` into an entry. @throws AssertionFailure if the row has other columns */
export function entryOfRow([key, value, version, createRevision, modRevision, leaseId]: readonly SqlCell[]) {
  assert(typeof key === "string" && value instanceof Uint8Array, "a row starts with a key and a value");
  const numbers = [version, createRevision, modRevision].filter((cell) => typeof cell === "number");
  const [ofVersion = 0, ofCreate = 0, ofMod = 0] = numbers;
  assert(numbers.length === 3, "version and revisions are numbers");
  const lease = typeof leaseId === "number" ? { leaseId } : {};
  return { key, value, version: ofVersion, createRevision: ofCreate, modRevision: ofMod, ...lease };
}
