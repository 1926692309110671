/** Real SQLite states in which a row has an earlier value with a valid checksum, so that only a comparison finds it. */
import { cp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

const TIMEOUT_MS = 60_000;
const bytes = (text: string) => new TextEncoder().encode(text);
let cluster: DiskCluster;

afterEach(() => cluster.dispose());

async function write(key: string, value: string): Promise<void> {
  await (await cluster.connect()).store.write({ kind: "set", key, value: bytes(value) });
}

/** A linearizable read from this very node, which has therefore applied all earlier writes afterwards. */
async function read(nodeId: number, key: string): Promise<string> {
  const { entry } = await (await cluster.connect(nodeId)).store.get({ key });
  return new TextDecoder().decode(entry?.value);
}

/** Leaves the node stopped, with the value "old" of a key that is "new" on the other nodes. */
async function revert(nodeId: number, key: string): Promise<void> {
  await write(key, "old");
  await read(nodeId, key);
  await cluster.stop(nodeId);
  const restore = cluster.saveRow(nodeId, key);
  await cluster.start(nodeId);
  await write(key, "new");
  await read(nodeId, key);
  await cluster.stop(nodeId);
  restore();
}

const MATCHES = "the state matches that of the majority";
const DIFFERS = "the state differs from that of the majority, and will be replaced";
const DISPUTED = "the state differs from that of other members, and no majority shows which is right";
const REPLACED = "the state was replaced with a snapshot of another member";

const nodesThatLogged = (text: string) =>
  cluster.lines.flatMap(({ nodeId, message }) => (message === text ? [nodeId] : []));

test(
  "RS7: a leader that differs replaces its state under load, and the others keep theirs",
  { timeout: TIMEOUT_MS },
  async () => {
    cluster = await DiskCluster.form(1, 2, 3);
    await revert(3, "key");
    cluster.lines.length = 0;
    await cluster.start(3);
    const client = await cluster.connect();
    await cluster.eventually(() => client.cluster.transferLeadership(3));
    let count = 0;
    while (nodesThatLogged(REPLACED).length === 0) {
      count += 1;
      await client.store.write({ kind: "set", key: "count", value: bytes(String(count)) });
    }
    expect([await read(3, "key"), await read(3, "count")]).toEqual(["new", String(count)]);
    expect(cluster.node(3).metrics().role).toBe("follower");
    expect([nodesThatLogged(DIFFERS), nodesThatLogged(REPLACED)]).toEqual([[3], [3]]);
    expect(await (await cluster.connect(3)).checkState({ withDetails: true })).toMatchObject({
      damage: undefined,
      details: { failedComparisons: 1, stateRepairs: 1 },
    });
    // The log was kept.
    expect(cluster.node(3).metrics().purgedLogId.index).toBe(0);
    await cluster.stop(3);
    await cluster.start(3);
    expect(await read(3, "key")).toBe("new");
  },
);

test("without a majority nothing is replaced, until a third voter decides", { timeout: TIMEOUT_MS }, async () => {
  cluster = await DiskCluster.form(1, 2, 3);
  await revert(3, "key");
  await cluster.stop(1);
  await cluster.start(3);
  for (const nodeId of [2, 3]) await cluster.logged(nodeId, DISPUTED);
  expect([await read(2, "key"), await read(3, "key")]).toEqual(["new", "old"]);
  await cluster.start(1);
  await cluster.logged(3, REPLACED);
  expect([await read(2, "key"), await read(3, "key")]).toEqual(["new", "new"]);
  expect(nodesThatLogged(REPLACED)).toEqual([3]);
});

test(
  "a node that is restarted before its repair does not serve reads from the wrong state",
  { timeout: TIMEOUT_MS },
  async () => {
    cluster = await DiskCluster.form(1, 2, 3);
    await revert(3, "key");
    await cluster.start(3);
    await cluster.logged(3, DIFFERS);
    await cluster.stop(3);
    await cluster.start(3);
    const { store } = await cluster.connect(3);
    const stale = store.get({ key: "key", consistency: "stale" }).then(
      ({ entry }) => entry?.value,
      () => "refused",
    );
    expect(await stale).not.toEqual(bytes("old"));
    await cluster.logged(3, REPLACED);
    expect(await read(3, "key")).toBe("new");
  },
);

test("a member that cannot compare is not judged, and goes on applying the log", { timeout: TIMEOUT_MS }, async () => {
  cluster = await DiskCluster.formWith({ withoutComparison: [1] }, 1, 2, 3);
  // A node that restarts with an empty log has nothing to compare.
  await read(3, "key");
  await cluster.stop(3);
  await cluster.start(3);
  const client = await cluster.connect();
  await cluster.eventually(() => client.cluster.transferLeadership(2));
  await cluster.logged(3, MATCHES);
  await write("key", "later");
  expect(await read(1, "key")).toBe("later");
  expect([DIFFERS, DISPUTED].flatMap(nodesThatLogged)).toEqual([]);
});

test(
  "a node that is restarted after it found damage gets the state of the only other voter",
  { timeout: TIMEOUT_MS },
  async () => {
    cluster = await DiskCluster.form(1, 2);
    await write("key", "whole");
    await read(2, "key");
    await cluster.stop(2);
    cluster.damage(2, "key");
    await cluster.start(2);
    const { store } = await cluster.connect(2);
    await expect(store.get({ key: "key", consistency: "stale" })).rejects.toMatchObject({ code: "corrupt" });
    await cluster.stop(2);
    await cluster.start(2);
    // The damaged state cannot apply this entry.
    await write("key", "later");
    await cluster.logged(2, REPLACED);
    expect(await read(2, "key")).toBe("later");
  },
);

test(
  "RS6: a damaged state that ends before the log starts gets the state and the membership",
  { timeout: TIMEOUT_MS },
  async () => {
    cluster = await DiskCluster.form(1, 2, 3);
    await write("key", "old");
    await read(3, "key");
    await cluster.stop(3);
    const state = join(cluster.directory(3), "state");
    await cp(state, `${cluster.directory(3)}-old`, { recursive: true });
    const { appliedIndex } = (await cluster.start(3, { retainedEntriesMin: 0 })).metrics();
    await cluster.node(1).controller.addLearner((await cluster.start(4)).record);
    await write("key", "new");
    await read(3, "key");
    await cluster.node(3).controller.triggerSnapshot();
    await cluster.eventually(() => expect(cluster.node(3).metrics().purgedLogId.index).toBeGreaterThan(appliedIndex));
    await cluster.stop(3);
    await rm(state, { recursive: true });
    await cp(`${cluster.directory(3)}-old`, state, { recursive: true });
    cluster.damage(3, "key");
    await writeFile(join(state, "state.damage"), "an entry does not match its checksum");
    await cluster.start(3);
    await cluster.logged(3, REPLACED);
    expect(await read(3, "key")).toBe("new");
    expect((await cluster.node(3).controller.currentState()).membership.learners).toEqual([4]);
  },
);

test("the only node of a cluster rejects a write that needs a damaged key, and serves the others", async () => {
  cluster = await DiskCluster.form(1);
  await write("key", "whole");
  await cluster.stop(1);
  cluster.damage(1, "key");
  await cluster.start(1);
  const { store } = await cluster.connect();
  const refusal = { code: "corrupt", message: expect.stringContaining("aspen-node recover") };
  await expect(store.write({ kind: "set", key: "key", value: bytes("later") })).rejects.toMatchObject(refusal);
  expect((await store.get({ key: "other" })).entry).toBeUndefined();
});
