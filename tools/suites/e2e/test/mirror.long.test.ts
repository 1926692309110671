/** Mirrors, leases and scans at one revision on three real nodes, while transfers move amounts between 100,000 accounts. */
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import type { KeyValueStore, Watch, WatchBatch } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { json, openMirror, withStreams } from "@aspenjs/store-kit";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const ACCOUNTS = 100_000;
const BALANCE = 10;
const TOTAL = ACCOUNTS * BALANCE;
const DEADLINE = { deadlineMs: 60_000 };
const PREFIX = "accounts/";

const numbers = json<number>();
const account = (number: number): string => PREFIX + String(number).padStart(6, "0");
const sum = (amounts: Iterable<number>): number => [...amounts].reduce((total, amount) => total + amount, 0);
const balances = new Map(Array.from({ length: ACCOUNTS }, (_, number) => [account(number), BALANCE]));

let cluster: ProcessCluster;
let client: AspenClient;

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
  client = await cluster.connect(DEADLINE);
  const pairs = [...balances].map(([key, value]) => ({ key, value }));
  for (let start = 0; start < ACCOUNTS; start += 1_000) await client.json().putMulti(pairs.slice(start, start + 1_000));
}, 180_000);
afterAll(() => cluster.close(), 60_000);

let transferCount = 0;

/** Each transfer closes an account and adds its balance to another one, which it may have to open again. */
function startTransfers() {
  let isStopped = false;
  const running = (async () => {
    for (; !isStopped; transferCount += 1) {
      const from = account((transferCount * 7_919) % ACCOUNTS);
      const to = account(((transferCount >> 1) * 7_919 + (transferCount % 2) * 50_001) % ACCOUNTS);
      if (from === to) continue;
      const amount = (balances.get(from) ?? 0) + (balances.get(to) ?? 0);
      balances.delete(from);
      balances.set(to, amount);
      const success = [
        { kind: "delete", key: from },
        { kind: "set", key: to, value: numbers.encode(amount) },
      ] as const;
      await client.store.write({ kind: "transaction", compares: [], success, failure: [] });
    }
  })();
  const stop = (): Promise<void> => {
    isStopped = true;
    return running;
  };
  onTestFinished(stop);
  const advancedBy = async (count: number): Promise<void> => {
    for (const end = transferCount + count; transferCount < end;) await Promise.race([running, sleep(10)]);
  };
  return { advancedBy, stop };
}

/** A store whose watches can be held up, as in a process that is too slow. It records why they ended. */
function slowReader(store: KeyValueStore) {
  const state = { held: Promise.resolve(), ends: [] as string[] };
  const watch: KeyValueStore["watch"] = async (request, options): Promise<Watch> => {
    const source = await store.watch(request, options);
    return {
      fromRevision: source.fromRevision,
      close: () => source.close(),
      [Symbol.asyncDispose]: () => source.close(),
      async *[Symbol.asyncIterator](): AsyncGenerator<WatchBatch, undefined> {
        try {
          for await (const batch of source) yield await state.held.then(() => batch);
        } catch (error) {
          if (error instanceof AspenError) state.ends.push(error.code);
          throw error;
        }
      },
    };
  };
  return { state, store: { ...withStreams(store), watch } };
}

