import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { connect, open, type AspenClient, type OpenOptions } from "@aspenjs/embedded";
import { expect, onTestFinished, test, vi, type TestContext } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { eventually, within } from "../src/bounded-wait.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";
import { sharesEntries } from "../src/write-batches.ts";

const PROGRAM = join(import.meta.dirname, "programs/busy-instance.ts");
export const CURRENT = {
  module: join(import.meta.dirname, "../../../../packages/embedded/src/index.ts"),
  version: "current",
};
export const STEP_MS_MAX = 90_000;
const WRITES_BETWEEN_STEPS = 10;
/** The pause between the writes of an instance. At this rate, three instances keep two cores busy. */
export const PAUSE_MS = 20;

function startInstance({ module }: typeof CURRENT, name: string, options: OpenOptions, pauseMs = PAUSE_MS) {
  const words = ["--conditions=@aspenjs/source", PROGRAM, module, name, JSON.stringify(options), `${pauseMs}`];
  const child = spawn(process.execPath, words);
  const ended = once(child, "close");
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await ended;
  };
  onTestFinished(kill);
  let count = 0;
  let errors = "";
  createInterface(child.stdout).on("line", (line) => (count = Number(line)));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
  return {
    name,
    options,
    kill,
    errors: () => errors,
    acknowledged: () => Array.from({ length: count }, (_, item) => `${name}/${item}`),
    async advance(): Promise<void> {
      const target = count + WRITES_BETWEEN_STEPS;
      await eventually(STEP_MS_MAX, `${name} writes`, () => count >= target || child.exitCode !== null).catch(
        (cause: unknown) =>
          Promise.reject(new Error(`${name} has made ${count} writes, and printed: ${errors}`, { cause })),
      );
      expect(child.exitCode, errors).toBeNull();
    },
    async stop(): Promise<void> {
      child.stdin.end();
      expect(await within(STEP_MS_MAX, `${name} closes`, ended), errors).toEqual([0, null]);
    },
  };
}

async function expectAllWork(
  aspen: AspenClient,
  instances: readonly ReturnType<typeof startInstance>[],
): Promise<void> {
  const acknowledged = instances.flatMap((instance) => instance.acknowledged());
  for (const prefix of ["keys/", "done/"]) {
    const found = new Map<string, string>();
    for await (const { key, value } of aspen.scan(prefix)) found.set(key, value);
    expect(found).toEqual(new Map(acknowledged.map((item) => [prefix + item, "1"])));
  }
  for (const { name } of instances) {
    expect((await aspen.get(`large/${name}`)) === name.padEnd(1_500_000, name), name).toBe(true);
    const author = async () => new TextDecoder().decode((await aspen.documents.open(name).get("author"))?.value);
    // The value is polled, because the replicas of a document only converge eventually.
    await expect.poll(author, { timeout: STEP_MS_MAX }).toBe(name);
  }
}

function placeOf({ addresses }: { readonly addresses: readonly string[] }, peers: readonly string[]): number {
  return peers.findIndex((peer) => addresses[0]?.includes(`/${peer.split(":")[1]}/`));
}

export async function prepareRelease(release: EarlierRelease, skip: TestContext["skip"]) {
  skip(!(await hasRelease(release)), `this clone lacks the commit ${release.commit}`);
  const { embedded } = await installRelease(release);
  const root = await mkdtemp(join(tmpdir(), "aspen-upgrade-"));
  onTestFinished(() => rm(root, { recursive: true }));
  return { embedded: { module: embedded, version: release.version }, root };
}

