/** Release 0.7.0, which stores no changes and shows life only by markers, shares clusters and destinations with this one. */
import { mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { expect, test, vi, type TestContext } from "vitest";
import { hasRelease, installRelease, RELEASE_0_7_0 } from "../../src/earlier-release.ts";
import { InstanceProcess } from "../../src/instance-process.ts";
import { untilBackedUp } from "../backed-up.ts";
import { CURRENT } from "../embedded-upgrade.ts";
import type { ReleaseInstance } from "../programs/release-instance.ts";
import { PATIENT, until, withVariables } from "./service.ts";

type Release = "0.7.0" | "current";
type Instance = InstanceProcess<ReleaseInstance>;

const PROGRAM = new URL("../programs/release-instance.ts", import.meta.url);
/** An empty instance restores when the signs of life have not changed for this time. */
const SILENCE_MS = 75_000;
/** An instance that waits for a backup in vain closes after this time, which is half of `handOverMs`. */
const WAIT_FOR_BACKUP_MS = 12_000;
/** A leader of 0.7.0 gives this false warning if it closes during a backup. The current release must not. */
const HAND_OVER_WARNING = "has failed, and is tried again: leadership is being handed over";
const instancesOfEarlierRelease = new WeakSet<Instance>();

test.concurrent.for([
  { living: "0.7.0", empty: "current" },
  { living: "current", empty: "0.7.0" },
] as const)("an empty instance of $empty restores a cluster of $living only after its stop", async (pair, context) => {
  await using site = await createSite(context, 1, 2_000);
  const living = await site.open(pair.living, 0);
  await living.call("put", "a");
  await untilBackedUp(site.to);
  const empty = await site.start(pair.empty, "apart");
  await until(async () => (await empty.call("report")).waits.length > 0);
  await delay(SILENCE_MS + 25_000);
  const { isOpen, waits } = await empty.call("report");
  expect([isOpen, waits.at(-1)]).toEqual([false, expect.stringContaining("is still running")]);

  expect(await close(living)).toEqual([]);
  const closedMs = performance.now();
  await opened(empty);
  expect(performance.now() - closedMs).toBeLessThan(SILENCE_MS - 20_000);
  expect(await empty.call("keys")).toEqual(["a"]);
});

test.concurrent("after a rolling upgrade from 0.7.0, a stop loses nothing", async (context) => {
  await using site = await createSite(context, 3);
  const running = await site.openAll("0.7.0");
  await lead(running[2]);
  await site.untilFile(".backup");
  const records = await site.files(".json");
  for (const place of [0, 1, 2]) {
    await running[2]?.call("put", `before-${place}`);
    expect(await close(running[place])).toEqual([]);
    running[place] = await site.open("current", place);
  }
  await running[0]?.call("put", "upgraded");
  expect(await Promise.all(running.map(close))).toEqual([[], [], []]);
  expect(await site.files(".json")).toEqual(records);
  expect(await site.restoredKeys("current")).toEqual(["before-0", "before-1", "before-2", "upgraded"]);
});

test.concurrent("a follower of a leader of 0.7.0 closes soon, and warns of the changes", async (context) => {
  await using site = await createSite(context, 3);
  const [leader, ...earlier] = await site.openAll("0.7.0");
  await lead(leader);
  await site.untilFile(".backup");
  const followers: Instance[] = [];
  for (const [at, instance] of earlier.entries()) {
    await close(instance);
    followers.push(await site.open("current", at + 1));
  }
  await lead(leader);
  await leader?.call("put", "a");
  const startMs = performance.now();
  expect(await close(followers[0])).toEqual([expect.stringContaining("stops before the latest changes")]);
  expect(performance.now() - startMs).toBeLessThan(WAIT_FOR_BACKUP_MS);
  await Promise.all([followers[1], leader].map(close));
});

test.concurrent("a follower stores the changes that a leader of 0.7.0 has made, across its backups", async (context) => {
  await using site = await createSite(context, 3, 2_000);
  const [first, second, third] = await site.openAll("current");
  await lead(first);
  await first?.call("put", "a");
  await site.untilFile(".changes");
  await close(third);
  const leader = await site.open("0.7.0", 2);
  await lead(leader);
  await leader.call("put", "b");
  await untilBackedUp(site.to);
  await leader.call("put", "c");
  await second?.call("keys");
  await Promise.all([leader, first, second].map(close));
  expect(await site.restoredKeys("current")).toEqual(["a", "b", "c"]);
});

test.concurrent("a cluster returns to 0.7.0, and either release restores what it then backs up", async (context) => {
  await using site = await createSite(context, 3, 2_000);
  const running = await site.openAll("current");
  await lead(running[0]);
  await running[0]?.call("put", "a");
  await site.untilFile(".changes");
  for (const place of [0, 1, 2]) {
    await close(running[place]);
    running[place] = await site.open("0.7.0", place);
    await running[place].call("put", `back-${place}`);
  }
  await untilBackedUp(site.to);
  expect(await Promise.all(running.map(close))).toEqual([[], [], []]);
  const keys = ["a", "back-0", "back-1", "back-2"];
  expect(await site.restoredKeys("current")).toEqual(keys);
  expect(await site.restoredKeys("0.7.0")).toEqual(keys);
});

test.concurrent("0.7.0 restores only the full backup, and the changes that it left out stay out", async (context) => {
  await using site = await createSite(context, 1);
  const first = await site.open("current", 0);
  await first.call("put", "a");
  await close(first);
  // A restored cluster makes a full backup at its first change, so that backup has "a".
  await site.deleteDisks();
  const second = await site.open("current", 0);
  const backupCount = (await site.files(".backup")).length;
  await second.call("put", "a");
  await until(async () => (await site.files(".backup")).length > backupCount);
  await second.call("put", "only-in-changes");
  await close(second);

  expect(await site.restoredKeys("0.7.0")).toEqual(["a"]);
  const upgraded = await site.open("current", 0);
  await upgraded.call("put", "upgraded");
  expect(await close(upgraded)).toEqual([]);
  expect(await site.restoredKeys("current")).toEqual(["a", "upgraded"]);
});

/** The disks and the destination of one service. */
async function createSite({ skip }: TestContext, size: 1 | 3, everyMs?: number) {
  skip(!(await hasRelease(RELEASE_0_7_0)), `this clone lacks the commit ${RELEASE_0_7_0.commit}`);
  const modules = { "0.7.0": (await installRelease(RELEASE_0_7_0)).embedded, current: CURRENT.module };
  const resources = new AsyncDisposableStack();
  const root = await mkdtemp(join(tmpdir(), "aspen-two-releases-"));
  resources.defer(() => rm(root, { recursive: true }));
  const [disks, to] = [join(root, "disks"), join(root, "backups")];
  await mkdir(to);
  const peers = (await freePorts(size)).map((port) => `127.0.0.1:${port}`);
  const shared = {
    secret: "5a".repeat(32),
    callDeadlineMs: 60_000,
    backups: { to, everyMs, restore: "latest" },
  } as const;
  const files = async (ending: string) => (await readdir(to)).filter((name) => name.endsWith(ending));
  const deleteDisks = () => rm(disks, { recursive: true });
  /** @param place "apart" starts an instance that reaches no other */
  async function start(release: Release, place: number | "apart"): Promise<Instance> {
    const instance: Instance = new InstanceProcess(PROGRAM, [modules[release]], withVariables({}));
    resources.defer(() => instance.stop());
    if (release === "0.7.0") instancesOfEarlierRelease.add(instance);
    const network = size === 1 || place === "apart" ? {} : { peers, listen: peers[place] };
    await instance.call("start", { ...shared, ...network, directory: join(disks, `${place}`) });
    return instance;
  }
  const open = async (release: Release, place: number) => opened(await start(release, place));
  const openAll = (release: Release) => Promise.all(peers.map((_, place) => open(release, place)));
  return {
    to,
    files,
    deleteDisks,
    start,
    open,
    openAll,
    untilFile: (ending: string) => until(async () => (await files(ending)).length > 0),
    /** Restores on empty disks, which must not wait for signs of life, and closes again. */
    async restoredKeys(release: Release): Promise<readonly string[] | undefined> {
      await deleteDisks();
      const startMs = performance.now();
      const instances = await openAll(release);
      expect(performance.now() - startMs).toBeLessThan(SILENCE_MS);
      const keys = await instances[0]?.call("keys");
      expect((await Promise.all(instances.map(close))).flat()).toEqual([]);
      return keys;
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

async function opened(instance: Instance): Promise<Instance> {
  await until(async () => (await instance.call("report")).isOpen);
  return instance;
}

/** A transfer fails while the instance is still catching up, so it is repeated. */
function lead(instance: Instance | undefined): Promise<void> {
  return vi.waitFor(async () => expect(await instance?.call("lead")).toBe(true), PATIENT);
}

/** @returns the instance's warnings about backups and other clusters */
async function close(instance: Instance = expect.fail("the instance does not run")): Promise<string[]> {
  await instance.call("close");
  const { warnings } = await instance.call("report");
  await instance.stop();
  return warnings
    .filter(({ code }) => code === "ASPEN_BACKUP" || code === "ASPEN_OTHER_CLUSTER")
    .map(({ message }) => message)
    .filter((message) => !(instancesOfEarlierRelease.has(instance) && message.endsWith(HAND_OVER_WARNING)));
}
