import { limits } from "@aspenjs/kv";
import { decodeLogStreamEvent, encodeLogStreamEvent } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { BATCH_WEIGHT_MAX, batchWeightOf } from "../core/replication/batch-weight.ts";
import { foldBatches } from "./fold-batch.ts";
import { forEarlierClient } from "./log-records.ts";

const set = (key, byte = 1) => ({ kind: "set", key, value: Uint8Array.of(byte) });
const transaction = (compares, success) => ({ kind: "transaction", compares, success, failure: [] });
const recordAt = (index) => (action) => ({ index, term: 1, kind: "command", logTimeMs: 5, action, isPartial: false });
const nested = (depth) => transaction([], [depth === 1 ? set("k") : nested(depth - 1)]);

test("a batch becomes one transaction with its writes in order, and other entries stay", () => {
  const single = { ...recordAt(2)(set("z")), write: { sessionId: 1, sequence: 1 } };
  const swap = { ...set("c"), kind: "compareAndSwap", expected: { kind: "absent" }, ttlMs: 1_000 };
  const writes = [set("a"), { kind: "deleteMulti", keys: ["b"] }, swap];
  const isAbsent = { key: "c", target: "version", operator: "=", number: 0 };
  const steps = [set("a"), { kind: "delete", key: "b" }, transaction([isAbsent], [{ ...set("c"), ttlMs: 1_000 }])];
  expect(foldBatches([...writes.map(recordAt(1)), single])).toEqual([recordAt(1)(transaction([], steps)), single]);
});

test("a client of the first write level sees the last write to a key", () => {
  const [folded] = foldBatches([set("k", 1), set("k", 2)].map(recordAt(1)));
  expect(forEarlierClient(folded)).toMatchObject({ action: transaction([], [set("k", 2)]), isPartial: true });
});

test.each([
  ["sets", () => set("k")],
  ["multi commands", () => ({ kind: "setMulti", pairs: ["a", "b"].map((key) => ({ key, value: Uint8Array.of(1) })) })],
  ["deletions", () => ({ kind: "deleteMulti", keys: ["a", "b"] })],
  ["swaps", () => ({ kind: "compareAndDelete", key: "k", expected: { kind: "modRevision", modRevision: 1 } })],
  ["the deepest transactions", () => nested(limits.transactionDepthMax - 1)],
])("the heaviest batch of %s on the same keys is a transaction that clients can decode", (_name, make) => {
  const writes = Array.from({ length: Math.floor(BATCH_WEIGHT_MAX / batchWeightOf(make())) }, make);
  expect(writes.length).toBeGreaterThan(1);
  const [record] = foldBatches(writes.map(recordAt(1)));
  const event = { kind: "record", record };
  expect(decodeLogStreamEvent(encodeLogStreamEvent(event))).toEqual(event);
});

test("a transaction that cannot be nested once more is in no batch", () => {
  expect(batchWeightOf(nested(limits.transactionDepthMax))).toBeGreaterThan(BATCH_WEIGHT_MAX);
});

const DELETE = { kind: "delete", key: "k" };
const ONE = Uint8Array.of(1);
const stepsOf = (...writes) => foldBatches(writes.map(recordAt(1)))[0].action.success;

test.each([
  [{ kind: "absent" }, { target: "version", number: 0 }],
  [
    { kind: "value", value: ONE },
    { target: "value", value: ONE },
  ],
  [
    { kind: "modRevision", modRevision: 7 },
    { target: "modRevision", number: 7 },
  ],
])("a write that expects %j keeps its condition", (expected, compare) => {
  const compares = [{ key: "k", operator: "=", ...compare }];
  const writes = [
    { ...set("k", 2), kind: "compareAndSwap", expected },
    { ...DELETE, kind: "compareAndDelete", expected },
  ];
  expect(stepsOf(...writes)).toEqual([transaction(compares, [set("k", 2)]), transaction(compares, [DELETE])]);
});

test("of the changes to one key, all but the last are nested, and all keep their order", () => {
  const pairs = ["k", "b"].map((key) => ({ key, value: ONE }));
  const inner = transaction([], [set("k", 3)]);
  expect(stepsOf(set("k", 2), { kind: "setMulti", pairs }, DELETE, inner, nested(1))).toEqual([
    transaction([], [set("k", 2)]),
    transaction([], [set("k")]),
    set("b"),
    DELETE,
    inner,
    nested(1),
  ]);
});

test.each([
  [[false, false], false],
  [[false, true], true],
  [[true, false], true],
])("a batch whose writes are partial as in %j is partial: %s", (flags, isPartial) => {
  const records = flags.map((flag) => ({ ...recordAt(1)(set("k")), isPartial: flag }));
  expect(foldBatches(records)).toMatchObject([{ isPartial }]);
});

test("neighbouring batches stay apart", () => {
  const folded = foldBatches([1, 1, 2, 2].map((index, position) => recordAt(index)(set(`k${position}`))));
  const batch = (index, ...keys) =>
    recordAt(index)(
      transaction(
        [],
        keys.map((key) => set(key)),
      ),
    );
  expect(folded).toEqual([batch(1, "k0", "k1"), batch(2, "k2", "k3")]);
});

test("a write that no step can express is never dropped in silence", () => {
  expect(() => stepsOf(set("k"), { kind: "leaseRevoke", leaseId: 1 })).toThrow();
});
