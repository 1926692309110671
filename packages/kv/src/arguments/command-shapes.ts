/**
 * Run-time type checks for write commands. `writes/refused-fields.ts` catches the most common of these mistakes at
 * compile time.
 */
import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValuePair } from "../entries/key-value-entry.ts";
import type { LeaseBinding } from "../leases/lease.ts";
import { limits } from "../limits.ts";
import type { AddStep, AppendStep, MoveStep } from "../writes/coordination-steps.ts";
import { isDate } from "../writes/dates.ts";
import type { ByTag } from "../writes/definitions.ts";
import { COMPARE_OPERATORS, type TransactionCommand, type TransactionOperation } from "../writes/transaction.ts";
import type { Expected, WriteCommand } from "../writes/write-command.ts";
import {
  CONDITION,
  LIFETIME,
  NO_LIFETIME,
  PAGING,
  PREVIOUS,
  request,
  SELECTION,
  UNUSED_LIFETIME,
  type FieldShapes,
} from "../compat/ignored-fields.ts";
import * as is from "./shapes.ts";

type Commands = ByTag<WriteCommand, "kind">;
type Steps = ByTag<TransactionOperation, "kind">;
type Ranges = ByTag<KeyRange, "kind">;

const kind = is.anything;
const key = is.string;
export const flag = is.optional(is.boolean);
export const amount = is.optional(is.number);
export const nullableFlag = is.nullable(is.boolean);
export const nullableAmount = is.nullable(is.number);

export const date = is.where("a Date, or milliseconds since 1970", isDate);

export const LIFETIME_FIELDS: FieldShapes<LeaseBinding> = {
  leaseId: amount,
  ttlMs: amount,
  expiresAt: is.nullable(date),
  keepLifetime: flag,
};

export const RANGES: FieldShapes<Ranges> = {
  prefix: request<Ranges["prefix"]>({ kind, prefix: is.string }, SELECTION, PAGING),
  range: request<Ranges["range"]>({ kind, start: is.string, end: is.string }, SELECTION, PAGING),
};
export const range = is.tagged("kind", RANGES);

/**
 * Returns the checks for the commands that contain a value, which is bytes in a plain store and anything in a typed
 * store.
 */
export function valueShapes(
  value: is.Shape,
): Readonly<Record<"pair" | "set" | "compareAndSwap" | "compareAndDelete", is.Shape>> {
  const expected = is.tagged("kind", {
    absent: is.anything,
    value: is.object({ value }),
    modRevision: is.object({ modRevision: is.number }),
  } satisfies Record<Expected["kind"], is.Shape>);
  const set = { kind, key, value, ...LIFETIME_FIELDS };
  return {
    pair: request<KeyValuePair>({ key, value }, NO_LIFETIME, CONDITION),
    set: request<Commands["set"]>({ ...set, returnPrevious: nullableFlag }, LIFETIME, CONDITION, SELECTION, PREVIOUS),
    compareAndSwap: request<Commands["compareAndSwap"]>({ ...set, expected }, LIFETIME, SELECTION, PREVIOUS),
    compareAndDelete: request<Commands["compareAndDelete"]>(
      { kind, key, expected },
      UNUSED_LIFETIME,
      SELECTION,
      PREVIOUS,
    ),
  };
}

const { pair, set, compareAndSwap, compareAndDelete } = valueShapes(is.bytes);
const DELETION = [CONDITION, UNUSED_LIFETIME, SELECTION, PAGING, PREVIOUS];
export const deletion = request<Commands["delete"]>({ kind, key, returnPrevious: nullableFlag }, ...DELETION);
const deleteRange = request<Commands["deleteRange"]>({ kind, range, returnPrevious: nullableFlag }, ...DELETION);

const operator = is.oneOf(COMPARE_OPERATORS);
const numberCompare = request({ target: kind, key, operator, number: is.number }, SELECTION);
const rangeCompare = is.exactObject({ target: kind, range, operator, number: is.number });
const compare = is.tagged("target", {
  value: request({ target: kind, key, operator, value: is.bytes }, SELECTION),
  version: numberCompare,
  createRevision: numberCompare,
  modRevision: numberCompare,
  lease: numberCompare,
  count: rangeCompare,
  newestModRevision: rangeCompare,
} satisfies Record<TransactionCommand["compares"][number]["target"], is.Shape>);

