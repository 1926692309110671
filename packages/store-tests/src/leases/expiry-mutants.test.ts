/** Stores with faults in the time to live of keys. The named case of the acceptance suite must fail on each. */
import type { KeyValueStore, TransactionOperation, Watch } from "@aspenjs/kv";
import { describe } from "vitest";
import { inCommands, testMutants, type StoreMutant } from "../../test/mutant-store.ts";

/** A fault that replaces each step of the first branch of a transaction. */
function inSteps(change: (step: TransactionOperation, store: KeyValueStore) => Promise<TransactionOperation>) {
  return inCommands("transaction", async (command, store) =>
    store.write({ ...command, success: await Promise.all(command.success.map((step) => change(step, store))) }),
  );
}

async function* withoutDeletions(watch: Watch) {
  for await (const batch of watch) yield { ...batch, changes: batch.changes.filter(({ kind }) => kind === "put") };
}

const neverEnding = inSteps(async (step) => (step.kind === "set" && step.ttlMs ? { ...step, ttlMs: 1e9 } : step));

const mutants: readonly StoreMutant[] = [
  [
    "ignores the time to live of a key",
    /^a set with a time to live gives/,
    inCommands("set", async ({ ttlMs: _ttlMs, ...command }, store) => store.write(command)),
  ],
  [
    "grants a lease for a time to live",
    /^a set with a time to live gives/,
    inCommands("set", async (command, store) => {
      if (command.ttlMs !== undefined) await store.write({ kind: "leaseGrant", ttlMs: command.ttlMs });
      return await store.write(command);
    }),
  ],
  [
    "does not tell the log time of a scan",
    /^a set with a time to live gives/,
    () => ({ scan: async (request, store) => ({ ...(await store.scan(request)), logTimeMs: undefined }) }),
  ],
  [
    "ignores onlyTtl",
    /^a get step with onlyTtl/,
    inSteps(async (step) => (step.kind === "get" ? { kind: "get", key: step.key } : step)),
  ],
  [
    "writes a key again when it is touched",
    /^a touch moves the deadline/,
    inCommands("transaction", async (command, store) => {
      const [{ key, ttlMs }] = command.success;
      await store.write({ kind: "set", key, value: (await store.get({ key })).entry.value, ttlMs });
      return await store.write(command);
    }),
  ],
  [
    "restarts any time to live at a touch",
    /^a touch changes no key/,
    inSteps(async (step, store) => {
      const expiry = step.kind === "touch" && (await store.get({ key: step.key })).entry?.expiry;
      return expiry ? { ...step, ttlMs: expiry.ttlMs } : step;
    }),
  ],
  ["ignores a touch", /^a key that is touched in time/, inSteps(async ({ key }) => ({ kind: "get", key }))],
  [
    "accepts a touch of a key that its branch also changes",
    /^a touch of a key that its branch/,
    inCommands("transaction", async (command, store) =>
      store.write({ ...command, success: command.success.slice(-1) }),
    ),
  ],
  ["reads the expired keys of a transaction", /^an expired key is absent in gets/, neverEnding],
  [
    "counts expired keys",
    /^an expired key is absent in gets/,
    () => ({ scan: async (request, store) => ({ ...(await store.scan(request)), count: 4 }) }),
  ],
  ["compares expired keys", /^an expired key is absent in compares/, neverEnding],
  [
    "does not report an expiry",
    /^a watch hears an expiry once/,
    () => ({ watch: async (request, store) => withoutDeletions(await store.watch(request)) }),
  ],
];

describe("keyValueStoreCases: keys with a time to live", () => {
  testMutants(mutants);
});
