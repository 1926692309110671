import type { TransactionCommand, WriteCommand } from "@aspenjs/kv";
import { deepEqual, equal } from "@aspenjs/runtime/internal/assertions";
import { bytes, presentKeys, setAll, test, type KeyValueStoreCase } from "../key-value-store-subject.ts";
import { refusal } from "../refusal.ts";
import { boundKeys, expiryOf, freshLeaseIds, grant, leaseOf, LONG_TTL_MS, revoke } from "./lease-numbers.ts";

const value = bytes("value");

/** All writes that remove the key's lease, and whether the key still exists afterwards. */
function unbindingWrites(key: string): readonly [name: string, command: WriteCommand, isKept: boolean][] {
  const range = { kind: "prefix", prefix: key } as const;
  const head = { kind: "transaction", compares: [], failure: [] } as const;
  return [
    ["set", { kind: "set", key, value }, true],
    ["setMulti", { kind: "setMulti", pairs: [{ key, value }] }, true],
    ["compareAndSwap", { kind: "compareAndSwap", key, value, expected: { kind: "value", value } }, true],
    ["set in a transaction", { ...head, success: [{ kind: "set", key, value }] }, true],
    ["delete", { kind: "delete", key }, false],
    ["deleteMulti", { kind: "deleteMulti", keys: [key] }, false],
    ["deleteRange", { kind: "deleteRange", range }, false],
    ["compareAndDelete", { kind: "compareAndDelete", key, expected: { kind: "value", value } }, false],
    ["delete in a transaction", { ...head, success: [{ kind: "delete", key }] }, false],
    ["deleteRange in a transaction", { ...head, success: [{ kind: "deleteRange", range }] }, false],
  ];
}

const grantedLeaseCases: readonly KeyValueStoreCase[] = [
  test("a set with a lease binds the key to it, and every result includes the lease", async ({
    subject,
    store,
    prefix,
  }) => {
    const key = `${prefix}key`;
    const leaseId = await grant(subject);
    const { revision } = await store.write({ kind: "set", key, value, leaseId });
    const entry = { key, value, createRevision: revision, modRevision: revision, version: 1, leaseId };
    deepEqual((await store.get({ key })).entry, entry);
    deepEqual((await store.getMulti({ keys: [key] })).entries, [entry]);
    deepEqual((await store.scan({ range: { kind: "prefix", prefix } })).entries, [entry]);
    deepEqual(await boundKeys(subject, leaseId), [key]);
    const other = { kind: "compareAndDelete", key, expected: { kind: "absent" } } as const;
    deepEqual(await store.write(other), { kind: "compare", outcome: "conflict", revision, actual: entry });
    const changed = await store.write({ kind: "set", key, value, leaseId, returnPrevious: true });
    deepEqual(changed.previous, entry);
    const deleted = await store.write({ kind: "delete", key, returnPrevious: true });
    deepEqual(deleted.previous, [{ ...entry, modRevision: changed.revision, version: 2 }]);
    await revoke(subject, leaseId);
  }),
  test("a set with a lease that does not exist is not_found and changes nothing", async ({
    subject,
    store,
    prefix,
  }) => {
    const [leaseId = 0] = await freshLeaseIds(subject, 1);
    await setAll(subject, [`${prefix}old`]);
    const { revision } = await store.get({ key: prefix });
    for (const end of ["old", "new"]) {
      const error = await refusal(store.write({ kind: "set", key: prefix + end, value, leaseId }), "not_found");
      deepEqual([error.details, error.retryable], [{ outcome: "not_applied" }, false]);
    }
    const after = await store.scan({ range: { kind: "prefix", prefix } });
    deepEqual([after.count, after.entries[0]?.version, after.revision], [1, 1, revision]);
    equal((await store.getLease({ leaseId })).lease, undefined);
  }),
  test("every change or deletion of a key without a lease removes the key from its lease", async ({
    subject,
    store,
    prefix,
  }) => {
    const leaseId = await grant(subject);
    const kept: string[] = [];
    for (const [name, , isKept] of unbindingWrites("")) {
      const key = prefix + name;
      await store.write({ kind: "set", key, value, leaseId });
      const command = unbindingWrites(key).find((row) => row[0] === name)?.[1];
      deepEqual(await boundKeys(subject, leaseId), [key], name);
      if (command !== undefined) await store.write(command);
      deepEqual([await boundKeys(subject, leaseId), await leaseOf(subject, key)], [[], undefined], name);
      if (isKept) kept.push(key);
    }
    const { revision } = await store.get({ key: prefix });
    const result = await store.write({ kind: "leaseRevoke", leaseId });
    deepEqual([result.deletedCount, result.revision], [0, revision]);
    deepEqual(await presentKeys(subject, kept), kept);
  }),
  test("a key is bound only to the lease of its last set", async ({ subject, store, key }) => {
    const first = await grant(subject);
    const second = await grant(subject);
    await store.write({ kind: "set", key, value, leaseId: first });
    await store.write({ kind: "set", key, value, leaseId: second });
    deepEqual([await boundKeys(subject, first), await boundKeys(subject, second)], [[], [key]]);
    await revoke(subject, first);
    equal(await leaseOf(subject, key), second);
    await revoke(subject, second);
    equal((await store.get({ key })).entry, undefined);
  }),
];

