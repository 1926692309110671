import {
  limits,
  type AddStep,
  type KeyValueStore,
  type MoveResult,
  type MoveStep,
  type RangeCompare,
  type TransactionCommand,
  type TransactionOperation,
} from "@aspenjs/kv";
import { stampOf } from "@aspenjs/kv/internal";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import { bytes, countedLength, keysOf, setAll, test, type KeyValueStoreCase } from "../key-value-store-subject.ts";
import { removeExpired } from "../leases/lease-numbers.ts";
import { refusal } from "../refusal.ts";

const HOUR_MS = 3_600_000;
const decoder = new TextDecoder();

function steps(...success: TransactionOperation[]): TransactionCommand {
  return { kind: "transaction", compares: [], success, failure: [] };
}

function append(prefix: string, text: string, delayMs = 0): TransactionOperation {
  return { kind: "append", prefix, value: bytes(text), delayMs };
}

async function move(store: KeyValueStore, step: Omit<MoveStep, "kind">): Promise<MoveResult> {
  const [result] = (await store.write(steps({ kind: "move", ...step }))).results;
  ok(result?.kind === "move");
  return result;
}

async function add(store: KeyValueStore, step: Omit<AddStep, "kind">): Promise<[boolean, number]> {
  const [result] = (await store.write(steps({ kind: "add", ...step }))).results;
  ok(result?.kind === "add");
  return [result.isAdded, result.number];
}

function textsOf({ entries }: Pick<MoveResult, "entries">): string[] {
  return entries.map(({ value }) => decoder.decode(value));
}

const lineCases: readonly KeyValueStoreCase[] = [
  test("appended keys sort by the time at which they are due, then by arrival", async ({ store, prefix }) => {
    const first = await store.write(steps(append(prefix, "late", HOUR_MS), append(prefix, "a"), append(prefix, "b")));
    await store.write(steps(append(prefix, "c")));
    const page = await store.scan({ range: { kind: "prefix", prefix } });
    deepEqual(textsOf(page), ["a", "b", "c", "late"]);
    const [a, b, , late] = keysOf(page.entries);
    deepEqual(
      first.results,
      [late, a, b].map((key) => ({ kind: "append", key })),
    );
    const dueMs = stampOf(a ?? "")?.dueMs ?? 0;
    deepEqual(stampOf(late ?? ""), { dueMs: dueMs + HOUR_MS, revision: first.revision, position: 0 });
  }),

  test("a move renames the first keys, and they keep their values and leases", async ({ subject, store, prefix }) => {
    const from = `${prefix}from/`;
    const to = `${prefix}to/`;
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: HOUR_MS });
    await store.write({ kind: "set", key: `${from}a`, value: bytes("leased"), leaseId });
    await setAll(subject, [`${from}b`, `${from}c`, `${to}b`]);
    const moved = await move(store, { from, to, limit: 2 });
    deepEqual(textsOf(moved), ["leased", `value of ${from}b`]);
    deepEqual([moved.isTruncated, ...moved.entries.map(({ version }) => version)], [true, 2, 2]);
    const all = async () => (await store.scan({ range: { kind: "prefix", prefix } })).entries;
    deepEqual(keysOf(await all()), [`${from}c`, `${to}a`, `${to}b`]);
    equal((await store.write({ kind: "leaseRevoke", leaseId })).deletedCount, 1);
    const taken = await move(store, { from, limit: 1, keysOnly: true });
    deepEqual([keysOf(taken.entries), textsOf(taken), taken.isTruncated], [[`${from}c`], [""], false]);
    deepEqual(keysOf(await all()), [`${to}b`]);
  }),

  test("a moved key ends with its time to live", async ({ subject, store, prefix }) => {
    const to = `${prefix}to/`;
    const set = { kind: "set", key: `${prefix}from/a`, value: bytes("a"), ttlMs: 100 } as const;
    const { results } = await store.write(steps(set, { kind: "move", from: `${prefix}from/`, to, limit: 1 }));
    ok(results[1]?.kind === "move" && results[1].entries.length === 1);
    const exists = async () => (await store.get({ key: `${to}a` })).entry !== undefined;
    for (let turn = 0; turn < 300 && (await exists()); turn += 1) await subject.pass(100);
    equal(await exists(), false);
    await removeExpired(subject, [`${to}a`]);
  }),

  test("a move of due keys passes over the rest of each line", async ({ store, prefix }) => {
    const high = `${prefix}1/`;
    const low = `${prefix}2/`;
    await store.write(
      steps(append(high, "later", 2 * HOUR_MS), append(low, "b"), append(low, "late", HOUR_MS), append(high, "a")),
    );
    const moved = await move(store, { from: prefix, limit: 10, isDueOnly: true });
    deepEqual([textsOf(moved), moved.isTruncated], [["a", "b"], false]);
    const remainingMs = (moved.nextDueMs ?? 0) - moved.logTimeMs;
    ok(remainingMs <= HOUR_MS && remainingMs > HOUR_MS / 2, `the next key is due in ${remainingMs} ms`);
    deepEqual(textsOf(await move(store, { from: prefix, limit: 10 })), ["later", "late"]);
  }),

  test("a refused transaction undoes its moves", async ({ subject, store, prefix }) => {
    const from = `${prefix}a/`;
    const to = `${prefix}bb/`;
    const longest = from.padEnd(from.length + limits.keyBytesMax - countedLength(subject, from), "z");
    await setAll(subject, [`${from}1`, longest, `${to}1`]);
    const all = async () => (await store.scan({ range: { kind: "prefix", prefix } })).entries;
    const before = await all();
    await refusal(move(store, { from, to, limit: 2 }), "key_too_large");
    await refusal(store.write(steps(append(longest, "a"))), "key_too_large");
    await refusal(move(store, { from, to: `${from}inside/`, limit: 1 }), "invalid_request");
    deepEqual(await all(), before);
  }),
];

