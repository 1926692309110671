import type { Buffer } from "node:buffer";
import type { LeaseId } from "@aspenjs/kv";
import type { SavedLease } from "@aspenjs/kv-rules";
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { storedMembershipToRow } from "@aspenjs/codec/internal";
import type { LogId, LogIndex, StoredMembership } from "@aspenjs/ports";
import type { Database } from "better-sqlite3";
import type { ChangesOutline } from "../../history/change-history.ts";
import { stateMachineLimits } from "../../limits.ts";
import { leaseBindingProblem } from "../../snapshots/lease-bindings.ts";
import { readMembership } from "../../snapshots/membership-row.ts";
import type { ReplicaState, SavedState } from "../../replica-state.ts";
import { decodeSession, encodeSession, type SavedSession } from "../../sessions/session-row.ts";
import { ChangeTable, loadChanges, loadOutlines } from "./change-table.ts";
import { leaseKeyCounts } from "./entry-table.ts";
import { KeyBlockWriter } from "./entry-writer.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import {
  APPLIED_COLUMNS,
  changesCrc,
  contentCrc,
  LEASE_COLUMNS,
  matchesChecksum,
  plainBytes,
  withChecksum,
  type AppliedRow,
  type LeaseRow,
} from "./checksums.ts";
import { formatOf, VERIFIED_FORMAT } from "./state-schema.ts";
import { ROW_SUM, statementRunner, type BoundStatement } from "./statements.ts";

type ContentRow = [content: Buffer, crc: number];
type StateWith<Changes> = Omit<SavedState, "changes"> & { readonly changes: readonly Changes[] };

/** The stored state, in which the history has only the time and size of each revision, and not the changes. */
export type StateOutline = StateWith<ChangesOutline>;

/**
 * Produces the SQL statements that store everything but the entries: the applied position, which every flush updates,
 * the membership, one row per session and lease, and the history.
 */
export class StateTables {
  readonly #changes: ChangeTable;
  #appliedIndex: LogIndex;
  #membershipIndex: LogIndex;

  /** @param saved the state that the file has now */
  constructor(database: Database, saved: StateOutline) {
    this.#changes = new ChangeTable(database, saved.revision, saved.changes);
    this.#appliedIndex = saved.lastApplied.index;
    this.#membershipIndex = saved.membership.logId.index;
  }

