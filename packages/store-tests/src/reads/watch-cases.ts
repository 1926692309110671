import { limits, type KeyChange, type Watch, type WatchBatch, type WatchFilter } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { equalBytes } from "@aspenjs/runtime/internal";
import { deepEqual, equal, ok, rejects } from "@aspenjs/runtime/internal/assertions";
import { bytes, setAll, test, type KeyValueStoreCase } from "../key-value-store-subject.ts";
import { refusal } from "../refusal.ts";

const textDecoder = new TextDecoder();
const QUIET_MS = 300;

export const watchCases: readonly KeyValueStoreCase[] = [
  test("a watch reports later writes in order, one revision in each batch", async ({ subject, store, prefix }) => {
    await setAll(subject, [`${prefix}before`]);
    await using watch = await store.watch({ filter: { kind: "prefix", prefix } });
    const first = await store.write({ kind: "set", key: `${prefix}a`, value: bytes("1") });
    const second = await store.write({ kind: "set", key: `${prefix}a`, value: bytes("2") });
    await store.write({ kind: "delete", key: `${prefix}missing` });
    const third = await store.write({ kind: "delete", key: `${prefix}a` });
    const batches = await take(watch, 3);
    deepEqual(
      batches.map(({ revision, changes }) => [revision, ...changes.map((change) => described(change, prefix))]),
      [
        [first.revision, "a = 1"],
        [second.revision, "a = 2"],
        [third.revision, "a deleted"],
      ],
    );
    equal(watch.fromRevision, first.revision);
    const [put] = batches[1]?.changes ?? [];
    ok(put?.kind === "put");
    deepEqual(
      [put.entry.version, put.entry.modRevision, put.entry.createRevision],
      [2, second.revision, first.revision],
    );
  }),
  test("a batch has all watched keys of its revision once, in key order, with their new values", async ({
    subject,
    store,
    prefix,
  }) => {
    const high = "\u{1F332}";
    const low = "\uFFFD";
    await setAll(subject, [`${prefix}d1`, `${prefix}d2`]);
    await using watch = await store.watch({ filter: { kind: "prefix", prefix } });
    const set = (name: string, text: string) => ({ kind: "set", key: prefix + name, value: bytes(text) }) as const;
    await store.write({
      kind: "transaction",
      compares: [],
      success: [
        set(high, "1"),
        set(low, "2"),
        set("a", "3"),
        { kind: "deleteRange", range: { kind: "prefix", prefix: `${prefix}d` } },
      ],
      failure: [],
    });
    await setAll(subject, [`${prefix}z`]);
    const [batch, next] = await take(watch, 2);
    deepEqual(
      batch?.changes.map((change) => described(change, prefix)),
      ["a = 3", "d1 deleted", "d2 deleted", `${low} = 2`, `${high} = 1`],
    );
    equal(next?.changes.length, 1);
  }),
  test("a watch reports only changes of its key, prefix or range", async ({ subject, store, prefix }) => {
    const filters: readonly (readonly [WatchFilter, readonly string[]])[] = [
      [{ kind: "key", key: `${prefix}b` }, ["b"]],
      [{ kind: "prefix", prefix: `${prefix}b` }, ["b", "ba"]],
      [{ kind: "range", start: `${prefix}b`, end: `${prefix}c` }, ["b", "ba"]],
      [{ kind: "range", start: `${prefix}ba`, end: `${prefix}d` }, ["ba", "c"]],
      [{ kind: "range", start: `${prefix}d`, end: `${prefix}b` }, []],
      [{ kind: "prefix", prefix }, ["a", "b", "ba", "c", "d"]],
    ];
    const watches = await Promise.all(filters.map(([filter]) => store.watch({ filter })));
    for (const name of ["a", "b", "ba", "c", "d"]) await setAll(subject, [prefix + name]);
    for (const [position, [, names]] of filters.entries()) {
      const watch = watches[position];
      ok(watch !== undefined);
      const batches = await take(watch, names.length);
      deepEqual(
        batches.flatMap(({ changes }) => changes.map((change) => changedKey(change).slice(prefix.length))),
        names,
      );
      await watch.close();
    }
  }),
  test("a watch from an earlier revision reports the history, then new writes", async ({ store, prefix }) => {
    const revisions: number[] = [];
    for (let round = 0; round < 20; round += 1) {
      revisions.push((await store.write({ kind: "set", key: `${prefix}k`, value: bytes(`${round}`) })).revision);
    }
    const filter = { kind: "key", key: `${prefix}k` } as const;
    const writes = (async () => {
      for (let round = 20; round < 40; round += 1) {
        revisions.push((await store.write({ kind: "set", key: `${prefix}k`, value: bytes(`${round}`) })).revision);
      }
    })();
    await using watch = await store.watch({ filter, fromRevision: revisions[5] ?? 0 });
    const batches = await take(watch, 35);
    await writes;
    deepEqual(
      batches.map(({ revision }) => revision),
      revisions.slice(5),
    );
  }),
  test("a watch from a future revision starts with that revision", async ({ subject, store, prefix }) => {
    const { revision } = await store.get({ key: prefix });
    await using watch = await store.watch({ filter: { kind: "prefix", prefix }, fromRevision: revision + 3 });
    for (const name of ["a", "b", "c", "d"]) await setAll(subject, [prefix + name]);
    deepEqual(
      (await take(watch, 2)).map((batch) => batch.revision),
      [revision + 3, revision + 4],
    );
  }),
  test("a watch reports previous entries only with withPrevious", async ({ store, prefix }) => {
    const key = `${prefix}k`;
    const filter = { kind: "key", key } as const;
    await using plain = await store.watch({ filter });
    await using full = await store.watch({ filter, withPrevious: true });
    await store.write({ kind: "set", key, value: bytes("one") });
    await store.write({ kind: "set", key, value: bytes("two") });
    await store.write({ kind: "delete", key });
    const seen = (await take(full, 3)).flatMap(({ changes }) => changes.map(({ previous }) => previous));
    deepEqual(
      seen.map((previous) => previous && `${textDecoder.decode(previous.value)} ${previous.version}`),
      [undefined, "one 1", "two 2"],
    );
    const bare = (await take(plain, 3)).flatMap(({ changes }) => changes);
    ok(bare.every((change) => change.previous === undefined));
  }),
  test("a watch reports the end of a lease as the deletion of its keys", async ({ store, prefix }) => {
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: limits.leaseTtlMsMax });
    for (const name of ["b", "a"]) await store.write({ kind: "set", key: prefix + name, value: bytes(""), leaseId });
    await using watch = await store.watch({ filter: { kind: "prefix", prefix } });
    await store.write({ kind: "leaseRevoke", leaseId });
    const [batch] = await take(watch, 1);
    deepEqual(
      batch?.changes.map((change) => described(change, prefix)),
      ["a deleted", "b deleted"],
    );
  }),
  test("a watch reports large values completely, also to a reader that starts late", async ({
    subject,
    store,
    prefix,
  }) => {
    await using watch = await store.watch({ filter: { kind: "prefix", prefix }, withPrevious: true });
    // With the previous values this is 7 MiB, more than clients and nodes buffer for a watch.
    // Each value leaves room for its key, so that the history keeps it as a previous value.
    const byteLength = limits.valueBytesMax - 2 * limits.keyBytesMax;
    const values = Array.from({ length: 4 }, (_, round) => new Uint8Array(byteLength).fill(round));
    for (const value of values) await store.write({ kind: "set", key: `${prefix}k`, value });
    await setAll(subject, [`${prefix}last`]);
    const batches = await take(watch, values.length + 1);
    const changes = batches.flatMap((batch) => batch.changes);
    for (const [position, value] of values.entries()) {
      const change = changes[position];
      ok(change?.kind === "put" && change.entry.version === position + 1);
      ok(equalBytes(change.entry.value, value), "the value is the one that was written");
    }
    equal(changedKey(changes[values.length] ?? { kind: "delete", key: "" }), `${prefix}last`);
  }),
  test("closing a watch ends the iteration of its reader", async ({ subject, store, prefix }) => {
    const watch = await store.watch({ filter: { kind: "prefix", prefix } });
    const reader = watch[Symbol.asyncIterator]();
    const waiting = reader.next();
    await watch.close();
    deepEqual(await waiting, { done: true, value: undefined });
    deepEqual(await reader.next(), { done: true, value: undefined });
    await watch.close();
    await using second = await store.watch({ filter: { kind: "prefix", prefix } });
    await setAll(subject, [`${prefix}a`]);
    for await (const batch of second) {
      equal(batch.changes.length, 1);
      break;
    }
    await setAll(subject, [`${prefix}b`]);
    deepEqual(await second[Symbol.asyncIterator]().next(), { done: true, value: undefined });
  }),
  test("aborting its signal ends a watch", async ({ subject, store, prefix }) => {
    const controller = new AbortController();
    const filter = { kind: "prefix", prefix } as const;
    const watch = await store.watch({ filter }, { signal: controller.signal });
    await setAll(subject, [`${prefix}a`]);
    equal((await take(watch, 1)).length, 1);
    const waiting = watch[Symbol.asyncIterator]().next();
    controller.abort(new Error("enough"));
    await rejects(waiting, (error) => AspenError.isCode(error, "timeout"));
    await refusal(store.watch({ filter }, { signal: controller.signal }), "timeout");
  }),
  test("a watch sends progress notices while no watched key changes", async ({ subject, store, prefix }) => {
    const { revision } = await store.write({ kind: "set", key: `${prefix}other`, value: bytes("") });
    await using watch = await store.watch({
      filter: { kind: "key", key: `${prefix}k` },
      progressEveryMs: limits.watchProgressMsMin,
    });
    const next = watch[Symbol.asyncIterator]().next();
    await subject.pass(QUIET_MS);
    const { value } = await next;
    deepEqual(value?.changes, []);
    ok((value?.revision ?? 0) >= revision, "the notice includes all revisions before the watch");
  }),
  test("a watch with an invalid filter, revision or interval is refused", async ({ store }) => {
    await refusal(store.watch({ filter: { kind: "key", key: "" } }), "invalid_request");
    await refusal(store.watch({ filter: { kind: "key", key: "\u0000system" } }), "invalid_request");
    await refusal(store.watch({ filter: { kind: "prefix", prefix: "\uD800" } }), "invalid_request");
    const filter = { kind: "prefix", prefix: "" } as const;
    for (const fromRevision of [0, -1, 1.5, Number.NaN, 2 ** 53]) {
      await refusal(store.watch({ filter, fromRevision }), "invalid_request");
    }
    for (const progressEveryMs of [0, -1, limits.watchProgressMsMin - 1, limits.watchProgressMsMax + 1]) {
      await refusal(store.watch({ filter, progressEveryMs }), "invalid_request");
    }
  }),
];

/** Reads the next batches and leaves the watch open. */
async function take(watch: Watch, count: number): Promise<WatchBatch[]> {
  const reader = watch[Symbol.asyncIterator]();
  const batches: WatchBatch[] = [];
  while (batches.length < count) {
    const { done, value } = await reader.next();
    if (done === true) break;
    batches.push(value);
  }
  return batches;
}

function described(change: KeyChange, prefix: string): string {
  const name = changedKey(change).slice(prefix.length);
  return change.kind === "put" ? `${name} = ${textDecoder.decode(change.entry.value)}` : `${name} deleted`;
}
