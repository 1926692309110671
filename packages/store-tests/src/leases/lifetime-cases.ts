import type { LeaseBinding, WriteCommand } from "@aspenjs/kv";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import { bytes, test, type KeyValueStoreCase } from "../key-value-store-subject.ts";
import { refusal } from "../refusal.ts";
import { boundKeys, grant, leaseOf, LONG_TTL_MS, revoke } from "./lease-numbers.ts";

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
    const own = (await leaseOf(subject, timed)) ?? 0;
    equal((await store.write({ ...swap, key: timed, leaseId })).outcome, "conflict");
    deepEqual([await boundKeys(subject, leaseId), await boundKeys(subject, own)], [[bound], [timed]]);
    equal((await store.getLease({ leaseId: own })).lease?.ttlMs, LONG_TTL_MS);
    await revoke(subject, leaseId, own);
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
    const own = (await leaseOf(subject, timed)) ?? 0;
    const remainingMs = async () => (await store.getLease({ leaseId: own })).lease?.remainingMs ?? Infinity;
    await subject.pass(100);
    await store.write({ kind: "set", key: bound, value, leaseId });
    const beforeMs = await remainingMs();
    for (const command of [bound, timed].flatMap((key) => changes(key, { keepLifetime: true }))) {
      await store.write(command);
      deepEqual([await boundKeys(subject, leaseId), await boundKeys(subject, own)], [[bound], [timed]], command.kind);
    }
    ok((await remainingMs()) <= beforeMs);
    equal((await store.get({ key: timed })).entry?.version, 4);
    await revoke(subject, leaseId, own);
    equal((await store.get({ key: timed })).entry, undefined);
  }),
  test("keepLifetime gives a new key no lifetime, and excludes a new one", async ({ subject, store, key }) => {
    await store.write({ kind: "compareAndSwap", key, value, expected: absent, keepLifetime: true });
    equal(await leaseOf(subject, key), undefined);
    for (const command of changes(key, { keepLifetime: true, ttlMs: LONG_TTL_MS })) {
      await refusal(store.write(command), "invalid_request");
    }
    equal((await store.get({ key })).entry?.version, 1);
  }),
];
