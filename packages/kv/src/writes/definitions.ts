/**
 * One definition for each command, transaction step, compare and result. A kind without a complete definition does not
 * compile, and one that is unknown at run time is rejected. Similar tables define the encoding of each kind in
 * `@aspenjs/protocol`, and its effect in `@aspenjs/kv-rules`.
 */
import { invalid } from "../arguments/invalid.ts";
import { unreachable } from "@aspenjs/runtime/internal";
import { assertKeyRange } from "../entries/key-range.ts";
import { assertUserKey } from "../entries/key.ts";
import { assertCommandBytes, assertItemCount, assertPair, assertValue } from "../entries/value-validation.ts";
import { assertLeaseBinding, assertLeaseId, assertLeaseTtl } from "../leases/lease-validation.ts";
import { limits } from "../limits.ts";
import type { LogAction } from "../log/log-record.ts";
import { assertScanLimit } from "../reads/read-validation.ts";
import { ADD, APPEND, MOVE, TOUCH } from "./coordination-definitions.ts";
import type { Definition } from "./definition.ts";
import { byteLengthOf, hasRepeatedChange } from "./field-checks.ts";
import * as is from "./field-scope.ts";
import {
  COMPARE_OPERATORS,
  type Compare,
  type NumberCompare,
  type OperationResult,
  type RangeCompare,
  type TransactionCommand,
  type TransactionOperation,
} from "./transaction.ts";
import { transactionShape } from "./transaction-shape.ts";
import type {
  DeleteCommand,
  DeleteRangeCommand,
  Expected,
  SetCommand,
  WriteCommand,
  WriteResult,
} from "./write-command.ts";

/** The members of a union by the value of their tag. A table that is mapped over it has an entry for each. */
export type ByTag<Union, Tag extends keyof Union> = { [Member in Union as Member[Tag] & string]: Member };

export type Definitions<ByName> = { readonly [Name in keyof ByName]: Definition<ByName[Name]> };
type Scopes<ByName> = { readonly [Name in keyof ByName]: { readonly scope: is.Scope<ByName[Name]> } };

export const commandFields = is.oneOf<WriteCommand>(commandDefinition);
export const resultFields = is.oneOf<WriteResult>((result) => entryOf(RESULTS, result.kind));
const branchFields = is.listOf(is.oneOf<TransactionOperation>(stepDefinition));
const expectedFields = is.objectOf<Expected>({ value: is.comparedValue });

// `set`, `delete` and `deleteRange` are both commands and steps of a transaction.
const SET: Definition<SetCommand> = {
  validate: (set) => {
    assertPair(set);
    assertLeaseBinding(set);
  },
  scope: { key: is.changedKey, value: is.storedValue, leaseId: is.usedLease },
  addsData: () => true,
};
const DELETE: Definition<DeleteCommand> = {
  validate: ({ key }) => assertUserKey(key),
  scope: { key: is.changedKey },
  addsData: () => false,
};
const DELETE_RANGE: Definition<DeleteRangeCommand> = {
  validate: ({ range }) => assertKeyRange(range),
  scope: { range: is.changedRange },
  addsData: () => false,
};
/** The definition of a transaction, which is both a command and, when nested, a step. */
const BRANCHES: Definition<TransactionCommand> = {
  validate: assertBranches,
  scope: {
    compares: is.listOf(is.oneOf<Compare | RangeCompare>(compareDefinition)),
    success: branchFields,
    failure: branchFields,
  },
  // Either branch counts, because only the state machine knows which one runs.
  addsData: ({ success, failure }) => [...success, ...failure].some((step) => stepDefinition(step).addsData(step)),
};

