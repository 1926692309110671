import { deepEqual, equal, fail, ok } from "@aspenjs/runtime/internal/assertions";
import {
  bytes,
  presentKeys,
  setAll,
  test,
  type KeyValueStoreCase,
  type KeyValueStoreSubject,
} from "../key-value-store-subject.ts";
import { refusal } from "../refusal.ts";
import { boundKeys, grant, LONG_TTL_MS, revoke } from "./lease-numbers.ts";

const SHORT_TTL_MS = 200;
const WAIT_MS_MAX = 4_000;
const STEP_MS = 50;
const value = bytes("value");

/**
 * Waits for the end of a lease. A cluster ends a lease some time after it is due, when its leader has proposed the end.
 */
async function eventually(subject: KeyValueStoreSubject, what: string, holds: () => Promise<boolean>): Promise<void> {
  for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += STEP_MS) {
    if (await holds()) return;
    await subject.pass(STEP_MS);
  }
  fail(`not within ${WAIT_MS_MAX} ms: ${what}`);
}

async function remainingMs({ store }: KeyValueStoreSubject, leaseId: number): Promise<number> {
  return (await store.getLease({ leaseId })).lease?.remainingMs ?? 0;
}

const endCases: readonly KeyValueStoreCase[] = [
  test("a lease that is not kept alive ends, and its keys are deleted at one revision", async ({
    subject,
    store,
    prefix,
  }) => {
    const keys = ["a", "b", "free"].map((end) => prefix + end);
    const [a = "", b = "", free = ""] = keys;
    await setAll(subject, [free]);
    // The time to live is long enough to bind the keys on a slow machine.
    const leaseId = await grant(subject, 5 * SHORT_TTL_MS);
    const { revision } = await store.write({
      kind: "transaction",
      compares: [],
      success: [
        { kind: "set", key: a, value, leaseId },
        { kind: "set", key: b, value, leaseId },
      ],
      failure: [],
    });
    await eventually(subject, "the key is deleted", async () => (await store.get({ key: a })).entry === undefined);
    deepEqual(await presentKeys(subject, keys), [free]);
    equal((await store.get({ key: free })).revision, revision + 1);
    equal((await store.getLease({ leaseId })).lease, undefined);
    await refusal(store.keepLeaseAlive(leaseId), "not_found");
    await refusal(store.write({ kind: "set", key: a, value, leaseId }), "not_found");
    const late = await store.write({ kind: "leaseRevoke", leaseId });
    deepEqual(late, { kind: "leaseRevoke", revision: revision + 1, wasGranted: false, deletedCount: 0 });
  }),
  test("the end of a lease without keys takes no revision", async ({ subject, store }) => {
    const leaseId = await grant(subject, SHORT_TTL_MS);
    const { revision } = await store.get({ key: "acceptance/revision" });
    const hasEnded = async (): Promise<boolean> => (await store.getLease({ leaseId })).lease === undefined;
    await eventually(subject, "the lease has ended", hasEnded);
    equal((await store.get({ key: "acceptance/revision" })).revision, revision);
  }),
  test("a lease does not end before it is due", async ({ subject, store, prefix }) => {
    const keys = [`${prefix}granted`, `${prefix}own`];
    const [granted = "", own = ""] = keys;
    const leaseId = await grant(subject, LONG_TTL_MS);
    await store.write({ kind: "set", key: granted, value, leaseId });
    await store.write({ kind: "set", key: own, value, ttlMs: LONG_TTL_MS });
    for (let round = 0; round < 3; round += 1) {
      await subject.pass(200);
      deepEqual(await presentKeys(subject, keys), keys);
    }
    await revoke(subject, leaseId);
    await store.write({ kind: "delete", key: own });
  }),
  test("a key that was set again is not deleted when its former lifetime ends", async ({ subject, store, prefix }) => {
    const keys = ["again", "anew", "longer", "unbound"].map((end) => prefix + end);
    const [again = "", anew = "", longer = "", unbound = ""] = keys;
    // The time to live is long enough to set all keys again on a slow machine.
    const ttlMs = 5 * SHORT_TTL_MS;
    for (const key of [again, anew, longer]) await store.write({ kind: "set", key, value, ttlMs });
    // This lease is due last: when it has ended, the former lifetimes of all keys would have ended too.
    const leaseId = await grant(subject, ttlMs);
    await store.write({ kind: "set", key: unbound, value, leaseId });
    await store.write({ kind: "delete", key: anew });
    await setAll(subject, [again, anew, unbound]);
    await store.write({ kind: "set", key: longer, value, ttlMs: LONG_TTL_MS });
    const hasEnded = async (): Promise<boolean> => (await store.getLease({ leaseId })).lease === undefined;
    await eventually(subject, "the last lease has ended", hasEnded);
    await subject.pass(STEP_MS);
    deepEqual(await presentKeys(subject, keys), keys);
    await store.write({ kind: "deleteMulti", keys });
  }),
];

const keepAliveCases: readonly KeyValueStoreCase[] = [
  test("a lease that is kept alive does not end after its time to live, nor are its keys deleted", async ({
    subject,
    store,
    key,
  }) => {
    const ttlMs = 1_000;
    const leaseId = await grant(subject, ttlMs);
    await store.write({ kind: "set", key, value, leaseId });
    for (let round = 0; round < 6; round += 1) {
      await subject.pass(ttlMs / 4);
      const status = await store.keepLeaseAlive(leaseId);
      deepEqual([status.leaseId, status.ttlMs], [leaseId, ttlMs]);
      ok(status.remainingMs >= 0 && status.remainingMs <= ttlMs);
    }
    deepEqual(await presentKeys(subject, [key]), [key]);
    await revoke(subject, leaseId);
  }),
  test("keeping a lease alive takes no revision and does not change its keys", async ({ subject, store, key }) => {
    const leaseId = await grant(subject);
    await store.write({ kind: "set", key, value, leaseId });
    const before = await store.get({ key });
    await store.keepLeaseAlive(leaseId);
    const after = await store.get({ key });
    deepEqual([after.entry, after.revision], [before.entry, before.revision]);
    deepEqual(await boundKeys(subject, leaseId), [key]);
    await revoke(subject, leaseId);
  }),
  test("the remaining time of a lease decreases, and a keep-alive resets it", async ({ subject, store, key }) => {
    const leaseId = await grant(subject, LONG_TTL_MS);
    const first = await remainingMs(subject, leaseId);
    ok(first > 0 && first <= LONG_TTL_MS);
    await subject.pass(SHORT_TTL_MS);
    // The remaining time is measured in log time, which advances with a write.
    await store.write({ kind: "set", key, value, leaseId });
    const second = await remainingMs(subject, leaseId);
    ok(second < first, `${second} ms remain of ${first}`);
    const kept = await store.keepLeaseAlive(leaseId);
    deepEqual([kept.leaseId, kept.ttlMs], [leaseId, LONG_TTL_MS]);
    ok(kept.remainingMs > second && kept.remainingMs <= LONG_TTL_MS, `${kept.remainingMs} ms after the keep-alive`);
    const third = await remainingMs(subject, leaseId);
    ok(third > second && third <= LONG_TTL_MS, `${third} ms remain after the keep-alive, ${second} did before`);
    await revoke(subject, leaseId);
  }),
];

export const leaseTimeCases: readonly KeyValueStoreCase[] = [...endCases, ...keepAliveCases];
