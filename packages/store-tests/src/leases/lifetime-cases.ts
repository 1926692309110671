import type { LeaseBinding, WriteCommand } from "@aspenjs/kv";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import { bytes, test, type KeyValueStoreCase } from "../key-value-store-subject.ts";
import { refusal } from "../refusal.ts";
import { boundKeys, expiryOf, grant, leaseOf, LONG_TTL_MS, revoke } from "./lease-numbers.ts";

const value = bytes("value");
const absent = { kind: "absent" } as const;

/** Returns one command for each way to overwrite a key that currently holds `value`, each with the given lifetime. */
function changes(key: string, binding: LeaseBinding): readonly WriteCommand[] {
  const set = { kind: "set", key, value, ...binding } as const;
  return [
    set,
    { kind: "transaction", compares: [], success: [set], failure: [] },
    { ...set, kind: "compareAndSwap", expected: { kind: "value", value } },
  ];
}

export const lifetimeCases: readonly KeyValueStoreCase[] = [
  test("a swap gives its key a lease or a time to live, unless it has a conflict", async ({
    subject,
    store,
    prefix,
  }) => {
    const bound = `${prefix}bound`;
    const timed = `${prefix}timed`;
    const leaseId = await grant(subject);
    const swap = { kind: "compareAndSwap", value, expected: absent } as const;
    await store.write({ ...swap, key: bound, leaseId });
    await store.write({ ...swap, key: timed, ttlMs: LONG_TTL_MS });
    equal((await store.write({ ...swap, key: timed, leaseId })).outcome, "conflict");
    deepEqual([await boundKeys(subject, leaseId), (await expiryOf(subject, timed))?.ttlMs], [[bound], LONG_TTL_MS]);
    await revoke(subject, leaseId);
    await store.write({ kind: "delete", key: timed });
    await refusal(store.write({ ...swap, key: bound, leaseId }), "not_found");
    equal((await store.get({ key: bound })).entry, undefined);
  }),
  test("a change with keepLifetime keeps the lease, and does not start a time to live again", async ({
    subject,
    store,
    prefix,
  }) => {
    const bound = `${prefix}bound`;
    const timed = `${prefix}timed`;
    const leaseId = await grant(subject);
    await store.write({ kind: "set", key: bound, value, leaseId });
    await store.write({ kind: "set", key: timed, value, ttlMs: LONG_TTL_MS });
    const expiry = await expiryOf(subject, timed);
    ok(expiry !== undefined);
    await subject.pass(100);
    for (const command of [bound, timed].flatMap((key) => changes(key, { keepLifetime: true }))) {
      await store.write(command);
      deepEqual([await boundKeys(subject, leaseId), await expiryOf(subject, timed)], [[bound], expiry], command.kind);
    }
    equal((await store.get({ key: timed })).entry?.version, 4);
    await revoke(subject, leaseId);
    await store.write({ kind: "delete", key: timed });
  }),
  test("a write with a spread entry keeps its time to live, or is refused", async ({ subject, store, key }) => {
    await store.write({ kind: "set", key, value, ttlMs: LONG_TTL_MS });
    const { entry } = await store.get({ key });
    ok(entry?.expiry !== undefined);
    const expected = { kind: "modRevision", modRevision: entry.modRevision } as const;
    equal((await store.write({ ...entry, kind: "compareAndSwap", expected })).outcome, "ok");
    await refusal(store.write({ ...entry, kind: "compareAndSwap", expected: absent }), "invalid_request");
    await refusal(store.write({ ...entry, kind: "set" }), "invalid_request");
    await store.write({ ...entry, kind: "set", keepLifetime: true });
    deepEqual(await expiryOf(subject, key), entry.expiry);
    await store.write({ ...entry, kind: "set", keepLifetime: false });
    equal(await expiryOf(subject, key), undefined);
  }),
  test("keepLifetime gives a new key no lifetime, and excludes a new one", async ({ subject, store, key }) => {
    await store.write({ kind: "compareAndSwap", key, value, expected: absent, keepLifetime: true });
    deepEqual([await leaseOf(subject, key), await expiryOf(subject, key)], [undefined, undefined]);
    for (const command of changes(key, { keepLifetime: true, ttlMs: LONG_TTL_MS })) {
      await refusal(store.write(command), "invalid_request");
    }
    equal((await store.get({ key })).entry?.version, 1);
  }),
];
