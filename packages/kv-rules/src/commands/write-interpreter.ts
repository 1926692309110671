/**
 * What each write and each step of a transaction does to the keys.
 *
 * - A command that changes at least one key takes the next revision; any other takes none.
 * - If it sets a key that has expired, the deletion of that key takes a revision before it.
 * - Every result carries the store's revision after the command.
 * - A refused command has changed nothing.
 */
import {
  limits,
  type CompareAndDeleteCommand,
  type CompareAndSwapCommand,
  type CompareResult,
  type DeleteResult,
  type KeyValueEntry,
  type OperationResult,
  type TransactionCommand,
  type TransactionOperation,
  type WriteCommand,
  type WriteResult,
  type WriteResultOf,
} from "@aspenjs/kv";
import { entryOf, type ByTag } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { expireKeys } from "../expiry/expire-keys.ts";
import { scanTable } from "../keys/scan-page.ts";
import { AllLeases } from "../leases/all-leases.ts";
import { endLease } from "../leases/lease-actions.ts";
import { addNumber } from "./add-number.ts";
import { allHold, isExpected } from "./conditions.ts";
import { KeyChanges, type ChangeContext, type Refused } from "./key-changes.ts";
import { deleteKeys, deleteRange, RESULT_TOO_LARGE, type DeleteOutcome } from "./key-deletion.ts";
import { appendKey, moveKeys } from "./move-keys.ts";
import { applyPlainSet } from "./plain-set.ts";

/** The result of a write, or why it was refused without changing anything. */
export type WriteOutcome = { readonly kind: "written"; readonly result: WriteResult } | Refused;

type Rule<Item, Result> = (item: Item, changes: KeyChanges, context: ChangeContext) => Result | Refused;

export interface CommandRule<Command extends WriteCommand> {
  /** Whether the command may have to be undone, because it is refused late or has set an expired key. */
  readonly isUndoable: (command: Command) => boolean;
  readonly run: Rule<Command, WriteResultOf<Command>>;
}

type Commands = ByTag<WriteCommand, "kind">;
type Steps = ByTag<TransactionOperation, "kind">;

const COMMANDS: { readonly [Kind in keyof Commands]: CommandRule<Commands[Kind]> } = {
  set: {
    isUndoable: () => true,
    run: (command, changes) => {
      const outcome = changes.set(command.key, command.value, command);
      if (outcome.kind === "refused") return outcome;
      const { previous } = outcome;
      const result = { kind: "set", revision: changes.revision } as const;
      return command.returnPrevious !== true || previous === undefined ? result : { ...result, previous };
    },
  },
  // Its previous values may not fit in memory together, so `applyWrite` deletes its expired keys first.
  setMulti: {
    isUndoable: () => false,
    run: ({ pairs }, changes) => {
      for (const { key, value } of pairs) {
        const outcome = changes.set(key, value);
        if (outcome.kind === "refused") return outcome;
      }
      return { kind: "setMulti", revision: changes.revision };
    },
  },
  delete: {
    isUndoable: () => false,
    run: ({ key, returnPrevious }, changes) => withRevision(deleteKeys([key], returnPrevious, changes), changes),
  },
  deleteMulti: {
    isUndoable: ({ returnPrevious }) => returnPrevious === true,
    run: ({ keys, returnPrevious }, changes) => withRevision(deleteKeys(keys, returnPrevious, changes), changes),
  },
  deleteRange: {
    isUndoable: ({ returnPrevious }) => returnPrevious === true,
    run: (command, changes) => withRevision(deleteRange(command, changes), changes),
  },
  compareAndSwap: { isUndoable: () => true, run: runCompare },
  compareAndDelete: { isUndoable: () => false, run: runCompare },
  transaction: {
    isUndoable: () => true,
    run: (command, changes, context) => {
      const result = runBranch(command, changes, context);
      if (result.kind === "refused") return result;
      return { kind: "transaction", revision: changes.revision, succeeded: result.succeeded, results: result.results };
    },
  },
  leaseGrant: {
    isUndoable: () => false,
    run: ({ leaseId, ttlMs }, changes, { revision }) => {
      const outcome = changes.leases.grant(leaseId, ttlMs, false);
      return outcome.kind === "refused" ? outcome : { kind: "leaseGrant", revision, leaseId: outcome.leaseId, ttlMs };
    },
  },
  leaseRevoke: {
    isUndoable: () => false,
    run: ({ leaseId }, changes, context) => {
      const wasGranted = new AllLeases(context.leases, context.table).find(leaseId) !== undefined;
      const deletedCount = wasGranted ? endLease(leaseId, context, changes) : 0;
      return { kind: "leaseRevoke", revision: changes.revision, wasGranted, deletedCount };
    },
  },
};

