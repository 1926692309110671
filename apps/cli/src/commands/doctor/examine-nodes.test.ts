import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { doctorExitCode, doctorReport } from "./doctor-report.ts";
import { examineNodes } from "./examine-nodes.ts";

let root = "";
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-doctor-test-"));
  await mkdir(join(root, "2"));
});
afterEach(() => rm(root, { recursive: true }));

/** Node 2 cannot be examined. */
async function examineWithPlan(plan: string) {
  await writeFile(join(root, "cluster.json"), plan);
  const problems: string[] = [];
  const nodes = await examineNodes({
    workingDirectory: root,
    data: root,
    signal: new AbortController().signal,
    onProgress: () => {},
    onDamagedPlan: (code) => problems.push(code),
    examine: async ({ directory }) => {
      if (basename(directory) === "2") throw new AspenError("conflict", "its process cannot run");
      return { directory, nodeId: undefined, version: 1, log: undefined, state: undefined, findings: [] };
    },
  });
  return { problems, exitCode: doctorExitCode(nodes), output: doctorReport(nodes).raw() };
}

test("a node that cannot be examined does not keep the others from it", async () => {
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId: String(nodeId), port: 7_600 + nodeId }));
  expect(await examineWithPlan(JSON.stringify({ version: 1, nodes }))).toEqual({
    problems: [],
    exitCode: 3,
    output: "1\thealthy\n2\tnot examined\n3\thealthy\n",
  });
});

test("with a damaged list of nodes, the directories of nodes are examined", async () => {
  expect(await examineWithPlan("{")).toEqual({ problems: ["corrupt"], exitCode: 3, output: "2\tnot examined\n" });
});
