/** Stores with faults in the binding of keys to leases. The named case of the acceptance suite must fail on each. */
import type { SetCommand, TransactionOperation } from "@aspenjs/kv";
import { writeRefusalError } from "@aspenjs/kv/internal";
import { describe } from "vitest";
import { inCommands, onRefusal, testMutants, type StoreMutant } from "../../test/mutant-store.ts";

/** The same set without a lease. */
const unbound = ({ key, value, returnPrevious = false }: Omit<SetCommand, "kind">) =>
  ({ kind: "set", key, value, returnPrevious }) as const;

const bindingMutants: readonly StoreMutant[] = [
  [
    "grants a lease that does not exist when a key is bound to it",
    /^a set with a lease that does not exist/,
    inCommands("set", async (command, store) =>
      onRefusal(store.write(command), "not_found", async () => {
        await store.write({ kind: "leaseGrant", ttlMs: 1_000, leaseId: command.leaseId ?? 0 });
        return await store.write(command);
      }),
    ),
  ],
  [
    "sets the key without a lease when the lease does not exist",
    /^a set with a lease that does not exist/,
    inCommands("set", async (command, store) => {
      return onRefusal(store.write(command), "not_found", async () => store.write(unbound(command)));
    }),
  ],
  [
    "skips an operation whose lease does not exist",
    /^a transaction whose running branch/,
    inCommands("transaction", async (command, store) =>
      onRefusal(store.write(command), "not_found", async () => {
        const isFree = (operation: TransactionOperation) => operation.kind !== "set" || operation.leaseId === undefined;
        return await store.write({ ...command, success: command.success.filter(isFree) });
      }),
    ),
  ],
  [
    "checks the leases of the branch that does not run",
    /^a transaction whose running branch/,
    inCommands("transaction", async (command, store) => {
      for (const operation of command.failure) {
        if (operation.kind !== "set" || operation.leaseId === undefined) continue;
        const { lease } = await store.getLease({ leaseId: operation.leaseId });
        if (lease === undefined) throw writeRefusalError("leaseNotFound");
      }
      return await store.write(command);
    }),
  ],
  [
    "keeps the lease of a key that is set without one",
    /^every change or deletion of a key/,
    inCommands("set", async (command, store) => {
      const leaseId = (await store.get({ key: command.key })).entry?.leaseId;
      const isUnbound = command.leaseId === undefined && command.ttlMs === undefined;
      return await store.write(isUnbound && leaseId !== undefined ? { ...command, leaseId } : command);
    }),
  ],
  [
    "keeps the leases of keys that setMulti changes",
    /^a key that was set again/,
    inCommands("setMulti", async ({ pairs }, store) => {
      const { entries } = await store.getMulti({ keys: pairs.map(({ key }) => key) });
      const success = pairs.map((pair, item) => {
        const leaseId = entries[item]?.leaseId;
        return { kind: "set", ...pair, ...(leaseId === undefined ? {} : { leaseId }) } as const;
      });
      const { revision } = await store.write({ kind: "transaction", compares: [], success, failure: [] });
      return { kind: "setMulti", revision };
    }),
  ],
  [
    "never replaces the first lease of a key",
    /^a key is bound only to the lease of its last set/,
    inCommands("set", async (command, store) => {
      const leaseId = (await store.get({ key: command.key })).entry?.leaseId;
      return await store.write(
        leaseId === undefined || command.ttlMs !== undefined ? command : { ...command, leaseId },
      );
    }),
  ],
  [
    "does not return the lease of a key",
    /^a set with a lease binds the key/,
    () => ({
      getMulti: async (request, store) => {
        const result = await store.getMulti(request);
        for (const entry of result.entries) if (entry !== undefined) Reflect.deleteProperty(entry, "leaseId");
        return result;
      },
    }),
  ],
  [
    "keeps the time to live of a key that is set without one",
    /^every change of a key without a lifetime/,
    inCommands("set", async (command, store) => store.write({ ...command, keepLifetime: command.ttlMs === undefined })),
  ],
  [
    "does not restart the time to live when a key is set again",
    /^a new time to live or lease replaces/,
    inCommands("set", async (command, store) => {
      const isTimed = (await store.get({ key: command.key })).entry?.expiry !== undefined;
      return await store.write(isTimed && command.ttlMs ? { ...unbound(command), keepLifetime: true } : command);
    }),
  ],
  [
    "ignores times to live in transactions",
    /^a transaction binds keys to leases/,
    inCommands("transaction", async (command, store) => {
      const success = command.success.map((operation) =>
        operation.kind === "set" && operation.ttlMs !== undefined ? unbound(operation) : operation,
      );
      return await store.write({ ...command, success });
    }),
  ],
];

describe("keyValueStoreCases: keys of leases", () => {
  testMutants(bindingMutants);
});