  /**
   * Returns the statements that store what has changed since the last call. They capture the state of this moment, even
   * if it changes before they are iterated.
   */
  take(state: ReplicaState): Iterable<BoundStatement> {
    const { leases, sessions, lastApplied, membership } = state;
    const applied = appliedRow(lastApplied, state.revision, state.logTimeMs, leases.extendedAtMs);
    const positions: BoundStatement[] = [["saveApplied", ...applied, this.#appliedIndex]];
    if (membership.logId.index !== this.#membershipIndex) {
      const content = encodeMembership(membership);
      positions.push(["saveMembership", content, contentCrc(content)]);
    }
    const keyCounts = leases.saved().leases.map(({ leaseId }) => [leaseId, leases.keyCount(leaseId)] as const);
    const counts = [lastApplied.index, state.history.firstRevision, sessions.sessionIds().length, keyCounts.length];
    const summary: BoundStatement[] = [["saveSummary", summaryCrc(counts, keyCounts)]];
    this.#appliedIndex = lastApplied.index;
    this.#membershipIndex = membership.logId.index;
    return rowStatements({
      positions,
      summary,
      changes: this.#changes.take(state.history),
      sessions: Array.from(sessions.takeChanges(), (sessionId) => [sessionId, sessions.saved(sessionId)] as const),
      leases: Array.from(leases.takeChanges(), (leaseId) => [leaseId, leases.find(leaseId)] as const),
    });
  }
}

type KeyCounts = ReturnType<typeof leaseKeyCounts>;

/**
 * Computes the summary: a checksum over the numbers of rows. It reveals a missing row, which checksums of rows cannot.
 */
function summaryCrc(counts: readonly number[], keyCounts: KeyCounts): number {
  const bindings = keyCounts.reduce((sum, [leaseId, count]) => (sum + Math.imul(2 * leaseId + 1, count)) >>> 0, 0);
  return contentCrc(`${counts.join(" ")} ${bindings}`);
}

function summaryOf({ lastApplied, revision, changes, sessions, leases }: StateOutline, keyCounts: KeyCounts): number {
  const firstRevision = revision - changes.length + 1;
  return summaryCrc([lastApplied.index, firstRevision, sessions.length, leases.leases.length], keyCounts);
}

interface ChangedRows {
  readonly positions: readonly BoundStatement[];
  readonly summary: readonly BoundStatement[];
  readonly changes: Iterable<BoundStatement>;
  /** The changed sessions by id. The session is `undefined` if it has ended. */
  readonly sessions: readonly (readonly [number, SavedSession | undefined])[];
  readonly leases: readonly (readonly [LeaseId, SavedLease | undefined])[];
}

function* rowStatements({ positions, summary, changes, sessions, leases }: ChangedRows): Generator<BoundStatement> {
  yield* positions;
  yield* changes;
  for (const [sessionId, session] of sessions) {
    if (session === undefined) yield ["deleteSession", sessionId];
    else {
      const content = encodeSession(session);
      yield ["saveSession", sessionId, content, contentCrc(content)];
    }
  }
  for (const [leaseId, lease] of leases) {
    yield lease === undefined ? ["deleteLease", leaseId] : ["saveLease", ...leaseRow(lease)];
  }
  // The summary is saved last, because its statement adds up the checksums of the sessions and leases saved above.
  yield* summary;
}

/** Fills the tables of a new file, without its entries. Sessions are not stored: a new file has none. */
export function insertState(database: Database, saved: Omit<SavedState, "sessions">): void {
  const { lastApplied, membership, revision, logTimeMs, leases, changes } = saved;
  database
    .prepare<AppliedRow>(`INSERT INTO applied (id, ${APPLIED_COLUMNS}) VALUES (1, ?, ?, ?, ?, ?, ?)`)
    .run(...appliedRow(lastApplied, revision, logTimeMs, leases.extendedAtMs));
  const content = encodeMembership(membership);
  database.prepare("INSERT INTO membership (id, content, crc32) VALUES (1, ?, ?)").run(content, contentCrc(content));
  const run = statementRunner(database);
  for (const lease of leases.leases) run(["saveLease", ...leaseRow(lease)]);
  for (const row of changes) run(["addChanges", row.revision, row.logTimeMs, changesCrc(row), row.content]);
}

/**
 * Completes a file whose other tables are filled, by computing its blocks of keys and its summary. It verifies the
 * sessions, leases and history first.
 * @throws CorruptStateError, DecodeError
 */
export function sealState(database: Database): void {
  const keyCounts = leaseKeyCounts(database);
  const summary = summaryOf(loadWith(database, keyCounts, loadOutlines), keyCounts);
  const keyCount = database.prepare<[], number>("SELECT count(*) FROM entries").pluck().get() ?? 0;
  database.transaction(() => {
    new KeyBlockWriter(database).divide({ lower: "", upper: undefined, keyCount }, allDeadlines(database));
    statementRunner(database)(["saveSummary", summary]);
  })();
}

/** Returns the deadlines of all entries in key order, or `undefined` if none has one. */
function allDeadlines(database: Database): Float64Array | undefined {
  if (database.prepare("SELECT 1 FROM entries WHERE deadline_ms IS NOT NULL").get() === undefined) return undefined;
  const select = database.prepare<[], number | null>("SELECT deadline_ms FROM entries ORDER BY key").pluck();
  return Float64Array.from(select.all(), (deadlineMs) => deadlineMs ?? Infinity);
}

/**
 * Loads and verifies everything of the stored state but its entries.
 * @param keyCounts how many keys are bound to each lease
 * @throws CorruptStateError, DecodeError
 */
export function loadState(database: Database, keyCounts = leaseKeyCounts(database)): SavedState {
  return checkSummary(database, keyCounts, loadWith(database, keyCounts, loadChanges));
}

/** Verifies as much as `loadState`, in far less memory: of the history it returns only the times and sizes. */
export function loadOutline(database: Database, keyCounts = leaseKeyCounts(database)): StateOutline {
  return checkSummary(database, keyCounts, loadWith(database, keyCounts, loadOutlines));
}

function loadWith<Changes extends ChangesOutline>(
  database: Database,
  keyCounts: KeyCounts,
  loadHistory: (database: Database, position: Pick<SavedState, "revision" | "logTimeMs">) => readonly Changes[],
): StateWith<Changes> {
  const applied = database.prepare<[], AppliedRow>(`SELECT ${APPLIED_COLUMNS} FROM applied`).raw().get();
  const membership = database.prepare<[], ContentRow>("SELECT content, crc32 FROM membership").raw().get();
  if (applied === undefined || membership === undefined) throw new CorruptStateError("the applied position is missing");
  if (!matchesChecksum(applied)) throw new CorruptStateError("the applied position does not match its checksum");
  const [term, index, revision, logTimeMs, extendedAtMs] = applied;
  return {
    lastApplied: { term, index },
    revision,
    logTimeMs,
    membership: decodeMembership(checkedContent("the membership", membership)),
    sessions: loadSessions(database),
    leases: { leases: loadLeases(database, keyCounts), extendedAtMs },
    changes: loadHistory(database, { revision, logTimeMs }),
  };
}

function checkSummary<State extends StateOutline>(database: Database, keyCounts: KeyCounts, saved: State): State {
  if (formatOf(database) < VERIFIED_FORMAT) return saved;
  const summary = database.prepare(`SELECT crc32 FROM summary WHERE row_sum = ${ROW_SUM}`).pluck().get();
  if (summary === summaryOf(saved, keyCounts)) return saved;
  throw new CorruptStateError("sessions, leases or the history do not match their summary");
}

function loadLeases(database: Database, keyCounts: KeyCounts): SavedLease[] {
  const rows = database.prepare<[], LeaseRow>(`SELECT ${LEASE_COLUMNS} FROM leases ORDER BY lease_id`).raw().iterate();
  const leases = Array.from(rows, (row) => {
    const [leaseId, ttlMs, deadlineMs, isOwnedByKey] = row;
    if (!matchesChecksum(row)) throw new CorruptStateError(`lease ${leaseId} does not match its checksum`);
    return { leaseId, ttlMs, deadlineMs, isOwnedByKey: isOwnedByKey === 1 };
  });
  const problem = leaseBindingProblem(leases, keyCounts);
  if (problem !== undefined) throw new CorruptStateError(problem);
  return leases;
}

function leaseRow({ leaseId, ttlMs, deadlineMs, isOwnedByKey }: SavedLease): LeaseRow {
  return withChecksum(leaseId, ttlMs, deadlineMs, isOwnedByKey ? 1 : 0);
}

function loadSessions(database: Database): SavedSession[] {
  const rows = database
    .prepare<[], ContentRow>("SELECT content, crc32 FROM sessions ORDER BY session_id")
    .raw()
    .iterate();
  return Array.from(rows, (row) => decodeSession(checkedContent("a session", row)));
}

function checkedContent(name: string, [content, crc]: ContentRow): Uint8Array {
  if (contentCrc(plainBytes(content)) !== crc) throw new CorruptStateError(`${name} does not match its checksum`);
  return plainBytes(content);
}

function appliedRow({ term, index }: LogId, revision: number, logTimeMs: number, extendedAtMs: number): AppliedRow {
  return withChecksum(term, index, revision, logTimeMs, extendedAtMs);
}

function encodeMembership(membership: StoredMembership): Uint8Array {
  return encodeRow(storedMembershipToRow(membership));
}

export function decodeMembership(bytes: Uint8Array): StoredMembership {
  return readMembership(decodeRow(bytes, stateMachineLimits.membershipRowBytesMax));
}
