import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import { AspenError } from "@aspenjs/runtime";
import { expect, test, vi } from "vitest";
import { MemoryHost, nodeRecord, storeWith } from "../../../test/memory-host.ts";
import type { OutputStream } from "../../terminal/host.ts";
import { createCoordinationReader } from "./coordination-reader.ts";
import { runProgram } from "../../program.ts";

/** A cluster of two nodes, of which the second one does not answer. */
async function formedHost(): Promise<MemoryHost> {
  const cluster = createMemoryClusterController();
  await cluster.init([1, 2].map(nodeRecord));
  const host: MemoryHost = new MemoryHost({
    cluster,
    observation: { nodeId: 1, diskAvailableBytes: 5_000, peers: [], reach: undefined },
    connect: async ({ endpoint }) => {
      if (endpoint?.endsWith("2") === true) throw new AspenError("timeout", "no answer");
      return host.client();
    },
  });
  return host;
}

test("prints the metrics of one node or of all, including the ones that are down", async () => {
  const host = await formedHost();
  const one = await host.run("metrics");
  expect(one).toMatchObject({ exitCode: 0, errors: "" });
  expect(one.output).toContain('\naspen_node_role{node="1",role="leader"} 1\n');
  expect(one.output).toContain('\naspen_disk_available_bytes{node="1"} 5000\n');
  const all = await host.run("metrics", "--cluster");
  expect(all.output).toContain('\naspen_node_up{node="1"} 1\naspen_node_up{node="2"} 0\n');
  const [up] = JSON.parse((await host.run("metrics", "-o", "json")).output) as readonly unknown[];
  expect(up).toMatchObject({ name: "aspen_node_up", samples: [{ labels: { node: "1" }, value: 1 }] });
});

test("exits with 4 and prints no metrics if no node answers", async () => {
  const run = await (await formedHost()).run("metrics", "--endpoint", "127.0.0.1:7002");
  expect(run).toMatchObject({ exitCode: 4, output: "" });
});

test("--serve reads the metrics for each scrape, until Ctrl-C", async () => {
  const host = await formedHost();
  const printed = Promise.withResolvers<string>();
  const errors: OutputStream = {
    isTty: false,
    hasColor: false,
    columns: 80,
    write: async (chunk) => printed.resolve(String(chunk)),
    show: printed.resolve,
  };
  const running = runProgram(["metrics", "--serve", "0"], host.host(undefined, errors));
  const [url = ""] = /http:\S+\/metrics/.exec(await printed.promise) ?? [];
  const termOf = async () => /^aspen_raft_term\{node="\d"\} (\d+)$/m.exec(await (await fetch(url)).text())?.[1];
  expect(await termOf()).toBe("1");
  await host.cluster.transferLeadership(2);
  expect(await termOf()).toBe("2");
  host.interrupt();
  expect(await running).toBe(0);
  await expect(fetch(url)).rejects.toThrow();
});

function put(host: MemoryHost, key: string, value: unknown): Promise<unknown> {
  return host.store.write({ kind: "set", key: `coordination/${key}`, value: Buffer.from(JSON.stringify(value)) });
}

test("names of queues and locks are escaped, and what is cut is counted", async () => {
  const host = await formedHost();
  await put(host, 'queue/a"\\\n%2F/workers/1', {});
  for (let at = 0; at < 205; at += 1) await put(host, `lock/l${at}/1`, {});
  await put(host, "lock/l99/2", {});
  const { output } = await host.run("metrics");
  expect(output).toContain('\naspen_queue_workers{queue="a\\"\\\\\\n/"} 1\n');
  expect(output).toContain('\naspen_lock_waiters{kind="lock",name="l99"} 1\n');
  expect(output.match(/^aspen_lock_holders/gm)).toHaveLength(200);
  expect(output).toContain('\naspen_coordination_omitted{part="locks"} 5\n');
});

test("counters never decrease when workers leave, and a slow reading serves several scrapes", async () => {
  const host = await formedHost();
  const options = { ticket: "", endpoint: undefined, deadlineMs: 1_000, prefix: undefined, note: () => {} };
  await using reader = createCoordinationReader(host.host(), options);
  const completed = async () => (await reader.read(1_000)).queues?.[0]?.completed;
  const work = async (id: string, count: number) => {
    await put(host, `queue/q/workers/${id}`, {});
    await put(host, `queue/q/totals/${id}`, { completed: count });
  };
  await work("a", 10);
  expect(await completed()).toBe(10);
  await host.store.write({ kind: "deleteRange", range: { kind: "prefix", prefix: "coordination/" } });
  expect(await completed()).toBe(10);
  await work("b", 3);
  const scan = host.store.scan.bind(host.store);
  vi.spyOn(host.store, "scan").mockImplementation((...call) => {
    host.nowMs += 100;
    return scan(...call);
  });
  expect(await completed()).toBe(13);
  await work("b", 4);
  expect(await completed()).toBe(13);
  host.nowMs += 60_000;
  expect(await completed()).toBe(14);
});

test("a ticket that may not read queues and locks still gets the metrics of nodes", async () => {
  const scan = () => Promise.reject(new AspenError("forbidden", "the ticket does not reach these keys"));
  const cluster = createMemoryClusterController();
  await cluster.init([nodeRecord(1)]);
  const run = await new MemoryHost({ cluster, wrapStore: (store) => storeWith(store, { scan }) }).run("metrics");
  expect(run.exitCode).toBe(0);
  expect(run.output).toContain('\naspen_node_up{node="1"} 1\n');
  expect(run.output).toContain('\naspen_coordination_up{part="queues"} 0\n');
});
