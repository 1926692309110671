/** Stores with faults in transactions. The named case of the acceptance suite must fail on each. */
import {
  limits,
  type Compare,
  type KeyValueStore,
  type OperationResult,
  type TransactionCommand,
  type TransactionOperation,
  type WriteCommand,
  type WriteResult,
} from "@aspenjs/kv";
import { describe } from "vitest";
import { testMutants, type StoreMutant } from "../../test/mutant-store.ts";

/** A fault in transactions. */
const inTransactions = (change: (command: TransactionCommand, store: KeyValueStore) => Promise<WriteResult>) => () => ({
  write: async (command: WriteCommand, store: KeyValueStore): Promise<WriteResult> =>
    command.kind === "transaction" ? await change(command, store) : await store.write(command),
});

const rewriting = (change: (command: TransactionCommand) => TransactionCommand) =>
  inTransactions(async (command, store) => await store.write(change(command)));

/** Changes every operation in both branches. */
const rewritingEach = (change: (operation: TransactionOperation) => TransactionOperation) =>
  rewriting((command) => ({
    ...command,
    success: command.success.map(change),
    failure: command.failure.map(change),
  }));

const comparing = (change: (compare: Compare) => Compare) =>
  rewriting((command) => ({ ...command, compares: command.compares.map(change) }));

/** Runs each operation of the branch as a separate transaction. */
async function oneByOne(command: TransactionCommand, store: KeyValueStore): Promise<WriteResult> {
  const isFree = command.compares.length === 0;
  const succeeded = isFree || (await store.write({ ...command, success: [], failure: [] })).succeeded;
  const results: OperationResult[] = [];
  let { revision } = await store.get({ key: "k" });
  for (const operation of succeeded ? command.success : command.failure) {
    const result = await store.write({ kind: "transaction", compares: [], success: [operation], failure: [] });
    results.push(...result.results);
    ({ revision } = result);
  }
  return { kind: "transaction", revision, succeeded, results };
}

const isRead = (operation: TransactionOperation) => operation.kind === "get" || operation.kind === "scan";
const readsFirst = (operations: readonly TransactionOperation[]) => [
  ...operations.filter(isRead),
  ...operations.filter((operation) => !isRead(operation)),
];

const compareMutants: readonly StoreMutant[] = [
  [
    "runs the wrong branch",
    /^the success branch runs if/,
    rewriting((command) => ({ ...command, success: command.failure, failure: command.success })),
  ],
  [
    "checks only the first compare",
    /^the success branch runs if/,
    rewriting((command) => ({ ...command, compares: command.compares.slice(0, 1) })),
  ],
  [
    "runs the failure branch after the success branch",
    /^the success branch runs if/,
    rewriting((command) => ({ ...command, success: [...command.success, ...command.failure] })),
  ],
  [
    'treats an absent value as "!=" to every value',
    /^no value comparison holds/,
    comparing((compare) =>
      compare.target === "value" && compare.operator === "!="
        ? { key: compare.key, target: "version", operator: "=", number: 0 }
        : compare,
    ),
  ],
  [
    "treats an absent value as empty",
    /^no value comparison holds/,
    comparing((compare) =>
      compare.target === "value" && compare.operator === "=" && compare.value.byteLength === 0
        ? { key: compare.key, target: "version", operator: "=", number: 0 }
        : compare,
    ),
  ],
  [
    "compares signed bytes",
    /^each operator compares values/,
    comparing((compare) => {
      // The stored second byte is above 0x7f. Compared with a smaller byte, the signed order is the opposite.
      if (compare.target !== "value" || (compare.value[1] ?? 0xff) > 0x7f) return compare;
      const opposite = { "=": "=", "!=": "!=", "<": ">", ">": "<" } as const;
      return { ...compare, operator: opposite[compare.operator] };
    }),
  ],
  [
    'treats ">" as ">="',
    /^each operator compares version/,
    comparing((compare) =>
      compare.target !== "value" && compare.operator === ">"
        ? { ...compare, number: Math.max(0, compare.number - 1) }
        : compare,
    ),
  ],
  [
    "compares createRevision instead of modRevision",
    /^each operator compares version/,
    comparing((compare) => (compare.target === "modRevision" ? { ...compare, target: "createRevision" } : compare)),
  ],
  [
    "treats the version of an absent key as 1",
    /^all numbers of a key/,
    comparing((compare) =>
      compare.target === "version" && compare.operator === "=" && compare.number === 0
        ? { ...compare, number: 1 }
        : compare,
    ),
  ],
  [
    "compares the lease of every key as 0",
    /^the lease of a key is compared/,
    comparing((compare) => (compare.target === "lease" ? { ...compare, key: `${compare.key}/none` } : compare)),
  ],
  [
    "evaluates compares after the branch",
    /^compares use the state before/,
    inTransactions(async (command, store) => {
      const result = await store.write(command);
      const again = await store.write({ ...command, success: [], failure: [] });
      return { ...result, succeeded: again.succeeded };
    }),
  ],
  [
    "evaluates compares and runs the branch in two steps",
    /^one of several concurrent transactions/,
    inTransactions(async (command, store) => {
      const { succeeded } = await store.write({ ...command, success: [], failure: [] });
      const branch = succeeded ? command.success : command.failure;
      const result = await store.write({ kind: "transaction", compares: [], success: branch, failure: [] });
      return { ...result, succeeded };
    }),
  ],
];