const timeToLiveCases: readonly KeyValueStoreCase[] = [
  test("every change of a key without a lifetime removes its time to live", async ({ store, prefix }) => {
    for (const [name, , isKept] of unbindingWrites("")) {
      const key = prefix + name;
      await store.write({ kind: "set", key, value, ttlMs: LONG_TTL_MS });
      const command = unbindingWrites(key).find((row) => row[0] === name)?.[1];
      if (command !== undefined) await store.write(command);
      const { entry } = await store.get({ key });
      deepEqual([entry !== undefined, entry?.expiry], [isKept, undefined], name);
    }
  }),
  test("a new time to live or lease replaces the lifetime that a key had", async ({ subject, store, key }) => {
    const leaseId = await grant(subject);
    const lifetime = async () => [(await expiryOf(subject, key))?.ttlMs, await leaseOf(subject, key)];
    await store.write({ kind: "set", key, value, ttlMs: LONG_TTL_MS });
    await store.write({ kind: "set", key, value, ttlMs: 2 * LONG_TTL_MS });
    deepEqual(await lifetime(), [2 * LONG_TTL_MS, undefined]);
    await store.write({ kind: "set", key, value, leaseId });
    deepEqual(await lifetime(), [undefined, leaseId]);
    await store.write({ kind: "set", key, value, ttlMs: LONG_TTL_MS });
    deepEqual(await boundKeys(subject, leaseId), [], "a granted lease remains when it has no keys");
    await revoke(subject, leaseId);
    deepEqual(await lifetime(), [LONG_TTL_MS, undefined]);
    await store.write({ kind: "delete", key });
  }),
];

const transactionCases: readonly KeyValueStoreCase[] = [
  test("a transaction binds keys to leases, and its later operations see this", async ({ subject, store, prefix }) => {
    const granted = `${prefix}granted`;
    const own = `${prefix}own`;
    const leaseId = await grant(subject);
    const { revision, results } = await store.write({
      kind: "transaction",
      compares: [],
      success: [
        { kind: "set", key: granted, value, leaseId },
        { kind: "set", key: own, value, ttlMs: LONG_TTL_MS },
        { kind: "get", key: granted },
        { kind: "get", key: own },
      ],
      failure: [],
    });
    const entry = { key: granted, value, createRevision: revision, modRevision: revision, version: 1, leaseId };
    deepEqual(results[2], { kind: "get", entry });
    const { entry: timed } = await store.get({ key: own });
    deepEqual([results[3], timed?.expiry?.ttlMs], [{ kind: "get", entry: timed }, LONG_TTL_MS]);
    deepEqual(await boundKeys(subject, leaseId), [granted]);
    await revoke(subject, leaseId);
    await store.write({ kind: "delete", key: own });
  }),
  test("a transaction whose running branch uses a lease that does not exist is not_found and changes nothing", async ({
    subject,
    store,
    prefix,
  }) => {
    const [missing = 0] = await freshLeaseIds(subject, 1);
    const keys = ["a", "b", "c/1", "c/2"].map((end) => prefix + end);
    const [a = "", b = ""] = keys;
    await setAll(subject, keys);
    await store.write({ kind: "set", key: b, value, ttlMs: LONG_TTL_MS });
    const before = await store.scan({ range: { kind: "prefix", prefix } });
    const branch: TransactionCommand["success"] = [
      { kind: "set", key: a, value: bytes("changed"), ttlMs: LONG_TTL_MS },
      { kind: "delete", key: b },
      { kind: "deleteRange", range: { kind: "prefix", prefix: `${prefix}c/` } },
      { kind: "set", key: `${prefix}new`, value, leaseId: missing },
    ];
    const head = { kind: "transaction", compares: [] } as const;
    const error = await refusal(store.write({ ...head, success: branch, failure: [] }), "not_found");
    deepEqual([error.details, error.retryable], [{ outcome: "not_applied" }, false]);
    const after = await store.scan({ range: { kind: "prefix", prefix } });
    deepEqual([after.entries, after.revision], [before.entries, before.revision]);
    const { succeeded } = await store.write({ ...head, success: [{ kind: "delete", key: b }], failure: branch });
    deepEqual([succeeded, await presentKeys(subject, [a, b])], [true, [a]]);
  }),
];

export const leaseBindingCases: readonly KeyValueStoreCase[] = [
  ...grantedLeaseCases,
  ...timeToLiveCases,
  ...transactionCases,
];
