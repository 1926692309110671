/** The client of an earlier release and the current client, together on a node of either release. */
import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as current from "@aspenjs/embedded";
import type { LogAction, LogRecord, TransactionOperation } from "@aspenjs/kv";
import { expect, onTestFinished, test, type TestContext } from "vitest";
import { freePort } from "../../../support/helpers/free-ports.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";

type Client = current.AspenClient;

const ROUNDS = 3;
const TEST_MS_MAX = 900_000;
const decoder = new TextDecoder();

export async function connectBoth(
  release: EarlierRelease,
  skip: TestContext["skip"],
  nodeRelease: "earlier" | "current",
) {
  skip(!(await hasRelease(release)), `this clone lacks the commit ${release.commit}`);
  const earlier = createRequire(import.meta.url)((await installRelease(release)).embedded) as typeof current;
  const directory = await mkdtemp(join(tmpdir(), "aspen-mixed-clients-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const node = await { earlier, current }[nodeRelease].open({ directory, listen: `127.0.0.1:${await freePort()}` });
  onTestFinished(() => node.close());
  const ticket = await node.issueTicket({ access: "admin" });
  const clients = await Promise.all([earlier.connect(ticket), current.connect(ticket)]);
  onTestFinished(async () => void (await Promise.all(clients.map((client) => client.close()))));
  return clients;
}

/** Writes of several kinds in one turn, most of them to one key. @returns the changes that they make, in order */
async function writeTurn({ store }: Client, name: string, round: number): Promise<readonly string[]> {
  const key = `${name}/a`;
  const other = `${name}/b`;
  const value = (step: number): Uint8Array => new TextEncoder().encode(`${round}.${step}`);
  await Promise.all([
    store.write({ kind: "set", key, value: value(1) }),
    store.write({ kind: "set", key, value: value(2), ttlMs: 3_600_000 }),
    store.write({ kind: "compareAndSwap", key, value: value(3), expected: { kind: "value", value: value(2) } }),
    store.write({ kind: "setMulti", pairs: [key, other].map((each) => ({ key: each, value: value(4) })) }),
    store.write({ kind: "transaction", compares: [], success: [{ kind: "set", key, value: value(5) }], failure: [] }),
    store.write({ kind: "delete", key }),
  ]);
  return [1, 2, 3, 4].map((step) => `${key}=${round}.${step}`).concat(`${other}=${round}.4`, `${key}=${round}.5`, key);
}

/** Every compare of `writeTurn` holds. */
function changesOf(write: LogAction | TransactionOperation): readonly string[] {
  if (write.kind === "transaction") return write.success.flatMap(changesOf);
  if (write.kind === "setMulti") return write.pairs.flatMap((pair) => changesOf({ kind: "set", ...pair }));
  if (write.kind === "set" || write.kind === "compareAndSwap") return [`${write.key}=${decoder.decode(write.value)}`];
  return write.kind === "delete" ? [write.key] : [];
}

/** Starts a watch and a subscription to the log. @returns a function that reads both up to the key `end` */
async function observe({ store, log }: Client) {
  const watch = await store.watch({ filter: { kind: "prefix", prefix: "" } });
  const subscription = await log.subscribe({});
  return async () => {
    const watched: string[] = [];
    for await (const { changes } of watch) {
      for (const change of changes) {
        watched.push(change.kind === "put" ? `${change.entry.key}=${decoder.decode(change.entry.value)}` : change.key);
      }
      if (watched.includes("end=")) break;
    }
    const records: LogRecord[] = [];
    const logged = () => records.flatMap((record) => (record.kind === "command" ? changesOf(record.action) : []));
    for await (const batch of subscription) {
      records.push(...batch.records);
      if (logged().includes("end=")) break;
    }
    return { watched, logged: logged(), records };
  };
}

/** @returns the records that the earlier and the current client got from the log */
async function expectEqualViews(clients: readonly [Client, Client]) {
  const [old, aspen] = clients;
  const readers = await Promise.all([observe(old), observe(aspen)]);
  const written = { old: [] as string[], new: [] as string[] };
  for (let round = 0; round < ROUNDS; round += 1) {
    const [byOld, byNew] = await Promise.all([writeTurn(old, "old", round), writeTurn(aspen, "new", round)]);
    written.old.push(...byOld);
    written.new.push(...byNew);
  }
  await old.put("end", "");
  const views = await Promise.all([readers[0](), readers[1]()]);
  for (const changes of views.flatMap(({ watched, logged }) => [watched, logged])) {
    expect(changes).toEqual(views[0].watched);
    for (const [name, own] of Object.entries(written)) {
      expect(changes.filter((change) => change.startsWith(name))).toEqual(own);
    }
  }
  return { ofOld: views[0].records, ofNew: views[1].records };
}

/** Returns the names of the clients that have writes which share a log entry with other writes. */
function batchedWriters(records: readonly LogRecord[]): readonly string[] {
  const batched = [...Map.groupBy(records, ({ index }) => index).values()].filter(({ length }) => length > 1).flat();
  const changes = batched.flatMap((record) => (record.kind === "command" ? changesOf(record.action) : []));
  return [...new Set(changes.map((change) => change.split("/")[0] ?? ""))].toSorted();
}

export function testMixedClients(release: EarlierRelease): void {
  test(
    `a client of release ${release.version} writes, watches and follows the log next to batches`,
    async ({ skip }) => {
      const { ofOld, ofNew } = await expectEqualViews(await connectBoth(release, skip, "current"));
      expect(batchedWriters(ofNew)).toEqual(["new", "old"]);
      expect(batchedWriters(ofOld)).toEqual(["new", "old"]);
    },
    TEST_MS_MAX,
  );

  test(
    `the current client writes, watches and follows the log on a node of release ${release.version}`,
    async ({ skip }) => {
      const { ofNew } = await expectEqualViews(await connectBoth(release, skip, "earlier"));
      expect(batchedWriters(ofNew)).toEqual(["new", "old"]);
    },
    TEST_MS_MAX,
  );
}
