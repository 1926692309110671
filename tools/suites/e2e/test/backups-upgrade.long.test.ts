/** Follows the steps of `docs/operations/upgrade.md` that turn on backups, workers and `voter: false`. */
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, open, type AspenClient } from "@aspenjs/embedded";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { within } from "../src/bounded-wait.ts";
import { RELEASE_0_6_0 } from "../src/earlier-release.ts";
import { untilBackedUp } from "./backed-up.ts";
import { CURRENT, placeOf, prepareRelease, startInstance, STEP_MS_MAX } from "./embedded-upgrade.ts";

type Instance = ReturnType<typeof startInstance>;

const PAUSE_MS = 300;
const PATIENT = { timeout: STEP_MS_MAX, interval: 200 };
const secret = "5a".repeat(32);

const advance = (instances: readonly Instance[]) => Promise.all(instances.map((instance) => instance.advance()));
const hasRestored = (instance: Instance): boolean => instance.errors().includes("[ASPEN_RESTORED]");

/** Adds and runs jobs. The returned function ends that, and returns their number, or throws if any call has failed. */
function keepWorking(client: AspenClient): () => Promise<number> {
  const queue = client.queue<number>("client");
  queue.work((_job, { tx }) => tx.add("client/done", 1));
  const stopping = new AbortController();
  const add = async (): Promise<number> => {
    let count = 0;
    for (; !stopping.signal.aborted; count += 1) await Promise.all([queue.add(count), sleep(PAUSE_MS)]);
    await queue.untilEmpty();
    return count;
  };
  const adding = Promise.allSettled([add()]);
  return async () => {
    stopping.abort();
    const [outcome] = await within(STEP_MS_MAX, "the jobs of the client are done", adding);
    if (outcome.status === "rejected") throw new Error("a call of the client has failed", { cause: outcome.reason });
    return outcome.value;
  };
}

/** Returns a check for all that the instances have written so far. */
function checkOfWrites(instances: readonly Instance[]): (aspen: AspenClient) => Promise<void> {
  const keys = instances.flatMap((one) => one.acknowledged()).flatMap((item) => [`keys/${item}`, `done/${item}`]);
  return async (aspen) => {
    // The jobs that write the keys in `done/` may still be running.
    await expect.poll(() => aspen.getMany(keys), PATIENT).toEqual(keys.map(() => "1"));
    for (const { name } of instances) {
      expect((await aspen.get(`large/${name}`)) === name.padEnd(1_500_000, name), name).toBe(true);
      const author = async () => new TextDecoder().decode((await aspen.documents.open(name).get("author"))?.value);
      await expect.poll(author, PATIENT).toBe(name);
    }
  };
}

test("an upgrade from 0.6.0 turns on backups, from which the data of 0.6.0 is later restored", async ({ skip }) => {
  const { embedded, root } = await prepareRelease(RELEASE_0_6_0, skip);
  const [added = "", ...peers] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const disks = join(root, "disks");
  const backups = { to: join(root, "backups"), everyMs: 5_000, restore: "latest" } as const;
  await mkdir(backups.to);
  const shared = { peers, secret, callDeadlineMs: 60_000 };
  const optionsAt = (place: number) => ({ ...shared, listen: peers[place], directory: join(disks, `${place}`) });
  const startCurrent = (name: string, place: number) =>
    startInstance(CURRENT, `${name}-${place}`, { ...optionsAt(place), backups }, PAUSE_MS);

  const earlier = peers.map((_, place) => startInstance(embedded, `earlier-${place}`, optionsAt(place), PAUSE_MS));
  const running = [...earlier];
  await advance(running);
  await using client = await connect({ peers, secret, deadlineMs: STEP_MS_MAX });
  const { clusterId } = client;
  const finishWork = keepWorking(client);
  const membership = async () => (await client.cluster.currentState()).membership;

  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const onWaiting = vi.fn<(reason: string) => void>();
  const own = { listen: added, directory: join(disks, "copy"), signal: ending.signal, onWaiting };
  const openCopy = vi.fn<() => ReturnType<typeof open>>(() => open({ ...shared, ...own, backups, voter: false }));
  const opening = openCopy();
  await expect.poll(() => onWaiting.mock.lastCall?.[0], PATIENT).toContain("Upgrade all members");

  const leader = await vi.waitUntil(() => client.cluster.getLeader(), PATIENT);
  const followers = (await membership()).nodes.filter(({ nodeId }) => nodeId !== leader.nodeId);
  expect(followers).toHaveLength(2);
  for (const node of [...followers, leader]) {
    expect(openCopy).not.toHaveResolved();
    const place = placeOf(node, peers);
    await earlier[place]?.stop();
    if (node === followers[1]) await rm(optionsAt(place).directory, { recursive: true });
    running[place] = startCurrent("current", place);
    await advance(running);
    const votingPlaces = async () => {
      const { nodes, voters } = await membership();
      const isLost = (nodeId: number) => node === followers[1] && nodeId === node.nodeId;
      return nodes.filter(({ nodeId }) => voters.includes(nodeId) && !isLost(nodeId)).map((one) => placeOf(one, peers));
    };
    await expect.poll(votingPlaces, PATIENT).toEqual(expect.arrayContaining([0, 1, 2]));
    if (node !== followers[0]) continue;
    // An upgraded instance leads for a while, so that the empty instance finds a backup that it must not restore.
    await vi.waitFor(() => client.cluster.transferLeadership(node.nodeId), PATIENT);
    await untilBackedUp(backups.to);
    await vi.waitFor(() => client.cluster.transferLeadership(leader.nodeId), PATIENT);
  }

  await using copy = await within(STEP_MS_MAX, "the instance without a vote joins", opening);
  const jobCount = await finishWork();
  const expectWrites = checkOfWrites([...earlier, ...running]);
  await expectWrites(copy);
  expect(await copy.get("client/done")).toBe(`${jobCount}`);
  expect([client.clusterId, copy.clusterId]).toEqual([clusterId, clusterId]);
  expect(running.map(hasRestored)).toEqual([false, false, false]);
  const { voters } = await membership();
  expect(voters).toHaveLength(3);
  expect(voters).not.toContain(copy.nodeId);

  await copy.close();
  // The instances finish their calls before any closes, because a call without a majority would fail.
  await Promise.all(running.map((instance) => instance.rest()));
  await Promise.all(running.map((instance) => instance.stop()));
  expect(
    (await readdir(backups.to)).filter((name) => name.endsWith(".marker") || name.startsWith("aspen.life-")),
  ).toEqual([]);
  await rm(disks, { recursive: true });

  const restored = peers.map((_, place) => startCurrent("restored", place));
  await advance(restored);
  expect(restored.map(hasRestored)).toContain(true);
  await expect.poll(() => client.clusterId, PATIENT).not.toEqual(clusterId);
  await expectWrites(client);
  await client.queue<number>("client").add(jobCount);
  await expect.poll(() => client.get("client/done"), PATIENT).toBe(`${jobCount + 1}`);
}, 900_000);