const numberCases: readonly KeyValueStoreCase[] = [
  test("add counts within its bounds, and refuses other values", async ({ store, key }) => {
    deepEqual(await add(store, { key, amount: 5, max: 5 }), [true, 5]);
    deepEqual(await add(store, { key, amount: 1, max: 5 }), [false, 5]);
    deepEqual(await add(store, { key, amount: -6, min: 0 }), [false, 5]);
    await refusal(add(store, { key, amount: Number.MAX_SAFE_INTEGER }), "conflict");
    deepEqual(await add(store, { key, amount: -7 }), [true, -2]);
    equal(decoder.decode((await store.get({ key })).entry?.value), "-2");
    await refusal(add(store, { key, amount: 0.5 }), "invalid_request");
    await store.write({ kind: "set", key, value: bytes("1.5") });
    await refusal(add(store, { key, amount: 1 }), "conflict");
  }),

  test("a draining number falls with log time", async ({ subject, store, key }) => {
    const step = { key, amount: HOUR_MS * 1_000, max: HOUR_MS * 1_500, isDraining: true };
    deepEqual(await add(store, step), [true, step.amount]);
    await subject.pass(20);
    const [isAdded, number] = await add(store, step);
    ok(!isAdded && number <= step.amount - 10_000, `the number is ${number}`);
    await store.write({ kind: "delete", key });
  }),

  test("range compares see the number of keys and their newest change", async ({ subject, store, prefix }) => {
    const range = { kind: "prefix", prefix } as const;
    const holds = async (target: RangeCompare["target"], operator: RangeCompare["operator"], number: number) =>
      (await store.write({ ...steps(), compares: [{ range, target, operator, number }] })).succeeded;
    deepEqual([await holds("count", "=", 0), await holds("newestModRevision", "=", 0)], [true, true]);
    await setAll(subject, [`${prefix}a`, `${prefix}c`]);
    const { revision } = await store.write({ kind: "set", key: `${prefix}b`, value: bytes("b") });
    const counts = [holds("count", "=", 3), holds("count", "=", 2), holds("count", ">", 1), holds("count", "<", 3)];
    deepEqual(await Promise.all(counts), [true, false, true, false]);
    deepEqual(
      [await holds("newestModRevision", "=", revision), await holds("newestModRevision", "<", revision)],
      [true, false],
    );
  }),

  test("a nested transaction sees the steps before it, at the same revision", async ({ store, key }) => {
    const once: TransactionCommand = {
      ...steps({ kind: "set", key, value: bytes("1") }),
      compares: [{ key, target: "version", operator: "=", number: 0 }],
      failure: [{ kind: "add", key, amount: 1 }],
    };
    const { revision, results } = await store.write(steps(once, once));
    deepEqual(results, [
      { kind: "transaction", succeeded: true, results: [{ kind: "set" }] },
      { kind: "transaction", succeeded: false, results: [{ kind: "add", isAdded: true, number: 2 }] },
    ]);
    equal((await store.get({ key })).entry?.modRevision, revision);
    let deep = once;
    for (let depth = 1; depth < limits.transactionDepthMax; depth += 1) deep = steps(deep);
    await store.write(deep);
    await refusal(store.write(steps(deep)), "invalid_request");
    await refusal(store.write(steps(...Array.from({ length: 251 }, () => once))), "batch_too_large");
  }),
];

export const coordinationCases: readonly KeyValueStoreCase[] = [...lineCases, ...numberCases];
