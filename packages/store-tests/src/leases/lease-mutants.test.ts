/** Stores with faults in leases and their time. The named case of the acceptance suite must fail on each. */
import { limits, type KeyValueStore, type WriteResult } from "@aspenjs/kv";
import { describe } from "vitest";
import { inCommands, onRefusal, testMutants, type StoreMutant } from "../../test/mutant-store.ts";

const keysOf = async (store: KeyValueStore, leaseId: number): Promise<readonly string[]> =>
  (await store.getLease({ leaseId, keysLimit: 100 })).keys;

const clamped = (ttlMs: number) => Math.min(Math.max(ttlMs, limits.leaseTtlMsMin), limits.leaseTtlMsMax);

const grantMutants: readonly StoreMutant[] = [
  [
    "replaces a lease with the same id",
    /^granting an id that is in use/,
    inCommands("leaseGrant", async (command, store) =>
      onRefusal(store.write(command), "conflict", async () => {
        await store.write({ kind: "leaseRevoke", leaseId: command.leaseId ?? 0 });
        return await store.write(command);
      }),
    ),
  ],
  [
    "grants one lease to all clients that name no id",
    /^a grant without an id/,
    inCommands("leaseGrant", async (command, store) => {
      if (command.leaseId !== undefined) return await store.write(command);
      const one = { ...command, leaseId: 7 };
      const { revision } = await store.get({ key: "k" });
      return onRefusal<WriteResult>(store.write(one), "conflict", async () => ({ ...one, revision }));
    }),
  ],
  [
    "takes a revision for a grant",
    /^a grant creates a lease/,
    inCommands("leaseGrant", async (command, store) => {
      const result = await store.write(command);
      return { ...result, revision: result.revision + 1 };
    }),
  ],
  [
    "clamps a time to live",
    /^a time to live that is not/,
    inCommands("leaseGrant", async (command, store) => store.write({ ...command, ttlMs: clamped(command.ttlMs) })),
  ],
  [
    "ignores the lease of a set that also has a time to live",
    /^a set with both a lease/,
    inCommands("set", async ({ leaseId, ...command }, store) =>
      store.write(leaseId === undefined || command.ttlMs !== undefined ? command : { ...command, leaseId }),
    ),
  ],
  [
    "accepts lease id 0",
    /^a lease id that is not/,
    inCommands("leaseRevoke", async (command, store) => {
      if (command.leaseId !== 0) return await store.write(command);
      const { revision } = await store.get({ key: "k" });
      return { kind: "leaseRevoke", revision, wasGranted: false, deletedCount: 0 };
    }),
  ],
];

const revokeMutants: readonly StoreMutant[] = [
  [
    "keeps the keys of a revoked lease",
    /^revoking a lease deletes its keys/,
    inCommands("leaseRevoke", async (command, store) => {
      for (const key of await keysOf(store, command.leaseId)) {
        const { entry } = await store.get({ key });
        await store.write({ kind: "set", key, value: entry?.value ?? new Uint8Array() });
      }
      return await store.write(command);
    }),
  ],
  [
    "deletes the keys of a revoked lease one by one",
    /^revoking a lease deletes its keys/,
    inCommands("leaseRevoke", async (command, store) => {
      const keys = await keysOf(store, command.leaseId);
      for (const key of keys) await store.write({ kind: "delete", key });
      return { ...(await store.write(command)), deletedCount: keys.length };
    }),
  ],
  [
    "takes a revision for revoking a lease without keys",
    /^revoking a lease without keys/,
    inCommands("leaseRevoke", async (command, store) => {
      const result = await store.write(command);
      return result.deletedCount === 0 ? { ...result, revision: result.revision + 1 } : result;
    }),
  ],
];

