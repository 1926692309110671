import type { ClusterController, NodeObservation } from "@aspenjs/kv";
import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import type { AspenClient } from "@aspenjs/client";
import type { NodeMetrics } from "@aspenjs/ports";
import { removedNodeError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { MemoryHost, nodeRecord, type ProgramRun } from "../../../test/memory-host.ts";

type Answer = Partial<NodeMetrics> | AspenError | "silence";

const NODE_IDS = [1, 2, 3];

function controllerWith(cluster: ClusterController, metrics: NodeMetrics): ClusterController {
  return Object.assign(Object.create(cluster) as ClusterController, {
    getMetrics: async () => metrics,
    currentState: () => cluster.currentState(),
  });
}

/** A cluster of three healthy nodes with node 1 as the leader, except for the given answers. */
async function hostWith(
  answers: Readonly<Record<number, Answer>> = {},
  observation?: NodeObservation,
): Promise<MemoryHost> {
  const cluster = createMemoryClusterController();
  await cluster.init(NODE_IDS.map(nodeRecord));
  const metrics = await cluster.getMetrics();
  const host: MemoryHost = new MemoryHost({
    cluster,
    ...(observation === undefined ? {} : { observation }),
    connect: async ({ endpoint }) => {
      const nodeId = Number(endpoint?.slice(-1) ?? 1);
      const answer = answers[nodeId] ?? {};
      if (answer === "silence") return new Promise<AspenClient>(() => {});
      if (answer instanceof AspenError) throw answer;
      const own = { ...metrics, nodeId, ...(nodeId === 1 ? {} : { role: "follower" as const, peers: [] }), ...answer };
      return { ...host.client(), cluster: controllerWith(cluster, own) };
    },
  });
  return host;
}

function kindsIn({ output }: ProgramRun): unknown {
  const { nodes, findings } = JSON.parse(output) as {
    readonly nodes: readonly { readonly findings: readonly { readonly kind: string }[] }[];
    readonly findings: readonly { readonly kind: string }[];
  };
  return [...nodes.map((node) => node.findings.map(({ kind }) => kind)), findings.map(({ kind }) => kind)];
}

const DOWN = new AspenError("unavailable", "no answer", { cause: new Error("connection refused") });
const SILENT_PEER = { nodeId: 3, matchIndex: 0, replication: "probe", lastContactMs: 60_000 } as const;
const NODE_1 = ["health", "--endpoint", "127.0.0.1:7001"];

function withChanges(unstoredMs: number | undefined, hasBase: boolean) {
  return { backups: { everyMs: 60_000, ageMs: 0, changes: { unstoredMs, hasBase }, failingTasks: [] } };
}

describe("health", () => {
  test("a healthy node is one line", async () => {
    const run = await (await hostWith()).run(...NODE_1);
    expect(run).toEqual(expect.objectContaining({ exitCode: 0, output: "node 1, leader: healthy\n", errors: "" }));
  });

  test.each([
    ["it knows no leader", { leader: undefined, role: "follower" }, "noLeader"],
    ["it leads without a quorum", { quorumAckAgeMs: 10_000 }, "quorumSilent"],
    ["it lags", { committedIndex: 5_000, appliedIndex: 3_000 }, "lagging"],
    ["it has never been in a cluster", { lastLogId: { term: 0, index: 0 }, leader: undefined }, "noCluster"],
    ["it is unreachable", DOWN, "unreachable"],
    ["it was removed", removedNodeError(), "removed"],
  ] as const)("unhealthy if %s", async (_title, answer, kind) => {
    const host = await hostWith({ 1: answer });
    const run = await host.run(...NODE_1, "-o", "json");
    expect(run).toMatchObject({ exitCode: 1, errors: "" });
    expect(kindsIn(run)).toEqual([[kind], []]);
    expect((await host.run(...NODE_1)).output).toMatch(/: unhealthy\n {2}fault: .+\n {4}\S.+\n$/);
  });

  test("another node that is down is a notice", async () => {
    const run = await (await hostWith({ 1: { peers: [SILENT_PEER] } })).run(...NODE_1);
    expect(run.exitCode).toBe(0);
    expect(run.output).toContain("notice: the leader has not heard from node 3 for 1 min 0 s");
  });

  test("addresses that other members cannot reach are a notice", async () => {
    const observedWith = (contact: "answering" | "silent"): NodeObservation => {
      const addresses = [
        { address: "/ip4/10.0.0.1/tcp/7600", contact: "silent" as const },
        { address: "/ip4/5.5.5.1/tcp/7600", contact },
      ];
      return { nodeId: 1, diskAvailableBytes: undefined, peers: [], reach: { nodeId: 2, ageMs: 5, addresses } };
    };
    const unreached = await (await hostWith({}, observedWith("silent"))).run(...NODE_1);
    expect(unreached.exitCode).toBe(0);
    expect(unreached.output).toContain(
      "notice: node 2 cannot connect to it at /ip4/10.0.0.1/tcp/7600 or /ip4/5.5.5.1/tcp/7600",
    );
    const reached = await (await hostWith({}, observedWith("answering"))).run(...NODE_1);
    expect(reached.output).toBe("node 1, leader: healthy\n");
  });

  test("a damaged state is a fault, with the way to repair it", async () => {
    const host = new MemoryHost({
      stateCheck: { nodeId: 1, damage: "an entry does not match its checksum", damagedBlobs: 0, repairedBlobs: 0 },
    });
    await host.cluster.init([nodeRecord(1)]);
    for (const words of [["health"], ["health", "--cluster"]]) {
      const run = await host.run(...words);
      expect(run.exitCode).toBe(1);
      expect(run.output).toMatch(/fault: has found its copy of the data damaged \(an entry .+\n.+aspen doctor/);
    }
  });

  test("a follower tells what its documents hold back", async () => {
    const host = await hostWith({ 1: { role: "follower", peers: [] } });
    const notes = await host.documents.client.create("notes");
    const list = () => Promise.resolve([{ ...notes, heldBack: ["a clock\u001b is ahead"] }]);
    Object.assign(host.documents.client, { list });
    expect((await host.run("health")).output).toMatch(/notice: the document "notes" .+a clock[^\u001b]+ is ahead/);
  });

  test.each([
    [{ lostValues: 1, lostKeys: ["film\u001b"] }, 1, /fault: no member has .+"film\\u001b".+\n.+--skip-lost-values/],
    [
      { space: { status: "full", limit: "reserve", reserveBytes: 1_024, roomBytes: 0, quota: undefined } as const },
      1,
      /fault: has reached its reserve .+\n.+free disk space/,
    ],
    [
      { failingTasks: [{ task: "the scrub", reason: "EIO\u001b" }] },
      1,
      /fault: the scrub fails: EIO[^\u001b]+\n.+check its disk/,
    ],
    [
      { failingTasks: [{ task: "the check for a second cluster", reason: "another cluster runs at x:7600" }] },
      1,
      /fault: another cluster runs at x:7600\n.+never merged/,
    ],
    [
      { backups: { everyMs: 60_000, ageMs: 420_000, failingTasks: [] } },
      0,
      /healthy\nbackups: the last good backup is 7 min/,
    ],
    [
      { backups: { everyMs: 60_000, ageMs: 421_000, failingTasks: [] } },
      0,
      /notice: the last good backup is 7 min 1 s old/,
    ],
    [{ backups: { everyMs: 60_000, failingTasks: [] } }, 0, /notice: there is no good backup yet/],
    [
      { backups: { everyMs: 60_000, ageMs: 0, failingTasks: [{ task: "the removal of old backups", reason: "" }] } },
      0,
      /notice: reports that the removal of old backups fails\n.+delete files/,
    ],
    [
      {
        backups: {
          everyMs: 60_000,
          failingTasks: [{ task: "the check for a restored cluster", reason: "it is read-only" }],
        },
      },
      0,
      /^(?![^]*notice: there is no good backup)[^]*notice: reports that it is read-only\n.+resume-writes/,
    ],
    [withChanges(undefined, true), 0, /healthy\nchanges: all changes are stored/],
    [withChanges(60_000, true), 0, /healthy\nchanges: the changes of the last 1 min 0 s are not stored yet/],
    [withChanges(61_000, true), 0, /notice: the changes of the last 1 min 1 s are not stored yet\n.+keep the disks/],
    [withChanges(undefined, false), 0, /notice: the latest changes have no full backup to follow/],
    [
      { backups: { everyMs: 60_000, ageMs: 0, failingTasks: [{ task: "the backup of changes", reason: "" }] } },
      0,
      /notice: reports that the backup of changes fails\n.+keep the disks/,
    ],
    [{ disputedWith: [2] }, 1, /fault: has different data than node 2, and no majority/],
    [{ stateRepairs: 1, failedComparisons: 1 }, 0, /notice: has replaced its copy .+repairs 1, failed comparisons 1/],
  ])("the details %j of a node's own checks are shown", async (found, exitCode, text) => {
    const counts = { matchedComparisons: 0, failedComparisons: 0, stateRepairs: 0, lostValues: 0 };
    const details = { ...counts, disputedWith: [], lostKeys: [], ...found };
    const stateCheck = { nodeId: 1, damage: undefined, damagedBlobs: 0, repairedBlobs: 0, details };
    const host = new MemoryHost({ stateCheck });
    await host.cluster.init([nodeRecord(1)]);
    for (const words of [["health"], ["health", "--cluster"]]) {
      expect(await host.run(...words)).toMatchObject({ exitCode, output: expect.stringMatching(text) });
    }
    const metrics = (await host.run("metrics")).output;
    const ageMs = details.backups?.ageMs;
    expect(/^aspen_backup_age_seconds\S+ (.+)/m.exec(metrics)?.[1]).toBe(
      ageMs === undefined ? undefined : `${ageMs / 1_000}`,
    );
    expect(metrics).toContain(`aspen_lost_values{node="1"} ${details.lostValues}`);
    expect(metrics).toContain(`aspen_state_disputed{node="1"} ${details.disputedWith.length}`);
    expect(metrics).toContain(`aspen_state_repairs_total{node="1"} ${details.stateRepairs}`);
  });

  test("--lag-max sets the allowed lag", async () => {
    const host = await hostWith({ 1: { committedIndex: 5_000, appliedIndex: 4_990 } });
    expect((await host.run(...NODE_1)).exitCode).toBe(0);
    expect((await host.run(...NODE_1, "--lag-max", "9")).exitCode).toBe(1);
  });

  test("a rejected ticket and an invalid option are usage errors", async () => {
    const host = await hostWith({ 1: new AspenError("unauthorized", "the ticket has expired") });
    expect(await host.run(...NODE_1)).toMatchObject({ exitCode: 2, output: "" });
    expect((await host.run("health", "--lag-max", "much")).exitCode).toBe(2);
    expect((await new MemoryHost({ variables: {} }).run("health")).exitCode).toBe(2);
  });
});

describe("health --cluster", () => {
  test("succeeds if all members are healthy", async () => {
    const run = await (await hostWith()).run("health", "--cluster", "-o", "raw");
    expect(run).toMatchObject({ exitCode: 0, output: "healthy\n" });
  });

  test("a member that is down is a fault, and a missing spare voter is a notice", async () => {
    const run = await (await hostWith({ 2: DOWN })).run("health", "--cluster", "-o", "json");
    expect(run.exitCode).toBe(1);
    expect(kindsIn(run)).toEqual([[], ["unreachable"], [], ["noSpareVoter"]]);
    expect((await (await hostWith({ 2: DOWN })).run("health", "--cluster")).output).toContain("cluster: unhealthy");
  });

  test("reports a missing quorum", async () => {
    const run = await (await hostWith({ 1: { quorumAckAgeMs: 10_000 }, 2: DOWN, 3: DOWN })).run("health", "--cluster");
    expect(run.exitCode).toBe(1);
    expect(run.output).toContain("1 of 3 voters answer, and 2 are needed: writes fail");
  });

  test("a member that the leader does not hear is a fault", async () => {
    const run = await (await hostWith({ 1: { peers: [SILENT_PEER] } })).run("health", "--cluster", "-o", "json");
    expect(run.exitCode).toBe(1);
    expect(kindsIn(run)).toEqual([[], [], [], ["peerSilent"]]);
  });

  test("a cluster that is not initialized is unhealthy", async () => {
    const run = await new MemoryHost().run("health", "--cluster", "-o", "json");
    expect(run.exitCode).toBe(1);
    expect(kindsIn(run)).toEqual([["noCluster"], []]);
  });
});

test("the check of a silent node ends at the deadline", async () => {
  const host = new MemoryHost({ connect: () => new Promise<AspenClient>(() => {}) });
  for (const words of [["health"], ["health", "--cluster"]]) {
    const run = await host.run(...words, "--deadline", "2s");
    expect(run.exitCode).toBe(1);
    expect(run.output).toMatch(/is silent: .+ \(no answer within \d+ ms\)/);
  }
});
