import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterController } from "@aspenjs/kv";
import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, onTestFinished, test } from "vitest";
import { MemoryHost, nodeRecord } from "../../../../test/memory-host.ts";

const FOURTH = "4=peer-4@/ip4/127.0.0.1/tcp/7004";

interface Scenario {
  readonly nodeIds?: readonly number[];
  /** Nodes that do not answer. */
  readonly down?: readonly number[];
  /** The lag of the learner at each attempt to promote it. */
  readonly lags?: readonly number[];
  readonly onWait?: (host: MemoryHost) => void;
}

async function hostOf({ nodeIds = [1, 2, 3], down = [2], lags = [], onWait }: Scenario = {}): Promise<MemoryHost> {
  const remaining = [...lags];
  const cluster = createMemoryClusterController({
    lagEntries: (nodeId) => (nodeId === 4 ? (remaining.shift() ?? 0) : 0),
  });
  await cluster.init(nodeIds.map(nodeRecord));
  const metrics = await cluster.getMetrics();
  const host: MemoryHost = new MemoryHost({
    cluster,
    ...(onWait === undefined ? {} : { onWait }),
    connect: async ({ endpoint }) => {
      if (endpoint === undefined) return host.client();
      const nodeId = Number(endpoint.slice(-1));
      if (down.includes(nodeId)) throw new AspenError("timeout", "no answer");
      const own = Object.assign(Object.create(cluster) as ClusterController, {
        getMetrics: async () => ({ ...metrics, nodeId }),
      });
      return { ...host.client(), cluster: own };
    },
  });
  return host;
}

async function voters(host: MemoryHost): Promise<readonly number[]> {
  return (await host.cluster.currentState()).membership.voters;
}

describe("cluster replace", () => {
  test("IR1: the new node becomes a learner, catches up, and replaces the voter", async () => {
    const host = await hostOf({ lags: [5_000, 900, 0] });
    const run = await host.run("cluster", "replace", "2", FOURTH, "-o", "raw");
    expect(run).toMatchObject({ exitCode: 0, output: "1\n3\n4\n", errors: "" });
    expect(await voters(host)).toEqual([1, 3, 4]);
  });

  test("running the same command again changes nothing and succeeds", async () => {
    const host = await hostOf();
    await host.run("cluster", "replace", "2", FOURTH);
    const { membershipLogId } = await host.cluster.currentState();
    expect(await host.run("cluster", "replace", "2", FOURTH)).toMatchObject({ exitCode: 0 });
    expect((await host.cluster.currentState()).membershipLogId).toEqual(membershipLogId);
  });

  test("the new node may already be a learner or a voter", async () => {
    const host = await hostOf();
    await host.cluster.addLearner(nodeRecord(4));
    expect((await host.run("cluster", "replace", "2", "4")).exitCode).toBe(0);
    const promoted = await hostOf();
    await promoted.cluster.addLearner(nodeRecord(4));
    await promoted.cluster.promoteLearner(4);
    expect((await promoted.run("cluster", "replace", "2", "4")).exitCode).toBe(0);
    expect(await voters(promoted)).toEqual([1, 3, 4]);
  });

  test("Ctrl-C leaves a learner, and the same command continues", async () => {
    const host = await hostOf({
      lags: [5_000],
      onWait: (waiting) => {
        if (waiting.nowMs > 0) waiting.interrupt();
      },
    });
    const interrupted = await host.run("cluster", "replace", "2", FOURTH);
    expect(interrupted).toMatchObject({ exitCode: 1, output: "" });
    expect(interrupted.errors).toContain("run the same command again to continue");
    const { membership } = await host.cluster.currentState();
    expect([membership.voters, membership.learners]).toEqual([[1, 2, 3], [4]]);
    expect((await host.run("cluster", "replace", "2", FOURTH)).exitCode).toBe(0);
    expect(await voters(host)).toEqual([1, 3, 4]);
  });
});

describe("IR2: rejected without a change", () => {
  test.each<readonly [string, Scenario, readonly string[], number, string]>([
    ["no quorum answers", { down: [2, 3] }, ["2", FOURTH], 4, "1 of 3 voters answer, and 2 must agree"],
    ["the voter is running", { down: [] }, ["2", FOURTH], 3, "use --alive to replace it anyway"],
    ["the voter is not a member", {}, ["9", FOURTH], 3, "node 9 is not a member"],
    ["only the ID of the new node is known", {}, ["2", "4"], 3, "node 4 is not a member; add it as"],
    ["the new node is already a voter", {}, ["2", "3"], 3, "node 3 is already a voter"],
    ["the new node is the failed one", {}, ["2", "2"], 2, "node 2 cannot replace itself"],
    ["no new node is given", {}, ["2"], 2, "specify the node"],
  ])("%s", async (_title, scene, words, exitCode, reason) => {
    const host = await hostOf(scene);
    const run = await host.run("cluster", "replace", ...words);
    expect(run).toMatchObject({ exitCode, output: "" });
    expect(run.errors).toContain(reason);
    expect((await host.cluster.currentState()).membership).toMatchObject({ voters: [1, 2, 3], learners: [] });
  });

  test("with --alive a running voter is replaced", async () => {
    const host = await hostOf({ down: [] });
    expect((await host.run("cluster", "replace", "2", FOURTH, "--alive")).exitCode).toBe(0);
    expect(await voters(host)).toEqual([1, 3, 4]);
  });
});

test("it fails if the new node stops while it catches up", async () => {
  const host = await hostOf({ down: [2, 4], lags: Array.from({ length: 1_000 }, () => 5_000) });
  const run = await host.run("cluster", "replace", "2", FOURTH);
  expect(run.exitCode).toBe(3);
  expect(run.errors).toContain("node 4 is 5000 entries behind");
  expect(host.nowMs).toBeGreaterThan(30_000);
});

test("a node file must belong to the given node ID", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, "node.json");
  await writeFile(path, JSON.stringify({ ...nodeRecord(4), nodeId: "4", clusterId: "c", pid: 1 }));
  const host = await hostOf();
  const run = await host.run("cluster", "replace", "2", "5", "--node-file", path);
  expect(run).toMatchObject({ exitCode: 2, output: "" });
  expect(run.errors).toContain("is the file of node 4, not of node 5");
  expect((await host.run("cluster", "replace", "2", "4", "--node-file", path)).exitCode).toBe(0);
  expect(await voters(host)).toEqual([1, 3, 4]);
});
