/** Random transactions with the steps from which queues, locks and counters are built, on few keys. */
import type { RangeCompare, TransactionCommand, TransactionOperation } from "@aspenjs/kv";
import { COMPARE_OPERATORS } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import { bytesOf } from "../../src/testing/log-script.ts";
import { changingOnce, compare, keyRange, operation, value } from "./command-arbitraries.ts";

/** Exists at the start of each log. */
export const LEASE_ID = 1;
/** No line starts with another one. The first also has keys of the other commands. */
export const LINES = ["a/", "line/", "other/"];
const line = fc.constantFrom(...LINES);
/** The lanes sort before, among and behind the stamps of their line. */
const lane = fc.tuple(line, fc.constantFrom("", "", "/", "0/", "x/", "~/")).map((parts) => parts.join(""));
/** The same names in all lines, so that a move replaces keys, and takes numbers with it. */
const named = fc.tuple(line, fc.constantFrom("number", "number", "~")).map((parts) => parts.join(""));

const append = fc.record(
  {
    kind: fc.constant("append" as const),
    prefix: lane,
    value,
    delayMs: fc.constantFrom(0, 1, 100, 1_000, 5_000),
    leaseId: fc.constant(LEASE_ID),
  },
  { requiredKeys: ["kind", "prefix", "value"] },
);

const move = fc
  .record(
    {
      kind: fc.constant("move" as const),
      from: fc.oneof(line, line, lane),
      to: fc.oneof(line, line, lane),
      limit: fc.constantFrom(0, 1, 1, 2, 3, 100),
      isDueOnly: fc.constantFrom(true, true, false),
      keysOnly: fc.boolean(),
    },
    { requiredKeys: ["kind", "from", "limit", "isDueOnly"] },
  )
  .filter(({ from, to }) => to === undefined || !(from.startsWith(to) || to.startsWith(from)));

const add = fc.record(
  {
    kind: fc.constant("add" as const),
    key: fc.oneof(fc.constant("number"), named),
    amount: fc.constantFrom(-2, 0, 1, 1, 3, Number.MAX_SAFE_INTEGER),
    min: fc.constantFrom(-2, 0),
    max: fc.constantFrom(0, 3),
  },
  { requiredKeys: ["kind", "key", "amount"] },
);

const drainingAdd = fc.record(
  {
    kind: fc.constant("add" as const),
    key: fc.constantFrom("bucket", "line/bucket"),
    amount: fc.constantFrom(-100_000, 0, 1, 100_000, 150_500, 2_000_000),
    max: fc.constantFrom(300_000, 3_000_000),
    isDraining: fc.constant(true),
  },
  { requiredKeys: ["kind", "key", "amount", "isDraining"] },
);

const set = fc
  .tuple(
    named,
    fc.constantFrom("0", "1", "2", "-1", "-2", "x").map(bytesOf),
    fc.constantFrom({}, { keepLifetime: true }, { leaseId: LEASE_ID }, { ttlMs: 100 }, { ttlMs: 5_000 }),
  )
  .map(([key, bytes, binding]) => ({ kind: "set" as const, key, value: bytes, ...binding }));

const touch = fc.record({ kind: fc.constant("touch" as const), key: named, ttlMs: fc.constantFrom(100, 5_000) });

const lineRange = lane.map((prefix) => ({ kind: "prefix" as const, prefix }));
const scan = fc.record({
  kind: fc.constant("scan" as const),
  range: lineRange,
  limit: fc.nat({ max: 3 }),
  reverse: fc.boolean(),
});

const rangeCompareHead = {
  range: fc.oneof(keyRange, lineRange, lineRange),
  operator: fc.constantFrom(...COMPARE_OPERATORS),
};
const rangeCompare: fc.Arbitrary<RangeCompare> = fc.oneof(
  fc.record({ ...rangeCompareHead, target: fc.constant("count" as const), number: fc.nat({ max: 4 }) }),
  fc.record({ ...rangeCompareHead, target: fc.constant("newestModRevision" as const), number: fc.nat({ max: 40 }) }),
);

function transactionOf(step: fc.Arbitrary<TransactionOperation>): fc.Arbitrary<TransactionCommand> {
  const steps = fc.array(step, { minLength: 1, maxLength: 4 }).map(changingOnce);
  const compares = fc.array(fc.oneof(compare, rangeCompare, rangeCompare), { maxLength: 2 });
  return fc.record({ kind: fc.constant("transaction" as const), compares, success: steps, failure: steps });
}

const flatStep = fc.oneof(
  operation,
  set,
  set,
  touch,
  scan,
  append,
  append,
  append,
  append,
  move,
  move,
  add,
  drainingAdd,
);

function withNested(nested: fc.Arbitrary<TransactionCommand>): fc.Arbitrary<TransactionCommand> {
  return transactionOf(fc.oneof({ weight: 5, arbitrary: flatStep }, { weight: 1, arbitrary: nested }));
}

export const transactionOfSteps = withNested(withNested(transactionOf(flatStep)));
