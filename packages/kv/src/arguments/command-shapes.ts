/**
 * Run-time type checks for write commands. `writes/refused-fields.ts` catches the most common of these mistakes at
 * compile time.
 */
import type { KeyRange } from "../entries/key-range.ts";
import type { LeaseBinding } from "../leases/lease.ts";
import { limits } from "../limits.ts";
import type { AddStep, AppendStep, MoveStep, TouchStep } from "../writes/coordination-steps.ts";
import { isDate } from "../writes/dates.ts";
import type { ByTag } from "../writes/definitions.ts";
import { COMPARE_OPERATORS, type TransactionCommand, type TransactionOperation } from "../writes/transaction.ts";
import type { Expected, WriteCommand } from "../writes/write-command.ts";
import { request, type FieldShapes } from "./request-shape.ts";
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
  prefix: exact<Ranges["prefix"]>({ kind, prefix: is.string }),
  range: exact<Ranges["range"]>({ kind, start: is.string, end: is.string }),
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
    absent: request({ kind }),
    value: request({ kind, value }),
    modRevision: request({ kind, modRevision: is.number }),
  } satisfies Record<Expected["kind"], is.Shape>);
  const set = { key, value, ...LIFETIME_FIELDS };
  return {
    pair: request<Pick<Commands["set"], "kind" | "key" | "value">>({ kind: ownKind("set"), key, value }),
    set: request<Commands["set"]>({ kind: ownKind("set"), ...set, returnPrevious: nullableFlag }),
    compareAndSwap: request<Commands["compareAndSwap"]>({ kind: ownKind("compareAndSwap"), ...set, expected }),
    compareAndDelete: request<Commands["compareAndDelete"]>({ kind: ownKind("compareAndDelete"), key, expected }),
  };
}

/** A pair or the request of a typed store needs no `kind`. If it has one, that must be the kind of its command. */
function ownKind(name: WriteCommand["kind"]): is.Shape {
  return is.optional(is.oneOf([name]));
}

const { pair, set, compareAndSwap, compareAndDelete } = valueShapes(is.bytes);
export const deletion = request<Commands["delete"]>({ kind: ownKind("delete"), key, returnPrevious: nullableFlag });

/** The first text that sorts after all keys that begin with an ASCII letter or digit. */
const AFTER_ALPHABET = "{";

/**
 * Refuses the empty prefix, also if it is written as a range, such as `{ start: prefix, end: prefix + "~" }`. Only the
 * caller's own store checks this. A namespace passes the prefix on as a range, and `all` is not sent to the cluster.
 */
const notEveryKey: is.Shape = (command) => {
  const { range: deleted, all } = command as Commands["deleteRange"];
  if (all === true) return undefined;
  const remedy = "so it needs all: true beside range";
  if (deleted.kind === "prefix") {
    return deleted.prefix === "" ? `.range.prefix is empty, which deletes every key, ${remedy}` : undefined;
  }
  const coversAlphabet = deleted.start === "" && deleted.end >= AFTER_ALPHABET;
  return coversAlphabet ? `.range.start is empty, which deletes every key from A to z, ${remedy}` : undefined;
};
const deleteRange = is.allOf(
  exact<Commands["deleteRange"]>({ kind, range, all: flag, returnPrevious: nullableFlag }),
  notEveryKey,
);

const operator = is.oneOf(COMPARE_OPERATORS);
const numberCompare = request({ target: kind, key, operator, number: is.number });
const rangeCompare = is.exactObject({ target: kind, range, operator, number: is.number });
const compare = is.tagged("target", {
  value: request({ target: kind, key, operator, value: is.bytes }),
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
  get: request<Steps["get"]>({ kind, key, onlyTtl: flag }),
  scan: exact<Steps["scan"]>({ kind, range, limit: nullableAmount, reverse: nullableFlag, keysOnly: nullableFlag }),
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
  touch: exact<TouchStep>({ kind, key, ttlMs: is.number }),
};

/**
 * Returns the check for a transaction. It limits the nesting depth, so that a transaction that contains itself is
 * refused.
 */
function transaction(levelsLeft: number): is.Shape {
  if (levelsLeft < 0) return () => ` is nested in more than ${limits.transactionDepthMax} transactions`;
  const branch = is.listOf(is.tagged("kind", { ...STEPS, transaction: transaction(levelsLeft - 1) }));
  const fields = { kind, compares: is.listOf(compare), success: branch, failure: branch };
  return exact<TransactionCommand>(fields);
}

const COMMANDS: FieldShapes<Commands> = {
  set,
  setMulti: exact<Commands["setMulti"]>({ kind, pairs: is.listOf(pair) }),
  delete: deletion,
  deleteMulti: exact<Commands["deleteMulti"]>({ kind, keys: is.listOf(key), returnPrevious: nullableFlag }),
  deleteRange,
  compareAndSwap,
  compareAndDelete,
  transaction: transaction(limits.transactionDepthMax),
  leaseGrant: request<Commands["leaseGrant"]>({ kind, ttlMs: is.number, leaseId: amount }),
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