test("a mirror equals the store after three leader changes and a compaction, and never goes back in time", async () => {
  const transfers = startTransfers();
  const reader = await cluster.connect(DEADLINE);
  const { state, store } = slowReader(reader.store);
  const faults: unknown[] = [];
  await using live = await openMirror(store, numbers, PREFIX, { onError: (error) => faults.push(error) });

  let seenRevision = live.revision;
  const sampling = setInterval(() => {
    if (live.revision < seenRevision) faults.push(`revision ${live.revision} after ${seenRevision}`);
    if (sum(live.values()) !== TOTAL) faults.push(`a wrong total at revision ${live.revision}`);
    seenRevision = live.revision;
  }, 200);
  onTestFinished(() => clearInterval(sampling));
  const copy = new Map(live);
  const copying = (async () => {
    let last = live.revision;
    for await (const { key, value, previous, revision } of live.changes()) {
      if (revision < last || copy.get(key) !== previous) faults.push(`a wrong change of ${key} at ${revision}`);
      last = revision;
      if (value === undefined) copy.delete(key);
      else copy.set(key, value);
    }
  })();

  for (let kills = 0; kills < 3; kills += 1) {
    await transfers.advancedBy(100);
    const leader = await cluster.leader(client);
    await leader.kill();
    await transfers.advancedBy(100);
    await leader.start();
    await live.sync(DEADLINE);
  }

  // The history keeps 32 MiB. The values are zeros with white space, so that they leave the total as it is.
  const hold = Promise.withResolvers<void>();
  state.held = hold.promise;
  for (let count = 0; count < 100; count += 1) await client.put(`${PREFIX}padding`, "0".padEnd(500_000));
  await client.delete(`${PREFIX}padding`);
  await transfers.advancedBy(100);
  hold.resolve();
  await live.sync(DEADLINE);
  expect(state.ends).toContain("lagged");

  await transfers.advancedBy(100);
  await transfers.stop();
  await live.sync(DEADLINE);
  await live.close();
  await copying;
  expect(faults).toEqual([]);
  const stored = await client.json<number>().scan(PREFIX);
  for (const content of [live, copy, balances]) {
    expect(content.size).toBe(stored.length);
    expect(stored.filter(({ key, value }) => content.get(key) !== value)).toEqual([]);
  }
}, 300_000);

test("a scan and an export under transfers have the balances of one moment", async () => {
  const transfers = startTransfers();
  await transfers.advancedBy(10);
  expect(sum((await client.json<number>().scan(PREFIX)).map(({ value }) => value))).toBe(TOTAL);
  const before = transferCount;
  const { exitCode, output } = await new CommandRun(["kv", "export", PREFIX], { ticket: cluster.ticket() }).ended();
  expect([exitCode, transferCount > before]).toEqual([0, true]);
  const lines = output.trimEnd().split("\n").slice(1, -1);
  expect(sum(lines.map((line) => Number(JSON.parse(line).value)))).toBe(TOTAL);
}, 120_000);

test("a scan at one revision ends while only other keys change, and fails if the history omits what it needs", async () => {
  const request = { range: { kind: "prefix", prefix: PREFIX }, atOneRevision: true } as const;
  let count = 0;
  for await (const _entry of client.scanAll(request)) if ((count += 1) % 1_000 === 0) await client.put("other", "");
  expect(count).toBe(balances.size);

  const large = client.namespace("large");
  for (const key of ["a", "b", "c", "d"]) await large.put(key, "x".repeat(600_000));
  const entries = large.text().scanAll({ range: { kind: "prefix", prefix: "" }, pageEntries: 1, atOneRevision: true });
  await entries.next();
  await large.deletePrefix("", { all: true });
  await expect(entries.next()).rejects.toMatchObject({ code: "lagged" });
}, 120_000);

test("a lease of 10 s survives the kill of the leader, and closing its client deletes its keys", async () => {
  const holder = await cluster.connect();
  const lease = await holder.lease({ ttlMs: 10_000 });
  await holder.put("workers/1", "up", { lease });
  // Just before the first renewal, which leaves the least time.
  await sleep(1_500);
  const leader = await cluster.leader(client);
  await leader.kill();
  await sleep(12_000);
  expect([lease.signal.reason, await client.get("workers/1")]).toEqual([undefined, "up"]);
  await holder.close();
  expect(await client.get("workers/1")).toBeUndefined();
  await leader.start();
}, 120_000);

test("a mirror follows large values, and stops with an error when its ticket is revoked", async () => {
  const ticket = await client.issueTicket({ access: "read", keyPrefixes: ["files/"] });
  const stopped = Promise.withResolvers<AspenError>();
  const files = client.namespace("files");
  await files.put("a", "a".repeat(3_000_000));
  const live = await (await cluster.connect({ ticket })).namespace("files").mirror("", { onError: stopped.resolve });
  await live.waitFor((await files.put("b", "b".repeat(2_000_000))).revision, DEADLINE);
  expect([...live.values()].map(({ length }) => length)).toEqual([3_000_000, 2_000_000]);
  await client.revokeTicket(ticket);
  expect(await stopped.promise).toMatchObject({ code: "unauthorized" });
}, 120_000);