const COMMANDS: Definitions<ByTag<WriteCommand, "kind">> = {
  set: SET,
  delete: DELETE,
  deleteRange: DELETE_RANGE,
  setMulti: {
    validate: (command) => assertBatch(command, command.pairs, assertPair),
    scope: { pairs: is.listOf(is.objectOf({ key: is.changedKey, value: is.storedValue })) },
    addsData: () => true,
  },
  deleteMulti: {
    validate: (command) => assertBatch(command, command.keys, assertUserKey),
    scope: { keys: is.listOf(is.changedKey) },
    addsData: () => false,
  },
  compareAndSwap: {
    validate: (command) => {
      assertPair(command);
      assertLeaseBinding(command);
      assertExpected(command.expected);
    },
    scope: { key: is.changedKey, value: is.storedValue, expected: expectedFields, leaseId: is.usedLease },
    addsData: () => true,
  },
  compareAndDelete: {
    validate: ({ key, expected }) => {
      assertUserKey(key);
      assertExpected(expected);
    },
    scope: { key: is.changedKey, expected: expectedFields },
    addsData: () => false,
  },
  transaction: { ...BRANCHES, validate: assertTransaction },
  leaseGrant: {
    validate: ({ ttlMs, leaseId }) => {
      assertLeaseTtl(ttlMs);
      if (leaseId !== undefined) assertLeaseId(leaseId);
    },
    scope: { leaseId: is.newLease },
    addsData: () => true,
  },
  leaseRevoke: {
    validate: ({ leaseId }) => assertLeaseId(leaseId),
    scope: { leaseId: is.usedLease },
    addsData: () => false,
  },
};

const STEPS: Definitions<ByTag<TransactionOperation, "kind">> = {
  set: SET,
  delete: DELETE,
  deleteRange: DELETE_RANGE,
  transaction: BRANCHES,
  append: APPEND,
  move: MOVE,
  add: ADD,
  touch: TOUCH,
  get: {
    validate: ({ key }) => assertUserKey(key),
    scope: { key: is.readKey },
    addsData: () => false,
  },
  scan: {
    validate: ({ range, limit }) => {
      assertKeyRange(range);
      assertScanLimit(limit ?? limits.scanLimitDefault);
    },
    scope: { range: is.readRange },
    addsData: () => false,
  },
};

type CompareDefinition<Item> = Omit<Definition<Item>, "addsData">;
type Compares = ByTag<Compare | RangeCompare, "target">;

const NUMBER_COMPARE: CompareDefinition<NumberCompare> = {
  validate: ({ key, operator, target, number }) => {
    assertUserKey(key);
    assertOperator(operator);
    assertComparedNumber(target, number);
  },
  scope: { key: is.readKey },
};

const RANGE_COMPARE: CompareDefinition<RangeCompare> = {
  validate: ({ range, operator, target, number }) => {
    assertKeyRange(range);
    assertOperator(operator);
    assertComparedNumber(target, number);
  },
  scope: { range: is.readRange },
};

const COMPARES: { readonly [Target in keyof Compares]: CompareDefinition<Compares[Target]> } = {
  value: {
    validate: ({ key, operator, value }) => {
      assertUserKey(key);
      assertOperator(operator);
      assertValue(value);
    },
    scope: { key: is.readKey, value: is.comparedValue },
  },
  version: NUMBER_COMPARE,
  createRevision: NUMBER_COMPARE,
  modRevision: NUMBER_COMPARE,
  lease: NUMBER_COMPARE,
  count: RANGE_COMPARE,
  newestModRevision: RANGE_COMPARE,
};

const RESULTS: Scopes<ByTag<WriteResult, "kind">> = {
  set: { scope: { previous: is.returnedEntry } },
  setMulti: { scope: {} },
  delete: { scope: { previous: is.listOf(is.returnedEntry) } },
  compare: { scope: { actual: is.returnedEntry } },
  transaction: { scope: { results: is.listOf(is.oneOf<OperationResult>(({ kind }) => entryOf(STEP_RESULTS, kind))) } },
  leaseGrant: { scope: { leaseId: is.newLease } },
  leaseRevoke: { scope: {} },
};

const STEP_RESULTS: Scopes<ByTag<OperationResult, "kind">> = {
  get: { scope: { entry: is.returnedEntry } },
  set: RESULTS.set,
  delete: RESULTS.delete,
  scan: { scope: { entries: is.listOf(is.returnedEntry) } },
  transaction: RESULTS.transaction,
  append: { scope: { key: is.readKey } },
  move: { scope: { entries: is.listOf(is.returnedEntry) } },
  add: { scope: {} },
  touch: { scope: {} },
};