const readMutants: readonly StoreMutant[] = [
  [
    "lists leases by descending id",
    /^leases are listed by ascending id/,
    () => ({
      listLeases: async (request, store) => {
        const page = await store.listLeases(request);
        return { ...page, leases: page.leases.toReversed() };
      },
    }),
  ],
  [
    "repeats the last lease of a page on the next one",
    /^leases are listed by ascending id/,
    () => ({
      listLeases: async (request, store) =>
        store.listLeases({ ...request, after: Math.max(0, (request.after ?? 0) - 1) }),
    }),
  ],
  [
    "marks every full page as truncated",
    /^leases are listed by ascending id/,
    () => ({
      listLeases: async (request, store) => {
        const page = await store.listLeases(request);
        return { ...page, isTruncated: page.leases.length === request.limit };
      },
    }),
  ],
  [
    "lists leases without a default limit",
    /^a list of leases without a limit/,
    () => ({
      listLeases: async (request, store) =>
        store.listLeases({ ...request, limit: request.limit ?? limits.scanLimitMax }),
    }),
  ],
  [
    "clamps a limit of leases",
    /^lists of leases and of their keys/,
    () => ({
      listLeases: async ({ limit = 1, ...request }, store) =>
        store.listLeases({ ...request, limit: Math.min(limit, limits.scanLimitMax) }),
    }),
  ],
  [
    "returns the keys of a lease without keysLimit",
    /^getLease counts all keys/,
    () => ({ getLease: async (request, store) => store.getLease({ ...request, keysLimit: request.keysLimit ?? 10 }) }),
  ],
  [
    "counts only the keys that it returns",
    /^getLease counts all keys/,
    () => ({
      getLease: async (request, store) => {
        const result = await store.getLease(request);
        return { ...result, keyCount: result.keys.length };
      },
    }),
  ],
  [
    "orders the keys of a lease by UTF-16 units",
    /^getLease counts all keys/,
    () => ({
      getLease: async (request, store) => {
        const { keys, ...result } = await store.getLease({ ...request, keysLimit: 100 });
        return { ...result, keys: keys.toSorted().slice(0, request.keysLimit ?? 0) };
      },
    }),
  ],
  [
    "returns a lease that was never granted",
    /^a lease that was never granted/,
    () => ({
      getLease: async (request, store) => {
        const result = await store.getLease(request);
        return { ...result, lease: result.lease ?? { leaseId: request.leaseId, ttlMs: 1_000, remainingMs: 0 } };
      },
    }),
  ],
];

/** Grants leases with another time to live than requested. */
const granting = (ttlMs: number) =>
  inCommands("leaseGrant", async (command, store) => ({
    ...(await store.write({ ...command, ttlMs })),
    ttlMs: command.ttlMs,
  }));

const timeMutants: readonly StoreMutant[] = [
  ["never ends a lease", /^a lease that is not kept alive ends/, granting(limits.leaseTtlMsMax)],
  ["ends a lease before it is due", /^a lease does not end before it is due/, granting(limits.leaseTtlMsMin)],
  [
    "ends the time to live of a key early",
    /^a lease does not end before it is due/,
    inCommands("set", async (command, store) =>
      store.write(command.ttlMs === undefined ? command : { ...command, ttlMs: limits.leaseTtlMsMin }),
    ),
  ],
  [
    "takes a revision for the end of a lease without keys",
    /^the end of a lease without keys/,
    () => {
      let endedCount = 0;
      return {
        getLease: async (request, store) => {
          const result = await store.getLease(request);
          if (result.lease === undefined) endedCount += 1;
          return result;
        },
        get: async (request, store) => {
          const result = await store.get(request);
          return { ...result, revision: result.revision + endedCount };
        },
      };
    },
  ],
  [
    "does not extend a lease that is kept alive",
    /^a lease that is kept alive/,
    () => ({
      keepLeaseAlive: async (leaseId, store) => {
        const { lease } = await store.getLease({ leaseId });
        return lease ?? (await store.keepLeaseAlive(leaseId));
      },
    }),
  ],
  [
    "grants an ended lease again when it is kept alive",
    /^a lease that is not kept alive ends/,
    () => ({
      keepLeaseAlive: async (leaseId, store) =>
        onRefusal(store.keepLeaseAlive(leaseId), "not_found", async () => {
          await store.write({ kind: "leaseGrant", leaseId, ttlMs: 1_000 });
          return await store.keepLeaseAlive(leaseId);
        }),
    }),
  ],
  [
    "takes a revision for a keep-alive",
    /^keeping a lease alive takes no revision/,
    () => ({
      keepLeaseAlive: async (leaseId, store) => {
        await store.write({ kind: "set", key: "k", value: new Uint8Array() });
        return await store.keepLeaseAlive(leaseId);
      },
    }),
  ],
  [
    "always returns the full time as the remaining time",
    /^the remaining time of a lease decreases/,
    () => ({
      getLease: async (request, store) => {
        const { lease, ...result } = await store.getLease(request);
        return { ...result, lease: lease && { ...lease, remainingMs: lease.ttlMs } };
      },
    }),
  ],
  [
    "returns the remaining time from before a keep-alive",
    /^the remaining time of a lease decreases/,
    () => ({
      keepLeaseAlive: async (leaseId, store) => {
        const { lease } = await store.getLease({ leaseId });
        const kept = await store.keepLeaseAlive(leaseId);
        return lease ?? kept;
      },
    }),
  ],
];

describe("keyValueStoreCases: leases", () => {
  testMutants(grantMutants);
  testMutants(revokeMutants);
  testMutants(readMutants);
});

describe("keyValueStoreCases: time of leases", () => {
  testMutants(timeMutants);
});
