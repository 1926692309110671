/** The public `ReplicaState` (MU1, MU2). The backends of this package use the class that it extends. */
import { copyData } from "@aspenjs/codec/internal";
import type { CommandResult, LeaseId } from "@aspenjs/kv";
import type { KeyValueTable, LiveKeys } from "@aspenjs/kv-rules";
import type { LogId, StoredMembership } from "@aspenjs/ports";
import { anArray, anObject, optional, tagged, withMethods, type ArgumentCheck } from "@aspenjs/runtime/internal";
import type { DecodedEntry } from "../decoded-entry.ts";
import type { StateLimits } from "../limits.ts";
import { ReplicaState as UncheckedState, SAVED_STATE_EMPTY, type SavedState } from "../replica-state.ts";
import {
  checkAmount,
  checkInteger,
  checkIterable,
  checkSavedState,
  checkSessionReference,
  checkStateLimits,
  checkText,
  LOG,
  orderError,
} from "./arguments.ts";
import { ChangeHistory, SessionTable } from "./checked-tables.ts";

const checkCounts = anArray(anArray(checkInteger));
const checkTable = withMethods(
  "a KeyValueTable",
  "get",
  "put",
  "delete",
  "count",
  "entriesIn",
  "firstDeadlines",
  "leaseKeys",
);
/**
 * An action is not checked beyond its `kind`: it comes from `decodeEntries`, and a replica that refused a command which
 * others apply would differ from them.
 */
const checkCommand = anObject({
  command: anObject({
    logTimeMs: checkInteger,
    session: optional(checkSessionReference),
    action: anObject({ kind: checkText }),
  }),
  digest: checkInteger,
});
const checkPayload: ArgumentCheck = tagged("kind", {
  blank: LOG.payload,
  membership: LOG.payload,
  command: checkCommand,
  batch: anObject({ commands: anArray(checkCommand) }),
});
const checkEntry = anObject({ term: checkInteger, index: checkInteger, payload: checkPayload });

/** The state of one replica without its table of keys, and how a log entry changes both. */
export class ReplicaState extends UncheckedState {
  /**
   * @param leaseKeyCounts how many keys of the table are bound to each lease that has any
   * @param limits smaller limits for tests and simulations. All replicas must have the same limits.
   */
  constructor(
    saved: SavedState = SAVED_STATE_EMPTY,
    leaseKeyCounts: Iterable<readonly [LeaseId, number]> = [],
    limits?: StateLimits,
  ) {
    checkSavedState(saved, "saved");
    checkIterable(leaseKeyCounts, "leaseKeyCounts");
    const counts = [...leaseKeyCounts];
    checkCounts(counts, "leaseKeyCounts");
    checkStateLimits(limits, "limits");
    // The two tables copy the sessions and the changes themselves.
    const { sessions, changes, ...others } = saved;
    super({ ...copyData(others), sessions, changes }, counts, limits, { SessionTable, ChangeHistory });
  }

  override get lastApplied(): LogId {
    return copyData(super.lastApplied);
  }

  override get membership(): StoredMembership {
    return copyData(super.membership);
  }

  override saved(): SavedState {
    const { sessions, changes, ...others } = super.saved();
    return { ...copyData(others), sessions, changes };
  }

  /** Returns the keys of the table that have not expired by this log time, which is by default the applied one. */
  override keysIn(table: KeyValueTable, logTimeMs?: number): LiveKeys {
    checkTable(table, "table");
    if (logTimeMs !== undefined) checkAmount(logTimeMs, "logTimeMs");
    return super.keysIn(table, logTimeMs);
  }

  /** Applies the next entry that `decodeEntries` has returned. Returns the result of its command, if it has one. */
  override apply(entry: DecodedEntry, table: KeyValueTable): CommandResult | undefined {
    checkEntry(entry, "entry");
    checkTable(table, "table");
    const error = orderError(super.lastApplied, [entry]);
    if (error !== undefined) throw error;
    return copyData(super.apply(copyData(entry), table));
  }
}
