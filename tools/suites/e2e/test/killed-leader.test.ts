/** Three real nodes lose their leader under a writer, a watcher and a log subscriber. The real cluster of `pnpm test`. */
import type { AspenClient } from "@aspenjs/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { CountingWriter, readCounter } from "../src/counting-writer.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const COUNTER = "counter";
const DEADLINE = { deadlineMs: 60_000 };
const textDecoder = new TextDecoder();

let cluster: ProcessCluster;
let client: AspenClient;

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
  client = await cluster.connect(DEADLINE);
});
afterAll(() => cluster.close());

/** The values of the counter that a watcher receives, up to `last`. */
async function watchedCounts(last: Promise<number>): Promise<readonly number[]> {
  const { store } = await cluster.connect(DEADLINE);
  const watch = await store.watch({ filter: { kind: "key", key: COUNTER }, fromRevision: 1 });
  const end = await last;
  const counts: number[] = [];
  for await (const { changes } of watch) {
    const puts = changes.filter((change) => change.kind === "put");
    counts.push(...puts.map(({ entry }) => Number(textDecoder.decode(entry.value))));
    if (counts.at(-1) === end) break;
  }
  return counts;
}

/** The values of the counter in the replicated log, up to `last`. A write that was sent again is there twice. */
async function loggedCounts(last: Promise<number>): Promise<ReadonlySet<number>> {
  const { log } = await cluster.connect(DEADLINE);
  const subscription = await log.subscribe({ fromIndex: 1, keyPrefixes: [COUNTER] });
  const end = await last;
  const counts = new Set<number>();
  for await (const { records } of subscription) {
    for (const record of records) {
      if (record.kind !== "command" || !("value" in record.action)) continue;
      counts.add(Number(textDecoder.decode(record.action.value)));
    }
    if (counts.has(end)) break;
  }
  return counts;
}

test("a killed leader costs no acknowledged write, and nothing is missed or doubled by followers of the data", async () => {
  const acknowledged = Promise.withResolvers<number>();
  const followers = [watchedCounts(acknowledged.promise), loggedCounts(acknowledged.promise)] as const;
  const writer = new CountingWriter(client.store, COUNTER);
  await writer.start();
  await writer.advancedBy(50);
  const leader = await cluster.leader(client);
  await leader.kill();
  await writer.advancedBy(50);
  await leader.start();
  const report = await writer.stop();
  expect(report.errors).toEqual([]);
  expect(await readCounter(client.store, COUNTER)).toBe(report.acknowledged);
  acknowledged.resolve(report.acknowledged);
  const expected = Array.from({ length: report.acknowledged + 1 }, (_, count) => count);
  const [watched, logged] = await Promise.all(followers);
  expect(watched).toEqual(expected);
  expect([...logged]).toEqual(expected);
  const replicas = await Promise.all([1, 2, 3].map((nodeId) => cluster.entriesAt(nodeId)));
  for (const replica of replicas) expect(replica).toEqual(replicas[0]);
});

test("the command line reads and writes through any node", async () => {
  const aspen = (...words: string[]) => new CommandRun(words, { ticket: cluster.ticket() }).ended();
  expect(await aspen("kv", "put", "greeting", "hello")).toMatchObject({ exitCode: 0, errors: "" });
  expect(await aspen("kv", "get", "greeting", "-o", "raw")).toMatchObject({ exitCode: 0, output: "hello" });
});