export function testEmbeddedUpgrade(release: EarlierRelease, pauseMs = PAUSE_MS): void {
  test(`copies of release ${release.version} are upgraded in turn: no call fails, nothing is lost, each job counts once`, async ({
    skip,
  }) => {
    const { embedded, root } = await prepareRelease(release, skip);
    const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const shared = { peers, secret: "5a".repeat(32), deadlineMs: STEP_MS_MAX, callDeadlineMs: 60_000 };
    const earlier = peers.map((listen, place) =>
      startInstance(embedded, `earlier-${place}`, { ...shared, listen, directory: join(root, String(place)) }, pauseMs),
    );
    const running = [...earlier];
    await Promise.all(running.map((instance) => instance.advance()));
    await using holder = await connect(await readFile(join(root, "0/ticket"), "utf8"));
    const hold = await holder.lock("held");
    const expiresAt = Date.now() + 3_600_000;
    await holder.put("session", "ada", { expiresAt });
    await holder.queue("later").add("far", { runAt: expiresAt });
    const soonMs = Date.now() + 5_000;
    await holder.queue("later").add("soon", { delayMs: 5_000 });
    const runs: object[] = [];
    holder.queue("later").work((job) => runs.push({ job, isEarly: Date.now() < soonMs }));
    // The leader is upgraded last, as the manual advises.
    const { membership } = await holder.cluster.currentState();
    const leader = await vi.waitUntil(() => holder.cluster.getLeader(), STEP_MS_MAX);
    const followers = membership.nodes.filter(({ nodeId }) => nodeId !== leader.nodeId);
    for (const node of [...followers, leader]) {
      const place = placeOf(node, peers);
      const old = earlier[place] ?? expect.fail("the member is none of the copies");
      await old.stop();
      const advanceOthers = () =>
        Promise.all(running.filter((instance) => instance !== old).map((instance) => instance.advance()));
      await advanceOthers();
      if (node === followers[1]) {
        // The two running instances are of different releases, and both are needed for a majority. Each gets to lead.
        await holder.cluster.transferLeadership(followers[0]?.nodeId);
        await advanceOthers();
      }
      running[place] = startInstance(CURRENT, `current-${place}`, old.options, pauseMs);
      await Promise.all(running.map((instance) => instance.advance()));
    }
    await expect.poll(() => runs, { timeout: STEP_MS_MAX }).toEqual([{ job: "soon", isEarly: false }]);
    expect(hold.isHeld, hold.signal.reason?.message).toBe(true);
    expect(await holder.ttl("session")).toBeGreaterThan(expiresAt - Date.now() - 50);
    await expect.poll(() => sharesEntries(holder, "turn"), { timeout: STEP_MS_MAX }).toBe(true);
    await Promise.all(running.map((instance) => instance.advance()));
    await holder.close();

    const readers: AspenClient[] = [];
    onTestFinished(async () => void (await Promise.all(readers.map((aspen) => aspen.close()))));
    for (const instance of running) {
      await instance.stop();
      readers.push(await open(instance.options));
    }
    for (const aspen of readers) {
      const queue = aspen.queue<string>("jobs");
      const worker = queue.work((job, { tx }) => tx.add(`done/${job}`, 1));
      await within(STEP_MS_MAX, "the last jobs are done", queue.untilEmpty());
      await worker.close();
      await expectAllWork(aspen, [...earlier, ...running]);
      expect((await aspen.cluster.currentState()).membership.voters).toHaveLength(3);
    }
  }, 900_000);
}

export function testJoiningInstance(release: EarlierRelease, pauseMs = PAUSE_MS): void {
  test(`a new copy joins copies of release ${release.version} whose leader it does not list, and takes that one's vote`, async ({
    skip,
  }) => {
    const { embedded, root } = await prepareRelease(release, skip);
    const [added = "", ...peers] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
    const shared = { secret: "5a".repeat(32), deadlineMs: STEP_MS_MAX, callDeadlineMs: 60_000 };
    const earlier = peers.map((listen, place) =>
      startInstance(
        embedded,
        `earlier-${place}`,
        { ...shared, peers, listen, directory: join(root, String(place)) },
        pauseMs,
      ),
    );
    await Promise.all(earlier.map((instance) => instance.advance()));
    await using observer = await connect(await readFile(join(root, "0/ticket"), "utf8"));
    const leader = await vi.waitUntil(() => observer.cluster.getLeader(), STEP_MS_MAX);
    const place = placeOf(leader, peers);
    await using aspen = await open({
      ...shared,
      peers: peers.with(place, added),
      listen: added,
      directory: join(root, "new"),
    });
    await earlier[place]?.stop();
    const voters = async () => (await aspen.cluster.currentState()).membership.voters;
    await expect.poll(voters, { timeout: STEP_MS_MAX }).toContain(aspen.nodeId);
    expect(await voters()).toHaveLength(3);
  }, 900_000);
}