/**
 * Looks up a kind in a table that has an entry for each kind. Any other name, such as "constructor", fails an
 * assertion.
 */
export function entryOf<Table extends object, Name extends keyof Table>(table: Table, name: Name): Table[Name] {
  return Object.hasOwn(table, name) ? table[name] : unreachable(name as never);
}

/** Whether clients can send this action of the log. */
export function isWrite(action: LogAction): action is WriteCommand {
  return Object.hasOwn(COMMANDS, action.kind);
}

export function commandDefinition(command: WriteCommand): Definition<WriteCommand> {
  // The most frequent command needs no lookup.
  return (command.kind === "set" ? SET : entryOf(COMMANDS, command.kind)) as Definition<WriteCommand>;
}

function stepDefinition(step: TransactionOperation): Definition<TransactionOperation> {
  return entryOf(STEPS, step.kind) as Definition<TransactionOperation>;
}

function compareDefinition({ target }: Compare | RangeCompare): CompareDefinition<Compare | RangeCompare> {
  if (!Object.hasOwn(COMPARES, target)) throw invalid(`a comparison is of ${Object.keys(COMPARES).join(", ")}`);
  return COMPARES[target] as CompareDefinition<Compare | RangeCompare>;
}

/** The bytes of all keys, values and range bounds together. */
export function transactionByteLength(transaction: TransactionCommand): number {
  return byteLengthOf(commandFields, transaction);
}

/**
 * Whether two `set`, `delete`, `deleteRange` or `touch` steps directly in the branch change the same key, which is
 * treated as a mistake. Other steps may change a key again; watches then report the combined effect.
 */
export function changesKeyTwice(branch: readonly TransactionOperation[]): boolean {
  const own = branch.filter(
    ({ kind }) => kind === "set" || kind === "delete" || kind === "deleteRange" || kind === "touch",
  );
  return own.length > 1 && hasRepeatedChange(branchFields, own);
}

/** @throws AspenError `invalid_request`, `key_too_large`, `value_too_large`, `batch_too_large` */
export function assertTransaction(transaction: TransactionCommand): void {
  const { itemCount, depth } = transactionShape(transaction);
  if (itemCount === 0) throw invalid("a transaction needs at least one compare or operation");
  if (depth > limits.transactionDepthMax) {
    throw invalid(`transactions can be nested to a depth of ${limits.transactionDepthMax}`);
  }
  assertItemCount(itemCount, limits.transactionItemsMax);
  assertBranches(transaction);
  assertCommandBytes(transactionByteLength(transaction));
}

function assertBranches({ compares, success, failure }: TransactionCommand): void {
  for (const compare of compares) compareDefinition(compare).validate(compare);
  for (const branch of [success, failure]) {
    for (const step of branch) stepDefinition(step).validate(step);
    if (changesKeyTwice(branch)) throw invalid("a key must not be changed twice in one branch of a transaction");
  }
}

function assertBatch<Item>(command: WriteCommand, items: readonly Item[], assertItem: (item: Item) => void): void {
  if (items.length === 0) throw invalid("a multi command needs at least one item");
  assertItemCount(items.length, limits.batchItemsMax);
  for (const item of items) assertItem(item);
  if (hasRepeatedChange(commandFields, command)) throw invalid("a key must not appear twice in one command");
  assertCommandBytes(byteLengthOf(commandFields, command));
}

function assertComparedNumber(target: string, number: number): void {
  if (!Number.isSafeInteger(number) || number < 0) {
    throw invalid(`a ${target} is compared with an integer of at least 0`);
  }
}

function assertOperator(operator: Compare["operator"]): void {
  if (!COMPARE_OPERATORS.includes(operator)) throw invalid(`an operator is one of ${COMPARE_OPERATORS.join(" ")}`);
}

function assertExpected(expected: Expected): void {
  if (expected.kind === "value") assertValue(expected.value);
  if (expected.kind === "modRevision" && !(Number.isSafeInteger(expected.modRevision) && expected.modRevision >= 1)) {
    throw invalid("a modRevision is an integer of at least 1");
  }
}
