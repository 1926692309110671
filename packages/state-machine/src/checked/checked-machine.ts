/**
 * The state machine as a user gets it, around that of either backend. A node uses the backend's machine directly.
 * SPEC.md has the invariants, MU1 and MU2.
 */
import { copyData, copyLogEntry, copyLogId } from "@aspenjs/codec/internal";
import type { KeyValueStateMachine, SqlReader } from "@aspenjs/kv";
import { assertSqlQuery } from "@aspenjs/kv/internal";
import type { LogId } from "@aspenjs/ports";
import { A_SIGNAL, anArray, anExactObject, aNumber, matching, optional, TIMER_MS_MAX } from "@aspenjs/runtime/internal";
import type { ArgumentCheck } from "@aspenjs/runtime/internal";
import { checkAmount, checkInteger, checkScanQuery, checkText, LOG, orderError } from "./arguments.ts";
import { checkedReader, checkedSource, receiveChecked } from "./checked-snapshots.ts";

const checkLimit: ArgumentCheck = (value, name) => (value === Infinity ? undefined : checkInteger(value, name));
const checkBounds = anExactObject({ lower: checkText, upper: optional(checkText) });
const checkReading = anExactObject({
  sql: checkText,
  parameters: anArray(matching("null, a boolean, a number, a bigint, text or bytes", (value) => value !== undefined)),
  keyPrefixes: anArray(checkText),
  appliedIndexMin: checkInteger,
  nowMs: optional(aNumber({ max: Number.MAX_SAFE_INTEGER })),
  deadlineMs: aNumber({ max: TIMER_MS_MAX }),
  signal: optional(A_SIGNAL),
});

/** The parameters of the methods that return at once. A backend need not have all of these methods. */
const READS = {
  // A text that cannot be a key, such as one with a lone surrogate, finds no entry.
  get: { key: matching("a string", (value) => typeof value === "string") },
  scan: { query: checkScanQuery },
  scanSystem: { bounds: checkBounds, limit: checkLimit },
  firstDeadlines: { countMax: checkLimit, byMs: checkAmount },
  lease: { leaseId: checkInteger },
  savedLease: { leaseId: checkInteger },
  leases: { after: checkInteger, limit: checkLimit },
  leasesDueBy: { logTimeMs: checkAmount, limit: checkLimit },
  leaseKeys: { leaseId: checkInteger, limit: checkLimit },
  changesFrom: { revision: checkInteger, bytesMax: checkAmount },
  markDamaged: { message: checkText },
} satisfies Partial<Record<keyof KeyValueStateMachine, Readonly<Record<string, ArgumentCheck>>>>;

/** The methods that have no parameters, and resolve to data. */
const TASKS = ["flush", "sync", "reclaimSpace", "checksum", "takeSnapshot", "close"] as const;

const FIELDS = [
  ...(["appliedState", "latestSnapshot", "revision", "firstRevision", "logTimeMs"] as const),
  ...(["damage", "fault", "space", "appliesBatches"] as const),
];

type Listed = keyof typeof READS | (typeof TASKS)[number] | (typeof FIELDS)[number];
type Method = (...args: unknown[]) => unknown;

/** Returns a machine with the same members, which checks its arguments, and shares no memory with its caller. */
export function checkedMachine(machine: KeyValueStateMachine): KeyValueStateMachine {
  const { sql } = machine;
  const openReader = machine.openReader?.bind(machine);
  // The type makes the compiler ask for each member that is in none of the lists above.
  const others: { [Name in keyof Required<Omit<KeyValueStateMachine, Listed>>]: KeyValueStateMachine[Name] } = {
    apply: checkedApply(machine),
    receiveSnapshot: (meta) => receiveChecked(machine, meta),
    async openSnapshot() {
      const source = await machine.openSnapshot();
      return source === undefined ? undefined : checkedSource(source);
    },
    openReader: openReader && (async () => checkedReader(await openReader())),
    sql: sql && checkedSql(sql),
  };
  const checked: Record<string, unknown> = Object.fromEntries(
    Object.entries(others).filter(([name]) => name in machine),
  );
  const call = (name: string, args: unknown[]): unknown => (Reflect.get(machine, name) as Method).apply(machine, args);
  for (const [name, parameters] of Object.entries(READS).filter(([key]) => key in machine)) {
    const checks = Object.entries<ArgumentCheck>(parameters);
    checked[name] = (...args: unknown[]) => {
      for (const [position, [parameter, check]] of checks.entries()) check(args[position], parameter);
      // `Infinity` means no bound, but SQLite takes only integers.
      return copyData(
        call(
          name,
          args.map((value) => (value === Infinity ? Number.MAX_SAFE_INTEGER : value)),
        ),
      );
    };
  }
  for (const name of TASKS.filter((key) => key in machine)) checked[name] = async () => copyData(await call(name, []));
  for (const name of FIELDS.filter((key) => key in machine)) {
    Object.defineProperty(checked, name, { get: () => copyData(machine[name]), enumerable: true, configurable: true });
  }
  return checked as unknown as KeyValueStateMachine;
}

function checkedApply(machine: KeyValueStateMachine): KeyValueStateMachine["apply"] {
  /** The last entry of the newest call, until that call settles. The machine may not have applied it yet. */
  let pending: LogId | undefined;
  return async (given) => {
    LOG.entries(given, "entries");
    const entries = given.map(copyLogEntry);
    const error = orderError(pending ?? machine.appliedState.lastApplied, entries);
    if (error !== undefined) {
      // A machine that has stopped reports its fault, because that is why the entries before these are missing.
      const probed = await machine.apply([]);
      if (probed.kind === "applied") throw error;
      return copyData(probed);
    }
    const last = entries.at(-1);
    const own = last && copyLogId(last);
    pending = own ?? pending;
    try {
      return copyData(await machine.apply(entries));
    } finally {
      if (pending === own) pending = undefined;
    }
  };
}

function checkedSql(reader: SqlReader): SqlReader {
  return {
    async read(reading) {
      checkReading(reading, "reading");
      const { sql, appliedIndexMin, nowMs = 0, deadlineMs, signal } = reading;
      const [parameters, keyPrefixes] = [copyData(reading.parameters), [...reading.keyPrefixes]];
      assertSqlQuery(sql, parameters);
      return reader.read({
        sql,
        parameters,
        keyPrefixes,
        appliedIndexMin,
        nowMs,
        deadlineMs,
        ...(signal && { signal }),
      });
    },
  };
}
