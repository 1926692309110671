/** What `aspen health` reports about real processes that are well, stopped, or killed. */
import { afterEach, expect, test, vi } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const WAIT = { timeout: 90_000, interval: 200 };
/** Starting a command on a busy machine takes longer than its request. */
const START_MS_MAX = 30_000;

let cluster: ProcessCluster | undefined;

afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

async function health(formed: ProcessCluster, words: readonly string[], deadline = "20s") {
  const run = new CommandRun(["health", "-o", "json", ...words], { ticket: formed.ticket(), deadline });
  const { exitCode, output, errors } = await run.ended();
  return { exitCode, output, errors };
}

test("healthy, stopped, killed, and without a quorum: each is reported in time", async () => {
  const formed = await ProcessCluster.form(3);
  cluster = formed;
  const client = await formed.connect({ deadlineMs: 60_000 });
  await vi.waitFor(async () => expect((await health(formed, ["--cluster"])).exitCode).toBe(0), WAIT);

  const leader = await formed.leader(client);
  const observer = await formed.connect({ endpoint: leader.address, deadlineMs: 60_000 });
  await vi.waitFor(async () => {
    const { peers, diskAvailableBytes, reach } = await observer.observe();
    expect(diskAvailableBytes).toBeGreaterThan(0);
    expect(reach?.addresses).toEqual([{ address: leader.address, contact: "answering" }]);
    expect(peers.map(({ contact }) => contact)).toEqual(["answering", "answering"]);
    // They share a machine, and so a clock.
    expect(peers.map(({ clock }) => (clock?.exchanges ?? 0) >= 3 && clock?.standing)).toEqual(["steady", "steady"]);
  }, WAIT);
  const [frozen, killed] = [...formed.nodes.values()].filter((node) => node !== leader);
  if (frozen === undefined || killed === undefined) throw new Error("three nodes have two followers");
  frozen.signal("SIGSTOP");
  const startMs = performance.now();
  const silent = await health(formed, ["--endpoint", frozen.address], "3s");
  expect(performance.now() - startMs).toBeLessThan(3_000 + START_MS_MAX);
  expect(silent).toMatchObject({ exitCode: 1, errors: "" });
  expect(silent.output).toContain('"kind": "unreachable"');
  expect(await health(formed, ["--endpoint", leader.address])).toMatchObject({ exitCode: 0 });
  const whole = await health(formed, ["--cluster"], "8s");
  expect(whole).toMatchObject({ exitCode: 1, errors: "" });
  expect(whole.output).toContain('"kind": "noSpareVoter"');

  await killed.kill();
  const gone = await health(formed, ["--endpoint", killed.address], "8s");
  expect(gone.exitCode).toBe(1);
  expect(gone.output).toContain("is not running");
  await vi.waitFor(async () => {
    const alone = await health(formed, ["--endpoint", leader.address], "8s");
    expect(alone.exitCode).toBe(1);
    expect(alone.output).toMatch(/"kind": "(noLeader|quorumSilent)"/);
  }, WAIT);
}, 400_000);

test("a new node runs, and is not called healthy before it belongs to a cluster", async () => {
  cluster = await ProcessCluster.create();
  const { address } = await cluster.startNode(1);
  for (const words of [["--endpoint", address], ["--cluster"]]) {
    const fresh = await health(cluster, words);
    expect(fresh).toMatchObject({ exitCode: 1, errors: "" });
    expect(fresh.output).toContain('"kind": "noCluster"');
  }
}, 200_000);
