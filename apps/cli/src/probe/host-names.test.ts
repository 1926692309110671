/** What the commands say about nodes: their hosts, and why they have given no status. */
import type { ClusterController } from "@aspenjs/kv";
import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import { textWidth } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { MemoryHost, nodeRecord } from "../../test/memory-host.ts";

const NODE_IDS = [1_000_000_000_000_001, 1_000_000_000_000_002, 1_000_000_000_000_003];
const [FIRST, SECOND, THIRD] = NODE_IDS;
const EXPIRED = new AspenError("unauthorized", "the ticket has expired");
const SILENT = new AspenError("timeout", "no answer");
const NONE = { count: 0, sumMs: 0, buckets: [] };

/** Three nodes on the hosts db-1 to db-3. @param failures how the node at each position fails, if it does */
async function hostWith(failures: readonly (AspenError | undefined)[] = [], options = {}): Promise<MemoryHost> {
  const cluster = createMemoryClusterController();
  await cluster.init(NODE_IDS.map(nodeRecord));
  const metrics = await cluster.getMetrics();
  const hosts = NODE_IDS.map((nodeId, at) => ({ nodeId, hostName: `db-${at + 1}${at === 2 ? "\u001b" : ""}` }));
  const host: MemoryHost = new MemoryHost({
    ...options,
    cluster,
    connect: async ({ endpoint }) => {
      const at = Number(endpoint?.slice(-1) ?? 1) - 1;
      if (failures[at] !== undefined && endpoint !== undefined) throw failures[at];
      const { nodeId, hostName } = hosts[at] ?? expect.unreachable();
      const peerHosts = hosts.filter((other) => other.nodeId !== nodeId);
      const node = { hostName, peerHosts, keyCount: 4, dataBytes: 2_048, readDurations: NONE, writeDurations: NONE };
      const own = { ...metrics, nodeId, peers: [], role: at === 0 ? "leader" : "follower" };
      const getMetrics = async () => own;
      return {
        ...host.client(),
        cluster: endpoint ? Object.assign(Object.create(cluster) as ClusterController, { getMetrics }) : cluster,
        checkState: async () => ({ nodeId, details: { disputedWith: [], node } }),
      };
    },
  });
  return host;
}

describe("the host of a node", () => {
  test.each([
    ["cluster status", `${SECOND} +voter +unreachable .* db-2\n`],
    ["cluster status", `${FIRST} +voter +leader .*/7001 +2(\\.0)? KiB +db-1\n`],
    ["cluster status -o jsonl", '"hostName":"db-1".*"dataBytes":2048,"keyCount":4'],
    ["cluster members", `${SECOND} +voter .* db-2\n`],
    ["health --cluster", `node ${SECOND} \\(db-2\\): unhealthy`],
    ["health", `node ${FIRST} \\(db-1\\), leader: healthy`],
    [`cluster remove ${SECOND}`, `node ${SECOND} \\(db-2\\) is removed`],
    [`cluster transfer-leader ${SECOND}`, `node ${SECOND} \\(db-2\\) is the leader`],
    ["cluster add-learner 4=p@/ip4/10.0.0.4/tcp/7600", "node 4 \\(10.0.0.4:7600\\) is a member"],
    [`cluster replace ${SECOND} 4=p@/ip4/10.0.0.4/tcp/7600`, `in place of node ${SECOND} \\(db-2\\)`],
    ["metrics --cluster --no-coordination", `aspen_node_info\\{node="${FIRST}",host="db-1"\\} 1`],
  ])("is shown by aspen %s, as %s", async (words, text) => {
    const { output } = await (await hostWith([undefined, SILENT])).run(...words.split(" "));
    expect(output).toMatch(new RegExp(text));
    expect(output).not.toContain("\u001b");
  });

  test.each(["status", "members"])("is next to its id in cluster %s on a terminal", async (command) => {
    const { output } = await (await hostWith([], { isTty: true, columns: 160 })).run("cluster", command);
    expect(output).toMatch(new RegExp(`^${SECOND} +db-2 +voter`, "m"));
  });

  test("fits a terminal of 80 columns, with the whole address", async () => {
    const { output } = await (await hostWith([], { isTty: true, columns: 80 })).run("cluster", "status");
    expect(Math.max(...output.split("\n").map(textWidth))).toBeLessThanOrEqual(80);
    expect(output).toMatch(new RegExp(`^${SECOND} +db-2 .* 127.0.0.1:7002$[^]*APPLIED`, "m"));
  });
});

describe("members that refuse the ticket", () => {
  test("are no outage for health, which keeps its two verdicts and its exit code", async () => {
    const host = await hostWith([EXPIRED, EXPIRED, EXPIRED]);
    const { output, exitCode } = await host.run("health", "--cluster");
    expect(exitCode).toBe(1);
    expect(output).toContain("cluster: unknown\n  fault: 3 of 3 voters refuse the ticket");
    expect(output).not.toMatch(/unhealthy|writes fail|recover/);
    const json: unknown = JSON.parse((await host.run("health", "--cluster", "-o", "json")).output);
    expect(json).toMatchObject({ verdict: "unhealthy", isKnown: false });
  });

  test("are told from silent ones by the status and the metrics", async () => {
    const host = await hostWith([undefined, EXPIRED, SILENT]);
    const status = (await host.run("cluster", "status")).output;
    expect(status).toContain(`node ${SECOND} (db-2) runs, but refuses the ticket (the ticket has expired)`);
    const metrics = (await host.run("metrics", "--cluster", "--no-coordination")).output;
    expect(metrics).toContain(`aspen_node_ticket_refused{node="${SECOND}"} 1`);
    expect(metrics).not.toContain(`aspen_node_ticket_refused{node="${THIRD}"}`);
  });

  test("are not replaced without --alive", async () => {
    const host = await hostWith([undefined, EXPIRED]);
    const run = await host.run("cluster", "replace", `${SECOND}`, "4=p@/ip4/10.0.0.4/tcp/7600");
    expect(run).toMatchObject({ exitCode: 3, errors: expect.stringContaining("is running; use --alive") });
  });
});

test("health --cluster says that it has checked no member if no node of the ticket answers", async () => {
  const run = await new MemoryHost({ connect: () => Promise.reject(SILENT) }).run("health", "--cluster");
  expect(run.exitCode).toBe(1);
  expect(run.output).toMatch(/cluster: unknown\n.+the others were not checked/);
});

test("a scan that stops at the default limit says so in formats without a summary", async () => {
  const host = new MemoryHost();
  for (let at = 0; at <= 1_000; at += 1) await host.store.write({ kind: "set", key: `k${at}`, value: Uint8Array.of() });
  for (const format of ["raw", "jsonl"]) {
    expect((await host.run("kv", "scan", "k", "-o", format)).errors).toContain("there are more, use --all");
  }
  expect((await host.run("kv", "scan", "k", "-o", "raw", "--limit", "1")).errors).toBe("");
});
