import { createMemoryClusterController } from "@aspenjs/kv-rules/memory";
import type { NodeRecord } from "@aspenjs/ports";
import { expect, test } from "vitest";
import { MemoryHost, nodeRecord } from "../../../../test/memory-host.ts";

const LARGE_ID = Number.MAX_SAFE_INTEGER;

function memberText({ nodeId, peerId, addresses }: NodeRecord): string {
  return `${nodeId}=${peerId}@${addresses.join(",")}`;
}

async function hostWith(nodeIds: readonly number[]): Promise<MemoryHost> {
  const cluster = createMemoryClusterController();
  await cluster.init(nodeIds.map(nodeRecord));
  return new MemoryHost({ cluster });
}

test("every command prints the members after its change", async () => {
  const host = new MemoryHost();
  const idsAfter = async (...words: string[]) => {
    const run = await host.run("cluster", ...words, "-o", "raw");
    expect(run).toMatchObject({ exitCode: 0, errors: "" });
    return run.output.trimEnd().split("\n");
  };
  expect(await idsAfter("init", "--member", ...[1, 2].map((id) => memberText(nodeRecord(id))))).toEqual(["1", "2"]);
  expect(await idsAfter("add-learner", memberText(nodeRecord(3)))).toEqual(["1", "2", "3"]);
  expect(await idsAfter("promote", "3", "--replace", "2")).toEqual(["1", "3"]);
  expect(await idsAfter("add-learner", memberText(nodeRecord(4)), "--wait")).toEqual(["1", "3", "4"]);
  expect(await idsAfter("change-membership", "--voters", "3,4", "--retain-removed")).toEqual(["1", "3", "4"]);
  expect(await idsAfter("remove", "1")).toEqual(["3", "4"]);
  expect(await idsAfter("transfer-leader", "4")).toEqual(["4"]);
  const { voters } = (await host.cluster.currentState()).membership;
  expect(voters).toEqual([3, 4]);
});

test("a large ID is the same decimal text in every format", async () => {
  const host = await hostWith([1, LARGE_ID]);
  const text = "9007199254740991";
  for (const format of ["table", "json", "jsonl", "raw"]) {
    expect((await host.run("cluster", "members", "-o", format)).output).toContain(text);
  }
  const { output } = await host.run("cluster", "members", "-o", "json");
  const parsed = JSON.parse(output) as { readonly members: readonly { readonly nodeId: unknown }[] };
  expect(parsed.members.map(({ nodeId }) => nodeId)).toEqual(["1", text]);
});

test.each([
  [["promote", "9"], 3],
  [["promote", "0"], 2],
  [["promote", "0x10"], 2],
  [["promote", "9007199254740992"], 2],
  [["change-membership", "--voters", "1,,2"], 2],
  [["change-membership"], 2],
  [["remove"], 2],
  [["init"], 2],
  [["init", "--member", "1=peer"], 2],
  [["add-learner"], 2],
  [["add-learner", "4=peer@/ip4/127.0.0.1/tcp/1", "--node-file", "x"], 2],
])("%j exits with %d", async (words, exitCode) => {
  const host = await hostWith([1, 2, 3]);
  expect(await host.run("cluster", ...words)).toMatchObject({ exitCode, output: "" });
});

test("a cluster that is not initialized is an error", async () => {
  const run = await new MemoryHost().run("cluster", "members");
  expect(run.exitCode).toBe(1);
  expect(run.errors).toContain("aspen: not_initialized:");
});