function exact<Type>(fields: NoInfer<FieldShapes<Type>>): is.Shape {
  return is.exactObject(fields);
}

const STEPS: Omit<FieldShapes<Steps>, "transaction"> = {
  set,
  delete: deletion,
  deleteRange,
  get: request<Omit<Steps["get"], "onlyTtl">>({ kind, key }, SELECTION),
  scan: request<Steps["scan"]>(
    { kind, range, limit: nullableAmount, reverse: nullableFlag, keysOnly: nullableFlag },
    SELECTION,
    PAGING,
  ),
  append: exact<AppendStep>({
    kind,
    prefix: is.string,
    value: is.bytes,
    delayMs: amount,
    dueAt: is.optional(date),
    leaseId: amount,
  }),
  move: exact<MoveStep>({
    kind,
    from: is.string,
    to: is.optional(is.string),
    limit: is.number,
    isDueOnly: flag,
    keysOnly: flag,
  }),
  add: exact<AddStep>({ kind, key, amount: is.number, min: amount, max: amount, isDraining: flag }),
};

/**
 * Returns the check for a transaction. It limits the nesting depth, so that a transaction that contains itself is
 * refused.
 */
function transaction(levelsLeft: number): is.Shape {
  if (levelsLeft < 0) return () => ` is nested in more than ${limits.transactionDepthMax} transactions`;
  const branch = is.listOf(is.tagged("kind", { ...STEPS, transaction: transaction(levelsLeft - 1) }));
  const fields = { kind, compares: is.listOf(compare), success: branch, failure: branch };
  return request<TransactionCommand>(fields, NO_LIFETIME, CONDITION, PREVIOUS);
}

const COMMANDS: FieldShapes<Commands> = {
  set,
  setMulti: request<Commands["setMulti"]>(
    { kind, pairs: is.listOf(pair) },
    NO_LIFETIME,
    CONDITION,
    SELECTION,
    PREVIOUS,
  ),
  delete: deletion,
  deleteMulti: request<Commands["deleteMulti"]>(
    { kind, keys: is.listOf(key), returnPrevious: nullableFlag },
    ...DELETION,
  ),
  deleteRange,
  compareAndSwap,
  compareAndDelete,
  transaction: transaction(limits.transactionDepthMax),
  leaseGrant: request<Commands["leaseGrant"]>({ kind, ttlMs: is.number, leaseId: amount }, SELECTION),
  leaseRevoke: request<Commands["leaseRevoke"]>({ kind, leaseId: is.number }),
};

export const command = is.tagged("kind", COMMANDS);

const EXAMPLES: Readonly<Record<WriteCommand["kind"], string>> = {
  set: 'key: "a", value: bytes, ttlMs: 60_000',
  setMulti: 'pairs: [{ key: "a", value: bytes }]',
  delete: 'key: "a"',
  deleteMulti: 'keys: ["a", "b"]',
  deleteRange: 'range: { kind: "prefix", prefix: "a/" }',
  compareAndSwap: 'key: "a", expected: { kind: "absent" }, value: bytes, ttlMs: 60_000',
  compareAndDelete: 'key: "a", expected: { kind: "modRevision", modRevision: 7 }',
  transaction:
    'compares: [{ target: "version", key: "a", operator: "=", number: 0 }], success: [{ kind: "set", key: "a", value: bytes }], failure: []',
  leaseGrant: "ttlMs: 10_000",
  leaseRevoke: "leaseId",
};

/** Returns an example of a correct call with the same kind of command, for an error message. */
export function exampleOfCommand(given: unknown): string {
  const named = is.isFields(given) ? given["kind"] : undefined;
  const [name, fields] = Object.entries(EXAMPLES).find(([known]) => known === named) ?? ["set", EXAMPLES.set];
  return `write({ kind: "${name}", ${fields} })`;
}
