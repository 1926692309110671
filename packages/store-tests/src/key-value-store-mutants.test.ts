/**
 * Tests the acceptance suite itself. Each mutant is a store with one realistic fault, and the named case must fail on
 * it. The store without a fault must pass all cases.
 */
import { limits, type KeyValueEntry, type KeyValueStore, type ScanResult } from "@aspenjs/kv";
import { failingCases } from "@aspenjs/ports/testing";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { mutantSubject, testMutants, type StoreMutant } from "../test/mutant-store.ts";
import { keyValueStoreCases } from "./key-value-store-cases.ts";

const byUnits = (left: KeyValueEntry, right: KeyValueEntry) => (left.key < right.key ? -1 : 1);
const sorted = (page: ScanResult): ScanResult => ({ ...page, entries: [...page.entries].sort(byUnits) });

async function wholeScan(store: KeyValueStore, request: Parameters<KeyValueStore["scan"]>[0]): Promise<ScanResult> {
  let page = await store.scan(request);
  const entries = [...page.entries];
  while (page.continuation !== undefined && entries.length < (request.limit ?? limits.scanLimitDefault)) {
    page = await store.scan({ ...request, continuation: page.continuation });
    entries.push(...page.entries);
  }
  return { ...page, entries, count: entries.length };
}

const storeMutants: readonly StoreMutant[] = [
  [
    "orders keys by UTF-16 units",
    /^a scan returns keys in the order/,
    () => ({ scan: async (request, store) => sorted(await store.scan(request)) }),
  ],
  [
    "swaps without comparing",
    /^compareAndSwap changes nothing/,
    () => ({
      async write(command, store) {
        if (command.kind !== "compareAndSwap") return await store.write(command);
        const { revision } = await store.write({ ...command, kind: "set" });
        return { kind: "compare", outcome: "ok", revision };
      },
    }),
  ],
  [
    "takes a revision when it deletes no key",
    /^deleting a key that does not exist/,
    () => ({
      async write(command, store) {
        const result = await store.write(command);
        const isIdle = result.kind === "delete" && result.deletedCount === 0;
        return isIdle ? { ...result, revision: result.revision + 1 } : result;
      },
    }),
  ],
  [
    "writes a multi command pair by pair",
    /^setMulti writes all pairs at one revision/,
    () => ({
      async write(command, store) {
        if (command.kind !== "setMulti") return await store.write(command);
        let revision = 0;
        for (const pair of command.pairs) ({ revision } = await store.write({ kind: "set", ...pair }));
        return { kind: "setMulti", revision };
      },
    }),
  ],
  [
    "writes the valid pairs of an invalid multi command",
    /^a multi command with an invalid pair/,
    () => ({
      async write(command, store) {
        if (command.kind === "setMulti" && command.pairs[0] !== undefined) {
          await store.write({ kind: "set", ...command.pairs[0] }).catch(() => undefined);
        }
        return await store.write(command);
      },
    }),
  ],
  [
    "reads from a cache that deletions do not update",
    /^a deleted key does not exist/,
    () => {
      const cache = new Map<string, KeyValueEntry>();
      return {
        async get(request, store) {
          const result = await store.get(request);
          if (result.entry !== undefined) cache.set(request.key, result.entry);
          return { ...result, entry: result.entry ?? cache.get(request.key) };
        },
        async write(command, store) {
          const result = await store.write(command);
          if (command.kind === "set") {
            cache.set(command.key, (await store.get({ key: command.key })).entry as KeyValueEntry);
          }
          return result;
        },
      };
    },
  ],
  [
    "returns its own buffers without a copy",
    /^the store copies values/,
    () => {
      const kept = new Map<string, Uint8Array>();
      return {
        async write(command, store) {
          if (command.kind === "set") kept.set(command.key, command.value);
          return await store.write(command);
        },
        async get(request, store) {
          const { entry, ...label } = await store.get(request);
          return { ...label, entry: entry && { ...entry, value: kept.get(entry.key) ?? entry.value } };
        },
      };
    },
  ],
  [
    "repeats the last key of a page on the next one",
    /^the pages of a scan return every key once/,
    () => ({
      async scan(request, store) {
        const page = await store.scan(request);
        if (request.continuation === undefined || request.limit === 0) return page;
        const before = await store.scan({ ...request, continuation: undefined as never }).catch(() => page);
        return { ...page, entries: [...before.entries.slice(-1), ...page.entries], count: page.count + 1 };
      },
    }),
  ],
  [
    "marks a full last page as truncated",
    /not truncated/,
    () => ({
      async scan(request, store) {
        const page = await store.scan(request);
        return page.count > 0 && page.count === request.limit ? { ...page, isTruncated: true } : page;
      },
    }),
  ],
  [
    "clamps a limit that is too high",
    /^a scan limit that is not/,
    () => ({
      scan: (request, store) =>
        store.scan({ ...request, limit: Math.min(request.limit ?? limits.scanLimitDefault, limits.scanLimitMax) }),
    }),
  ],
  [
    "returns at most 1,000 entries without reporting truncation",
    /^a limit above 1,000/,
    () => ({
      async scan(request, store) {
        const page = await store.scan({ ...request, limit: Math.min(request.limit ?? limits.scanLimitDefault, 1_000) });
        return request.limit === undefined || request.limit <= 1_000 ? page : { ...page, isTruncated: false };
      },
    }),
  ],
  [
    "returns pages of more than 4 MiB",
    /^a page has at most 4 MiB/,
    () => ({ scan: (r, store) => wholeScan(store, r) }),
  ],
  [
    "ignores an invalid continuation",
    /^a continuation that the store did not return/,
    () => ({
      scan: (request, store) =>
        store.scan(request).catch(async (error: unknown) => {
          if (request.continuation === undefined) throw error;
          return await store.scan({ range: request.range });
        }),
    }),
  ],
  [
    "lets clients read system keys",
    /^an invalid key/,
    () => ({
      async get(request, store) {
        if (!request.key.startsWith("\u0000")) return await store.get(request);
        return { ...(await store.get({ key: "k" })), entry: undefined };
      },
    }),
  ],
  [
    "counts characters instead of bytes",
    /^a key has at most 1,024 bytes/,
    () => ({
      async write(command, store) {
        const isLong = command.kind === "set" && command.key.length <= limits.keyBytesMax;
        return await store.write(command).catch(async (error: unknown) => {
          if (!isLong || !AspenError.isCode(error, "key_too_large")) throw error;
          return { kind: "set", revision: (await store.get({ key: "k" })).revision };
        });
      },
    }),
  ],
  [
    "ignores keysOnly",
    /^keysOnly returns/,
    () => ({ scan: (request, store) => store.scan({ ...request, keysOnly: false }) }),
  ],
  [
    "serves linearizable reads from an old state",
    /^a scan sees every write acknowledged/,
    () => {
      let old: ScanResult | undefined;
      return {
        async scan(request, store) {
          const page = await store.scan(request);
          const result = old ?? page;
          old = page;
          return result;
        },
      };
    },
  ],
];

describe("keyValueStoreCases", () => {
  test("pass on a store without a fault", async () => {
    expect(await failingCases(keyValueStoreCases, () => mutantSubject({}))).toEqual([]);
  });

  test("have unique names", () => {
    const names = keyValueStoreCases.map(({ name }) => name);
    expect(names.filter((name, position) => names.indexOf(name) !== position)).toEqual([]);
  });

  testMutants(storeMutants);
});
