import { mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportedMode } from "@aspenjs/helpers/windows";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ClusterDirectory } from "./cluster-directory.ts";

let root: string;
let directory: ClusterDirectory;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-cli-"));
  directory = new ClusterDirectory(root);
});

afterEach(async () => {
  await rm(root, { recursive: true });
});

test("the plan is stored; a damaged one is an error, not a missing one", async () => {
  expect(await directory.readPlan()).toBeUndefined();
  const plan = [
    { nodeId: 1, port: 7_600, webSocketPort: 8_600 },
    { nodeId: Number.MAX_SAFE_INTEGER, port: 7_601 },
  ];
  await directory.writePlan(plan);
  expect(await directory.readPlan()).toEqual(plan);
  for (const text of ["", "{}", '{"version":2,"nodes":[]}', '{"version":1,"nodes":[{"nodeId":"x","port":1}]}']) {
    await writeFile(join(root, "cluster.json"), text);
    await expect(directory.readPlan()).rejects.toSatisfy((error) => AspenError.isCode(error, "corrupt"));
  }
});

test("the data directory of a node is recognised", async () => {
  await directory.writePlan([{ nodeId: 1, port: 7_600 }]);
  expect(await directory.isNodeDirectory()).toBe(false);
  await writeFile(join(root, "identity.json"), "{}");
  expect(await directory.isNodeDirectory()).toBe(true);
});

test("only the owner can read the ticket", async () => {
  await directory.writeTicket("text");
  expect(await directory.readTicket()).toBe("text");
  expect((await stat(directory.ticketPath)).mode & 0o777).toBe(reportedMode(0o600));
});
