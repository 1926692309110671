import { limits, type LeaseBinding, type WriteCommand } from "@aspenjs/kv";
import { deepEqual, equal } from "@aspenjs/runtime/internal/assertions";
import { bytes, test, type KeyValueStoreCase } from "../key-value-store-subject.ts";
import { refusal } from "../refusal.ts";
import { expiryOf, LONG_TTL_MS } from "./lease-numbers.ts";

const { leaseTtlMsMin: min, leaseTtlMsMax: max } = limits;
const INVALID_LEASE_IDS = [0, -1, 1.5, Number.NaN, limits.leaseIdMax + 1, Number.POSITIVE_INFINITY];
const INVALID_TTLS = [0, -1, min - 1, min + 0.5, Number.NaN, max + 1, Number.POSITIVE_INFINITY];
const INVALID_LIMITS = [-1, 1.5, Number.NaN, limits.scanLimitMax + 1, Number.POSITIVE_INFINITY];

/** Every write that can bind a key. */
function bindingWrites(key: string, binding: LeaseBinding): WriteCommand[] {
  const set = { kind: "set", key, value: bytes("value"), ...binding } as const;
  const head = { kind: "transaction", compares: [] } as const;
  return [set, { ...head, success: [set], failure: [] }, { ...head, success: [], failure: [set] }];
}

export const leaseValidationCases: readonly KeyValueStoreCase[] = [
  test("a lease id that is not an integer from 1 to 2^53 - 1 is an invalid_request", async ({ store, key }) => {
    for (const leaseId of INVALID_LEASE_IDS) {
      await refusal(store.write({ kind: "leaseGrant", leaseId, ttlMs: LONG_TTL_MS }), "invalid_request");
      await refusal(store.write({ kind: "leaseRevoke", leaseId }), "invalid_request");
      await refusal(store.keepLeaseAlive(leaseId), "invalid_request");
      await refusal(store.getLease({ leaseId }), "invalid_request");
      for (const command of bindingWrites(key, { leaseId })) await refusal(store.write(command), "invalid_request");
    }
    equal((await store.get({ key })).entry, undefined);
  }),
  test("a time to live that is not a whole number of milliseconds from 100 to ten years is refused, not clamped", async ({
    subject,
    store,
    key,
  }) => {
    for (const ttlMs of INVALID_TTLS) {
      const error = await refusal(store.write({ kind: "leaseGrant", ttlMs }), "invalid_request");
      deepEqual(error.details, { min, max });
      for (const command of bindingWrites(key, { ttlMs })) await refusal(store.write(command), "invalid_request");
    }
    const granted = await store.write({ kind: "leaseGrant", ttlMs: min });
    equal(granted.ttlMs, min);
    await store.write({ kind: "leaseRevoke", leaseId: granted.leaseId });
    await store.write({ kind: "set", key, value: bytes("value"), ttlMs: max });
    equal((await expiryOf(subject, key))?.ttlMs, max);
    await store.write({ kind: "delete", key });
  }),
  test("a set with both a lease and a time to live is an invalid_request", async ({ store, key }) => {
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: LONG_TTL_MS });
    for (const command of bindingWrites(key, { leaseId, ttlMs: LONG_TTL_MS })) {
      await refusal(store.write(command), "invalid_request");
    }
    equal((await store.get({ key })).entry, undefined);
    await store.write({ kind: "leaseRevoke", leaseId });
  }),
  test("lists of leases and of their keys refuse an invalid limit or position", async ({ store }) => {
    for (const limit of INVALID_LIMITS) {
      await refusal(store.listLeases({ limit }), "invalid_request");
      await refusal(store.getLease({ leaseId: 1, keysLimit: limit }), "invalid_request");
    }
    for (const after of [-1, 1.5, Number.NaN, limits.leaseIdMax + 1, Number.POSITIVE_INFINITY]) {
      await refusal(store.listLeases({ after }), "invalid_request");
    }
    await store.listLeases({ after: 0, limit: limits.scanLimitMax });
    await store.getLease({ leaseId: 1, keysLimit: limits.scanLimitMax });
  }),
];
