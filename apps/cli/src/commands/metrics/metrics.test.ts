import { AspenError } from "@aspenjs/api";
import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import { expect, test } from "vitest";
import { MemoryHost, nodeRecord } from "../../../test/memory-host.ts";
import type { OutputStream } from "../../terminal/host.ts";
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