const operationMutants: readonly StoreMutant[] = [
  ["takes a revision for each operation", /^a transaction changes all its keys/, inTransactions(oneByOne)],
  [
    "takes a revision for a transaction that changes nothing",
    /^a transaction that changes no key/,
    inTransactions(async (command, store) => {
      const before = await store.get({ key: "k" });
      const result = await store.write(command);
      return result.revision === before.revision ? { ...result, revision: result.revision + 1 } : result;
    }),
  ],
  [
    "runs reads before writes",
    /^each operation of a transaction sees/,
    rewriting((command) => ({ ...command, success: readsFirst(command.success) })),
  ],
  [
    "always returns previous entries",
    /^an operation returns previous entries/,
    rewritingEach((operation) => (isRead(operation) ? operation : { ...operation, returnPrevious: true })),
  ],
  [
    "never returns previous entries",
    /^an operation returns previous entries/,
    rewritingEach((operation) => (isRead(operation) ? operation : { ...operation, returnPrevious: false })),
  ],
  [
    "ignores reverse",
    /^a scan in a transaction respects/,
    rewritingEach((operation) => (operation.kind === "scan" ? { ...operation, reverse: false } : operation)),
  ],
  [
    "ignores keysOnly",
    /^a scan in a transaction respects/,
    rewritingEach((operation) => (operation.kind === "scan" ? { ...operation, keysOnly: false } : operation)),
  ],
  [
    "scans without a default limit",
    /^a scan in a transaction without a limit/,
    rewritingEach((operation) =>
      operation.kind === "scan" ? { ...operation, limit: operation.limit ?? limits.scanLimitMax } : operation,
    ),
  ],
  [
    "clamps a limit that is too high",
    /^a scan limit in a transaction/,
    rewritingEach((operation) =>
      operation.kind === "scan"
        ? { ...operation, limit: Math.min(operation.limit ?? limits.scanLimitDefault, limits.scanLimitMax) }
        : operation,
    ),
  ],
  [
    "lets a key be changed twice",
    /^a branch of a transaction changes a key/,
    inTransactions(
      async (command, store) => await store.write(command).catch(async () => await oneByOne(command, store)),
    ),
  ],
  [
    "skips an invalid operation and runs the others",
    /^a transaction with an invalid operation/,
    inTransactions(async (command, store) => {
      const good = (operation: TransactionOperation) => operation.kind !== "get" || operation.key !== "";
      return await store.write({ ...command, success: command.success.filter(good), failure: [] });
    }),
  ],
  [
    "accepts too many operations",
    /^a transaction has 1 to 1,000/,
    rewriting((command) => ({ ...command, failure: command.failure.slice(0, 300) })),
  ],
  [
    "does not count the bytes of compares",
    /^the keys and values of a transaction/,
    rewriting((command) => ({ ...command, compares: [] })),
  ],
  [
    "keeps the changes of a transaction whose result is too large",
    /^a write that would return more than 4 MiB/,
    inTransactions(async (command, store) => {
      return await store.write(command).catch(async (error: unknown) => {
        const changes = command.success.filter((operation) => !isRead(operation));
        await store.write({ ...command, success: changes.map((change) => ({ ...change, returnPrevious: false })) });
        throw error;
      });
    }),
  ],
  [
    "does not report truncation by bytes in a transaction",
    /^a write that would return more than 4 MiB/,
    inTransactions(async (command, store) => {
      const result = await store.write(command);
      const results = result.results.map((each) => (each.kind === "scan" ? { ...each, isTruncated: false } : each));
      return { ...result, results };
    }),
  ],
  [
    "returns more than 10,000 entries",
    /^a write that would delete by range/,
    inTransactions(async (command, store) => await oneByOne(command, store)),
  ],
];

describe("keyValueStoreCases: transactions", () => {
  testMutants(compareMutants);
  testMutants(operationMutants);
});
