import { readFile } from "node:fs/promises";
import { join } from "node:path";
import threads from "node:worker_threads";
import BetterSqlite3 from "better-sqlite3";
import { expect, onTestFinished, test } from "vitest";
import { connect, openLazily, type OpenOptions } from "../src/index.ts";
import { STATE } from "./damaged-node.ts";
import { observeRead, untilHit } from "./immediate-reads.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";
import { StaleHistory } from "./stale-history.ts";

const STALE = { consistency: "stale" } as const;
const PATIENCE = { timeout: 60_000 };

/** Opens an instance whose node's thread the test can block. */
async function openStallable(options: OpenOptions) {
  const { Worker } = threads;
  const preload = `--require=${join(import.meta.dirname, "programs/node-trouble.ts")}`;
  threads.Worker = class extends Worker {
    constructor(script: string | URL, given: threads.WorkerOptions = {}) {
      super(script, { ...given, execArgv: [...(given.execArgv ?? []), preload] });
    }
  };
  const aspen = await openForTest(options).finally(() => (threads.Worker = Worker));
  const stallDuring = async (work: () => Promise<void>): Promise<void> => {
    const flag = new Int32Array(new SharedArrayBuffer(4));
    const channel = new threads.BroadcastChannel("node-trouble");
    try {
      channel.postMessage({ kind: "stall", flag });
      await expect.poll(() => Atomics.load(flag, 0), PATIENCE).toBe(1);
      await work();
    } finally {
      Atomics.store(flag, 0, 0);
      Atomics.notify(flag, 0);
      channel.close();
    }
  };
  return { aspen, stallDuring };
}

/** The first of three instances leads. A guest shares its directory, and a remote client prefers its node. */
async function startCluster() {
  const root = await scratchDirectory();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const optionsOf = (index: number) => ({
    directory: join(root, String(index)),
    listen: peers[index],
    peers: peers.slice(0, index + 1),
    secret: SECRET,
    shared: true,
    handOverMs: 1_000,
    callDeadlineMs: 60_000,
    config: { retainedEntriesMin: 10 },
    onWaiting() {},
  });
  const messages: string[] = [];
  const logger = { log: (_level, message) => void messages.push(message), child: () => logger };
  const { aspen: first, stallDuring } = await openStallable({ ...optionsOf(0), logger });
  const second = await openForTest(optionsOf(1));
  const lazy = openLazily(optionsOf(2));
  onTestFinished(() => lazy.close());
  await expect.poll(async () => (await lazy.cluster.currentState()).membership.voters, PATIENCE).toHaveLength(3);
  const guest = await openForTest(optionsOf(0));
  const { directory } = optionsOf(0);
  const { nodes } = (await first.cluster.currentState()).membership;
  const nearest = nodes.find(({ nodeId }) => nodeId === first.nodeId)?.addresses[0];
  const ticket = (await readFile(join(directory, "ticket"), "utf8")).trim();
  const remote = await connect({ ticket, nearest, deadlineMs: 60_000 });
  onTestFinished(() => remote.close());
  const untilLogged = (message: string) => expect.poll(() => messages, PATIENCE).toContain(message);
  const connectPinned = () => connect({ ticket, endpoint: nearest, deadlineMs: 60_000 });
  return { connectPinned, clients: { first, second, lazy, guest, remote }, directory, stallDuring, untilLogged };
}

test("ECR5 ECR6: stale reads keep their guarantee through failover, a snapshot, repair, restart and removal", async () => {
  const { clients, directory, stallDuring, untilLogged, connectPinned } = await startCluster();
  const { first, second, lazy, guest } = clients;
  const [history, all] = [new StaleHistory(clients), Object.keys(clients)];
  const expectHits = async (): Promise<void> => {
    for (const aspen of [first, second, lazy]) {
      const group = aspen.namespace("group");
      await untilHit(() => aspen.get("group/a", STALE));
      await untilHit(() => group.getMulti({ keys: ["a", "b"], ...STALE }));
      await untilHit(() => group.json().withConsistency("stale").getMany(["a", "b"]));
      expect((await observeRead(aspen.get("group/a"))).isHit).toBe(false);
    }
  };
  await first.put("cold", "whole");
  await history.judge("no faults", all);
  await expectHits();

  await first.cluster.transferLeadership(first.nodeId);
  await history.judge("failover and snapshot", all, async () => {
    await stallDuring(async () => {
      for (let count = 0; count < 100; count += 1) await history.write("second");
      // A new leader keeps its log for a silent follower during one election timeout, so one attempt may purge nothing.
      const purge = async (): Promise<number> => {
        await second.cluster.triggerSnapshot();
        const { role, purgedLogId } = await second.cluster.getMetrics();
        return role === "leader" ? purgedLogId.index : 0;
      };
      await expect.poll(purge, PATIENCE).toBeGreaterThan(0);
    });
    await untilLogged("installed snapshot");
  });
  await expectHits();

  new BetterSqlite3(join(directory, STATE)).exec("UPDATE entries SET version = 9 WHERE key = 'cold'").close();
  await history.judge("repair", all, async () => {
    // A snapshot reads every row, and so finds the damage.
    await using pinned = await connectPinned();
    await expect(pinned.cluster.triggerSnapshot()).rejects.toMatchObject({ code: "corrupt" });
    expect(await first.get("cold", STALE)).toBe("whole");
    await untilLogged("a snapshot has replaced the damaged state");
  });
  await expectHits();

  // The guest starts the node again, and reads its cache from then on.
  const remaining = all.filter((name) => name !== "first");
  await history.judge("restart", remaining, () => first.close());
  await untilHit(() => guest.get("cold", STALE));

  await history.judge("removal", remaining, () => second.cluster.removeNode(first.nodeId));
  await second.put("cold", "after the removal");
  await expect.poll(() => guest.get("cold", STALE), PATIENCE).toBe("after the removal");
});
