/**
 * Takes a right call of every method, and puts values of other types in the place of each argument and each field. The
 * client of `openMemory` is the one of `connect`, on a network in memory.
 */
import { inspect } from "node:util";
import { AspenError } from "@aspenjs/runtime";
import { createNamespace, withStreams } from "@aspenjs/store-kit";
import { afterAll, describe, expect, test } from "vitest";
import { json, openMemory, withCodec } from "../src/index.ts";
import * as calls from "./right-calls.ts";
import { Any, bytes, expected, hash, isPlain, key, options, range, rebuilt, right, type Calls } from "./right-calls.ts";

const aspen = await openMemory();
afterAll(() => aspen.close());

const SUBJECTS: readonly (readonly [string, object, ...Calls[]])[] = [
  ["a client", aspen, calls.TEXT_KEYS, calls.VIEWS, calls.CLIENT],
  ["the store of a client", aspen.store, calls.STORE, calls.STREAMS],
  ["a store with added streams", withStreams(aspen.store), calls.STORE, calls.STREAMS],
  ["a namespace", aspen.namespace("a"), calls.STORE, calls.TEXT_KEYS, calls.VIEWS],
  ["a typed store", aspen.json(), calls.TYPED, calls.TYPED_KEYS],
  ["sql", aspen.sql, calls.SQL],
  ["the log", aspen.log, calls.LOG],
  ["blobs", aspen.blobs, calls.BLOBS],
  ["tags", aspen.blobs.tags, calls.TAGS],
  ["documents", aspen.documents, calls.DOCUMENTS],
  ["a document", aspen.documents.open("absent"), calls.DOCUMENT],
  ["the cluster", aspen.cluster, calls.CLUSTER],
];

const OTHERS = [undefined, null, 1, "text", true, 1n, Symbol("s"), {}, [null], bytes, () => 1];

/** Fields for which some released call has taken `null`. */
const NULLABLE = new Set(["returnPrevious", "limit", "tag", "prefix"]);

function typeOf(given: unknown): string {
  if (given === null || given instanceof Uint8Array) return String(given === null);
  return Array.isArray(given) ? "array" : typeof given;
}

/** Copies with one place changed. `mayWork`: the new value may be right too, such as `undefined` for an option. */
function* mutations(holder: object, path: string): Generator<{ changed: unknown; path: string; mayWork: boolean }> {
  for (const [name, field] of Object.entries(holder)) {
    const withField = (other: unknown) => rebuilt(holder, (at, kept) => (at === name ? other : right(kept)));
    for (const other of OTHERS.filter((candidate) => typeOf(candidate) !== typeOf(right(field)))) {
      const isLastObject =
        Array.isArray(holder) && isPlain(field) && !path.includes(".") && (name !== "0" || path === "createTicket");
      const takesNull = field === options || isLastObject || NULLABLE.has(name);
      const mayWork = other === undefined || field instanceof Any || (other === null && takesNull);
      yield { changed: withField(other), path: `${path}.${name} = ${inspect(other)}`, mayWork };
    }
    if (name === "kind" || name === "target") {
      yield { changed: withField("constructor"), path: `${path}.${name}`, mayWork: false };
    }
    if (!isPlain(field)) continue;
    for (const inner of mutations(field, `${path}.${name}`)) yield { ...inner, changed: withField(inner.changed) };
  }
}

/** The error of a call, if any. Starts what is lazy, and closes what stays open. */
async function errorOf(subject: object, method: string, given: unknown): Promise<unknown> {
  try {
    const result = await Reflect.apply(Reflect.get(subject, method), subject, given as unknown[]);
    await result?.next?.();
    await result?.[Symbol.asyncDispose]?.();
    await result?.return?.();
    return undefined;
  } catch (error) {
    return error;
  }
}

test.each(SUBJECTS)("%s refuses every argument of a wrong type", async (_name, subject, ...tables) => {
  const faults: string[] = [];
  for (const [method, rows] of tables.flatMap((table) => Object.entries(table))) {
    for (const { changed, path, mayWork } of rows.flatMap((call) => [...mutations(call, method)])) {
      const error = await errorOf(subject, method, changed);
      const isConvenienceMethod = "update" in subject && path.endsWith(`${method}.0 = 'text'`);
      if ((mayWork || isConvenienceMethod) && (error === undefined || error instanceof AspenError)) continue;
      if (!AspenError.isCode(error, "invalid_request")) faults.push(`${path}: ${String(error)}`);
      else if (!error.message.includes(method) && !("key" in error.details)) faults.push(`${path}: ${error.message}`);
    }
  }
  expect(faults).toEqual([]);
});