/** The rule for each kind of transaction step. A rule must count every entry that it returns with `addToResult`. */
const STEPS: { readonly [Kind in keyof Steps]: Rule<Steps[Kind], OperationResult> } = {
  get: ({ key, onlyTtl }, changes, context) => {
    const entry = changes.keys.get(key);
    if (entry !== undefined && onlyTtl === true) {
      return { kind: "get", entry: undefined, ttlMs: ttlMsOf(entry, context) };
    }
    if (entry !== undefined && !changes.addToResult(entry)) return RESULT_TOO_LARGE;
    return { kind: "get", entry };
  },
  set: (step, changes) => {
    const outcome = changes.set(step.key, step.value, step);
    if (outcome.kind === "refused") return outcome;
    const { previous } = outcome;
    if (step.returnPrevious !== true || previous === undefined) return { kind: "set" };
    return changes.addToResult(previous) ? { kind: "set", previous } : RESULT_TOO_LARGE;
  },
  delete: ({ key, returnPrevious }, changes) => deleteKeys([key], returnPrevious, changes),
  deleteRange,
  scan: ({ range, limit, reverse, keysOnly }, changes) => {
    // `??` is used instead of default values, because the in-memory store passes on the caller's fields, which may be
    // `null`.
    const order = { reverse: reverse ?? false, keysOnly: keysOnly ?? false };
    const page = scanTable(changes.keys, {
      range,
      limit: limit ?? limits.scanLimitDefault,
      ...order,
      after: undefined,
    });
    return page.entries.every((entry) => changes.addToResult(entry)) ? { kind: "scan", ...page } : RESULT_TOO_LARGE;
  },
  append: appendKey,
  move: moveKeys,
  add: addNumber,
  touch: ({ key, ttlMs }, changes) => ({ kind: "touch", isRestarted: changes.touch(key, ttlMs) }),
  transaction: runBranch,
};

function ttlMsOf({ leaseId, expiry }: KeyValueEntry, { leases, logTimeMs }: ChangeContext): number {
  const deadlineMs = expiry?.deadlineMs ?? (leaseId === undefined ? Infinity : leases.status(leaseId)?.deadlineMs);
  assert(deadlineMs !== undefined, "AL3: keys are bound to existing leases");
  // A key stays until the leader ends its lease. It then gets 1, because `put` refuses a time of 0.
  return Math.max(1, Math.floor(deadlineMs - logTimeMs));
}

function runBranch(
  { compares, success, failure }: TransactionCommand,
  changes: KeyChanges,
  context: ChangeContext,
): ByTag<OperationResult, "kind">["transaction"] | Refused {
  const succeeded = allHold(compares, changes, context);
  if (succeeded === undefined) return { kind: "refused", reason: "tooManyKeys" };
  const results: OperationResult[] = [];
  for (const step of succeeded ? success : failure) {
    const run = entryOf(STEPS, step.kind) as Rule<TransactionOperation, OperationResult>;
    const result = run(step, changes, context);
    if (result.kind === "refused") return result;
    results.push(result);
  }
  return { kind: "transaction", succeeded, results };
}

/** Applies a valid command to the table and the leases, and records its changes in the history. */
export function applyWrite(command: WriteCommand, given: ChangeContext): WriteOutcome {
  const context = command.kind === "setMulti" ? afterExpiryOf(command.pairs, given) : given;
  const plain = command.kind === "set" ? applyPlainSet(command, context) : undefined;
  if (plain !== undefined) return { kind: "written", result: plain };
  const rule = entryOf(COMMANDS, command.kind) as CommandRule<WriteCommand>;
  const changes = new KeyChanges(context, rule.isUndoable(command));
  const result = rule.run(command, changes, context);
  if (result.kind === "refused") {
    changes.undo();
    return result;
  }
  if (changes.overwritten.length === 0) {
    changes.keep();
    return { kind: "written", result };
  }
  // Watches must first hear that the overwritten keys have expired (AX2). Only running a command shows which keys it sets,
  // so it runs again after their deletion.
  changes.undo();
  return applyWrite(command, afterExpiryOf(changes.overwritten, context));
}

/** Deletes those of the keys that have expired, and returns the context at the revision after that. */
function afterExpiryOf(pairs: readonly { readonly key: string }[], context: ChangeContext): ChangeContext {
  let { revision } = context;
  for (let rest: readonly string[] = pairs.map(({ key }) => key); rest.length > 0;) {
    ({ revision, rest } = expireKeys(rest, { ...context, revision }));
  }
  return { ...context, revision };
}

function withRevision(outcome: DeleteOutcome, { revision }: KeyChanges): DeleteResult | Refused {
  if (outcome.kind === "refused") return outcome;
  const { kind, deletedCount, previous } = outcome;
  return previous === undefined ? { kind, revision, deletedCount } : { kind, revision, deletedCount, previous };
}

function runCompare(
  command: CompareAndSwapCommand | CompareAndDeleteCommand,
  changes: KeyChanges,
  context: ChangeContext,
): CompareResult | Refused {
  const actual = changes.keys.get(command.key);
  if (!isExpected(actual, command.expected, context)) {
    return { kind: "compare", outcome: "conflict", revision: context.revision, actual };
  }
  if (command.kind === "compareAndDelete") changes.delete(command.key);
  else {
    // If the swap names the lease that the key already has, the key keeps it. A caller may spread a read entry into the
    // swap, and so name the lease of the key's own time to live, which would otherwise be refused.
    const isKept = command.leaseId !== undefined && command.leaseId === actual?.leaseId;
    const outcome = changes.set(command.key, command.value, isKept ? { keepLifetime: true } : command);
    if (outcome.kind === "refused") return outcome;
  }
  return { kind: "compare", outcome: "ok", revision: changes.revision };
}
