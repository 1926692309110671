/**
 * What each write does to the keys.
 *
 * - A command that changes at least one key takes the next revision; any other takes none.
 * - Every result carries the store's revision after the command.
 * - A refused command has changed nothing.
 */
import { unreachable, type CompareAndDeleteCommand, type CompareAndSwapCommand, type Expected, type KeyValueEntry, type LeaseGrantCommand, type LeaseId, type SetCommand, type SetMultiCommand, type WriteCommand, type WriteResult } from "@aspenjs/api";
import { KeyChanges, type ChangeContext, type Refused } from "./key-changes.ts";
import { deleteKeys, deleteRange, type DeleteOutcome } from "./key-deletion.ts";
import { endLease } from "../leases/lease-actions.ts";
import { compareValues, runTransaction } from "./transaction-interpreter.ts";

export type WriteOutcome = { readonly kind: "written"; readonly result: WriteResult } | Refused;

export function applyWrite(command: WriteCommand, context: ChangeContext): WriteOutcome {
  const plain = command.kind === "set" ? applyPlainSet(command, context) : undefined;
  if (plain !== undefined) return plain;
  const changes = new KeyChanges(context, isRefusedLate(command));
  const outcome = runWrite(command, context, changes);
  if (outcome.kind === "refused") changes.undo();
  else changes.keep();
  return outcome;
}

/**
 * Most writes: they touch no lease and cannot be refused, so nothing has to be prepared for undoing them.
 * @returns `undefined` for other ones, and has changed nothing then
 */
function applyPlainSet(command: SetCommand, context: ChangeContext): WriteOutcome | undefined {
  const { key, value } = command;
  const { table, history, logTimeMs } = context;
  if (command.leaseId !== undefined || command.ttlMs !== undefined || command.returnPrevious === true) return undefined;
  const previous = table.peek === undefined ? table.get(key) : table.peek(key);
  if (previous?.leaseId !== undefined) return undefined;
  const revision = context.revision + 1;
  const entry: KeyValueEntry = {
    key,
    value,
    createRevision: previous?.createRevision ?? revision,
    modRevision: revision,
    version: (previous?.version ?? 0) + 1,
  };
  // Before the change, which may end the previous value.
  history.record(revision, logTimeMs, [
    previous === undefined ? { kind: "put", entry } : { kind: "put", entry, previous },
  ]);
  table.put(entry);
  return { kind: "written", result: { kind: "set", revision } };
}

/** Whether the command may be refused after it has changed keys. */
function isRefusedLate(command: WriteCommand): boolean {
  if (command.kind === "transaction") return true;
  return (command.kind === "deleteMulti" || command.kind === "deleteRange") && command.returnPrevious === true;
}

function runWrite(command: WriteCommand, context: ChangeContext, changes: KeyChanges): WriteOutcome {
  switch (command.kind) {
    case "set":
      return runSet(command, changes);
    case "setMulti":
      return runSetMulti(command, changes);
    case "delete":
      return deleteResult(deleteKeys([command.key], command.returnPrevious, changes), changes);
    case "deleteMulti":
      return deleteResult(deleteKeys(command.keys, command.returnPrevious, changes), changes);
    case "deleteRange":
      return deleteResult(deleteRange(command.range, command.returnPrevious, context, changes), changes);
    case "compareAndSwap":
    case "compareAndDelete":
      return runCompare(command, context, changes);
    case "transaction": {
      const outcome = runTransaction(command, context, changes);
      if (outcome.kind === "refused") return outcome;
      const { succeeded, results } = outcome;
      return { kind: "written", result: { kind: "transaction", revision: changes.revision, succeeded, results } };
    }
    case "leaseGrant":
      return runLeaseGrant(command, context);
    case "leaseRevoke":
      return runLeaseRevoke(command.leaseId, context, changes);
    default:
      return unreachable(command);
  }
}

function deleteResult(outcome: DeleteOutcome, changes: KeyChanges): WriteOutcome {
  if (outcome.kind === "refused") return outcome;
  const { deletedCount, previous } = outcome;
  const result = { kind: "delete", revision: changes.revision, deletedCount } as const;
  return { kind: "written", result: previous === undefined ? result : { ...result, previous } };
}

function runSet(command: SetCommand, changes: KeyChanges): WriteOutcome {
  const outcome = changes.set(command.key, command.value, command);
  if (outcome.kind === "refused") return outcome;
  const { previous } = outcome;
  const result = { kind: "set", revision: changes.revision } as const;
  if (command.returnPrevious !== true || previous === undefined) return { kind: "written", result };
  return { kind: "written", result: { ...result, previous } };
}

function runSetMulti({ pairs }: SetMultiCommand, changes: KeyChanges): WriteOutcome {
  for (const { key, value } of pairs) {
    const outcome = changes.set(key, value);
    if (outcome.kind === "refused") return outcome;
  }
  return { kind: "written", result: { kind: "setMulti", revision: changes.revision } };
}

function runCompare(
  command: CompareAndSwapCommand | CompareAndDeleteCommand,
  context: ChangeContext,
  changes: KeyChanges,
): WriteOutcome {
  const actual = context.table.get(command.key);
  if (!isExpected(actual, command.expected, context)) {
    const { revision } = context;
    return { kind: "written", result: { kind: "compare", outcome: "conflict", revision, actual } };
  }
  if (command.kind === "compareAndDelete") changes.delete(command.key);
  else {
    const outcome = changes.set(command.key, command.value);
    if (outcome.kind === "refused") return outcome;
  }
  return { kind: "written", result: { kind: "compare", outcome: "ok", revision: changes.revision } };
}

function isExpected(actual: KeyValueEntry | undefined, expected: Expected, context: ChangeContext): boolean {
  switch (expected.kind) {
    case "absent":
      return actual === undefined;
    case "value":
      return actual !== undefined && compareValues(actual.value, expected.value, context) === 0;
    case "modRevision":
      return actual !== undefined && actual.modRevision === expected.modRevision;
    default:
      return unreachable(expected);
  }
}

function runLeaseGrant({ leaseId, ttlMs }: LeaseGrantCommand, context: ChangeContext): WriteOutcome {
  const { leases, revision, index: firstNumber, logTimeMs } = context;
  const outcome = leases.grant({ leaseId, firstNumber, ttlMs, logTimeMs, isOwnedByKey: false });
  if (outcome.kind === "refused") return outcome;
  return { kind: "written", result: { kind: "leaseGrant", revision, leaseId: outcome.leaseId, ttlMs } };
}

function runLeaseRevoke(leaseId: LeaseId, context: ChangeContext, changes: KeyChanges): WriteOutcome {
  const wasGranted = context.leases.find(leaseId) !== undefined;
  const deletedCount = wasGranted ? endLease(leaseId, context, changes) : 0;
  const { revision } = changes;
  return { kind: "written", result: { kind: "leaseRevoke", revision, wasGranted, deletedCount } };
}
