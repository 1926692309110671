/** The registry of nodes, by `aspen cluster nodes` and by clients, while processes are killed, restarted and moved. */
import type { RegisteredNode, RegisteredStatus } from "@aspenjs/kv";
import { afterEach, expect, test, vi } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

const WAIT = { timeout: 60_000, interval: 100 };

let cluster: ProcessCluster | undefined;

afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

/** The same data on another port. */
async function startElsewhere(of: ProcessCluster, node: NodeProcess): Promise<NodeProcess> {
  const moved = new NodeProcess({ ...node.options, listen: "/ip4/127.0.0.1/tcp/0" });
  of.nodes.set(node.nodeId, moved);
  await moved.start();
  return moved;
}

function listed({ record }: NodeProcess, status: RegisteredStatus): Partial<RegisteredNode> {
  const software = { release: expect.stringMatching(/^\d+\.\d+\.\d+/) as string, dataVersion: 6 };
  return { ...record, status, software, lastSeenWallMs: expect.any(Number) as number };
}

test("lists all nodes, one that is killed, all of them after a restart, and where one has moved to", async () => {
  const formed = await ProcessCluster.form(3);
  cluster = formed;
  const client = await formed.connect({ deadlineMs: 30_000 });
  const one = formed.node(1);
  const two = formed.node(2);
  const three = formed.node(3);
  await vi.waitFor(async () => {
    expect(await client.listNodes()).toEqual([one, two, three].map((node) => listed(node, "online")));
  }, WAIT);

  const killedAtMs = Date.now();
  await three.kill();
  const offline = await vi.waitFor(async () => {
    const [, , node] = await client.listNodes();
    expect(node).toEqual(listed(three, "offline"));
    return node;
  }, WAIT);
  console.log(`a killed node was offline after ${Date.now() - killedAtMs} ms`);
  expect(offline?.lastSeenWallMs).toBeLessThan(killedAtMs + 1_000);
  const run = await new CommandRun(["cluster", "nodes"], { ticket: formed.ticket() }).ended();
  expect(run).toMatchObject({ exitCode: 0, errors: "" });
  expect(run.output).toMatch(
    new RegExp(`^3 +offline +[\\d.]+ +6 +\\d{4}-\\S+ \\S+Z +${three.listen ?? ""} +\\S+$`, "m"),
  );

  await Promise.all([one.kill(), two.kill()]);
  await Promise.all([one.start(), two.start()]);
  await vi.waitFor(async () => {
    expect(await client.listNodes()).toEqual([listed(one, "online"), listed(two, "online"), offline]);
  }, WAIT);

  const moved = await startElsewhere(formed, three);
  expect(moved.listen).not.toBe(three.listen);
  await vi.waitFor(async () => {
    expect((await client.listNodes())[2]).toEqual(listed(moved, "online"));
  }, WAIT);
  // The status asks each member for its current address, not for the one with which it joined.
  const status = await new CommandRun(["cluster", "status", "-o", "raw"], { ticket: formed.ticket() }).ended();
  expect(status).toMatchObject({ exitCode: 0, errors: "" });
  expect(status.output).toMatch(/^3 (follower|leader)$/m);
}, 300_000);
