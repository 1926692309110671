/** A queue on three real nodes, with worker processes that are killed. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { amount } from "@aspenjs/helpers/amount";
import { expect, onTestFinished, test } from "vitest";
import { ProcessCluster } from "../src/process-cluster.ts";

const WORKER = fileURLToPath(new URL("./programs/queue-worker.ts", import.meta.url));
const JOBS = amount({ small: 12_000, large: 100_000 });
const WORKERS = amount({ small: 4, large: 20 });
const WORKER_KILLS = amount({ small: 3, large: 9 });

test(`${WORKERS} workers drain ${JOBS} jobs while workers and the leader are killed, and each effect happens once`, async () => {
  const cluster = await ProcessCluster.form(3);
  onTestFinished(() => cluster.close(), 60_000);
  const client = await cluster.connect({ deadlineMs: 60_000 });
  const queue = client.queue<number>("jobs", { attempts: 100 });
  const startWorker = async (): Promise<ChildProcess> => {
    const child = spawn(process.execPath, ["--conditions=@aspenjs/source", WORKER, cluster.ticket()], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
    return child;
  };
  const workers: ChildProcess[] = [];
  while (workers.length < WORKERS) workers.push(...(await Promise.all([startWorker(), startWorker()])));
  const jobs = Array.from({ length: JOBS }, (_, job) => job);
  await queue.addMany(jobs, (job) => (job % 50 === 0 ? { group: `group ${job % 1_000}` } : {}));

  const doneCount = async () =>
    (await client.store.scan({ range: { kind: "prefix", prefix: "effects/" }, limit: 0 })).count;
  const doneAtStart = await doneCount();
  const leaderKills: number[] = [];
  const restarts: Promise<unknown>[] = [];
  for (let kill = 1; kill <= WORKER_KILLS; kill += 1) {
    while ((await doneCount()) < doneAtStart + ((JOBS - doneAtStart) * kill) / (WORKER_KILLS + 3)) {
      await sleep(JOBS / 200);
    }
    workers[kill]?.kill("SIGKILL");
    restarts.push(startWorker().then((child) => (workers[kill] = child)));
    if (kill % 4 !== 1) continue;
    const leader = await cluster.leader(client);
    await leader.kill();
    leaderKills.push(await doneCount());
    await leader.start();
  }
  await Promise.all([queue.untilEmpty(), ...restarts]);

  const effects = await client.scan("effects/");
  const repeatedCount = Number(await client.get("repeated"));
  console.log(`leaders killed after ${leaderKills.join(", ")} jobs; ${repeatedCount} jobs needed another attempt`);
  expect(effects.filter(({ value }) => value !== "1")).toEqual([]);
  expect(effects.length).toBe(JOBS);
  expect(await queue.counts()).toEqual({ waiting: 0, delayed: 0, active: 0, dead: 0 });
  expect(workers.map(({ exitCode, signalCode }) => exitCode ?? signalCode)).toEqual(Array(WORKERS).fill(null));
  // The kills have met work in progress.
  expect(repeatedCount).toBeGreaterThan(0);
  expect(leaderKills[0]).toBeLessThan(JOBS);
}, 1_200_000);