describe.each([
  ["a client", aspen.store],
  ["a namespace", aspen.namespace("space")],
])("in the store of %s", (_name, store) => {
  const typed = withCodec(createNamespace(store, "ignored"), json());
  const set = { kind: "set", key: "ignored/k", value: bytes };
  const pair = { key, value: 1 };
  const guard = { target: "createRevision", key: "leader", operator: "=", number: 1 };
  const entry = { key: "ignored/k", value: bytes, createRevision: 1, modRevision: 2, version: 2 };

  test.each<[object, string, unknown[], string]>([
    ...[
      "guard",
      "comment",
      "version",
      "expected",
      "ttl",
      "TTL_MS",
      "ex",
      "nx",
      "lease",
      "leaseID",
      "expireAt",
      "modRevision",
      "prevKv",
    ].flatMap((field): [object, string, unknown[], string][] => [
      [store, "write", [{ ...set, [field]: 5 }], field],
      [typed, "put", [{ ...pair, [field]: 5 }], field],
      [typed, "put", [key, 1, { [field]: "5" }], field],
    ]),
    [store, "write", [set, { ttlMs: 500 }], "ttlMs"],
    [store, "write", [set, { guard }], "options.guard"],
    [store, "write", [{ ...set, ...entry, guard }], "guard"],
    [store, "write", [{ ...set, overwrite: false }], "overwrite"],
    [store, "write", [{ kind: "transaction", guard, compares: [], success: [set], failure: [] }], "guard"],
    [typed, "compareAndSwap", [{ ...pair, expected: { kind: "absent" }, guard }], "guard"],
    [typed, "putMulti", [[pair], { guard }], "options.guard"],
    [typed, "put", [{ ...pair, kind: "compareAndSwap" }], "kind"],
    [store, "write", [{ ...set, signal: AbortSignal.abort() }], "signal"],
    [store, "write", [set, AbortSignal.abort()], "{ signal }"],
    [store, "write", [{ kind: "set", ...entry, value: new Uint8Array(), blob: { hash, byteLength: 5 } }], "blob"],
    [store, "write", [{ kind: "setMulti", pairs: [entry], ttlMs: 500 }], "ttlMs"],
    [store, "write", [{ kind: "setMulti", pairs: [{ ...entry, ttlMs: 500 }] }], "pairs[0].ttlMs"],
    [store, "write", [{ kind: "delete", key, expected }], "expected"],
    [store, "write", [{ kind: "delete", key, prefix: true }], "prefix"],
    [store, "write", [{ kind: "deleteRange", range, limit: 1 }], "limit"],
    [store, "write", [{ kind: "deleteRange", range: { ...range, end: "k1" } }], "range.end"],
    [store, "write", [{ kind: "transaction", compares: [], success: [{ ...set, expected }], failure: [] }], "expected"],
    [store, "get", [{ key, revision: 1 }], "revision"],
    [store, "scan", [{ range, prefix: "a" }], "prefix"],
    [store, "scan", [{ range }, { limit: 1 }], "limit"],
    [store, "watch", [{ filter: range, startRevision: 1 }], "startRevision"],
    [typed, "scanAll", [{ range, limit: 1 }], "limit"],
    [typed, "put", [pair, { ttlMs: 500 }], "ttlMs"],
    [typed, "put", [key, 1, { ttlMs: 500, lease: 1 }], "at most one"],
    [typed, "putMulti", [[{ ...pair, leaseId: 1 }]], "leaseId"],
    [typed, "delete", [key, { expected: 1 }], "expected"],
    [typed, "compareAndSwap", [{ ...pair, expected, ttl: 5 }], "ttl"],
  ])("%#: a field that would be ignored is rejected", async (subject, method, given, named) => {
    const message = expect.stringContaining(named);
    expect(await errorOf(subject, method, given)).toMatchObject({ code: "invalid_request", message });
    expect(await typed.scan()).toEqual([]);
  });

  test.each([null, { signal: null, deadlineMs: null }])("the options %o are rejected", async (none) => {
    const returnPrevious = null;
    const scan = { kind: "scan", range, limit: null, reverse: null, keysOnly: null };
    const success = [{ kind: "deleteRange", range, returnPrevious }, scan];
    const nullable: [object, string, ...unknown[]][] = [
      [store, "write", { kind: "set", key, value: bytes, returnPrevious }],
      [store, "get", { key, omitLargeValues: null, fallback: "local" }],
      [store, "getMulti", { keys: [key], omitLargeValues: null }],
      [store, "scan", { range }],
      [store, "watch", { filter: range }],
      [withStreams(store), "putStream", { key, source: bytes, byteLength: null }],
      [withStreams(store), "getStream", { key, end: null }],
      [store, "write", { kind: "deleteMulti", keys: [key], returnPrevious }],
      [store, "write", { kind: "transaction", compares: [], success, failure: [] }],
      [typed, "delete", { key, returnPrevious }],
      [typed, "scanAll", { range }],
      [aspen, "listNodes"],
      [aspen.log, "subscribe", {}],
      [aspen.sql, "query", { sql: "SELECT 1" }],
      [aspen.blobs, "add", bytes],
      [aspen.blobs.tags, "list", { prefix: null, after: null }],
      [aspen.cluster, "getLeader"],
    ];
    for (const [subject, method, ...given] of nullable) {
      expect(await errorOf(subject, method, given), method).toBeUndefined();
      expect(await errorOf(subject, method, [...given, none]), method).toMatchObject({ code: "invalid_request" });
    }
  });

  test("an entry may be spread into a request", async () => {
    const spread = { ...entry, key: "spread" };
    const leased = { ...spread, leaseId: 7 };
    for (const given of [
      { kind: "set", ...spread, ttl: undefined },
      { kind: "setMulti", pairs: [leased] },
      { kind: "compareAndSwap", ...spread, expected: { kind: "modRevision", ...spread } },
      { kind: "delete", ...leased },
    ]) {
      expect(await errorOf(store, "write", [given])).toBeUndefined();
    }
    expect(await errorOf(store, "get", [leased])).toBeUndefined();
  });
});

test.each<[object, string, unknown[]]>([
  [aspen, "issueTicket", [{ access: "read", keyPrefix: "a/" }]],
  [aspen, "issueTicket", [{ access: "read", ttl: 5 }]],
  [aspen.blobs, "collect", [{ dryRun: true }]],
  [aspen.blobs, "add", [bytes, { ttlMs: 500 }]],
  [aspen.sql, "query", [{ sql: "SELECT 1", params: [1] }]],
  [aspen.documents.open("d"), "createTicket", [{ access: "read" }]],
  [aspen.documents.open("d"), "put", [key, "text", { ttlMs: 500 }]],
])("%#: a restriction that would be ignored is rejected", async (subject, method, given) => {
  expect(await errorOf(subject, method, given)).toMatchObject({
    message: expect.stringContaining("is not supported here"),
  });
});
