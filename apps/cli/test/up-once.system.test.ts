import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODE_ROLES } from "@aspenjs/ports/internal";
import { expect, onTestFinished, test } from "vitest";
import { AspenProcess, processesIn } from "./aspen-process.ts";

/** A limit for a hanging process. */
const TEST_MS = 300_000;

test(
  "aspen up --once: every node has all data after the leader was killed, and nothing remains",
  async () => {
    const workingDirectory = await mkdtemp(join(tmpdir(), "aspen-e2e-"));
    onTestFinished(() => rm(workingDirectory, { recursive: true }));
    // All files of the self-test are in the directory for temporary files.
    const variables = { TMPDIR: workingDirectory };
    const program = new AspenProcess(["up", "--once", "-o", "json"], {
      workingDirectory,
      timeoutMs: TEST_MS - 10_000,
      variables,
    });
    const end = await program.ended;
    expect(end, end.errors).toMatchObject({ exitCode: 0 });
    const result = JSON.parse(end.output) as {
      readonly keysWritten: number;
      readonly killedNode: string;
      readonly failoverGapMs: number;
      readonly nodes: readonly { readonly nodeId: string; readonly wasKilled: boolean; readonly role: string }[];
    };
    expect(result.keysWritten).toBeGreaterThan(2_000);
    expect(result.failoverGapMs).toBeGreaterThan(0);
    expect(result.nodes).toMatchObject(
      ["1", "2", "3"].map((nodeId) => ({ nodeId, keys: result.keysWritten, equal: true, differences: 0 })),
    );
    expect(result.nodes.filter(({ wasKilled }) => wasKilled).map(({ nodeId }) => nodeId)).toEqual([result.killedNode]);
    // The nodes are read one after the other. If leadership moves in between, two of them or none may be the leader.
    for (const { role } of result.nodes) expect(NODE_ROLES).toContain(role);
    expect(end.errors).toContain("killed with SIGKILL");
    expect(await readdir(workingDirectory)).toEqual([]);
    expect(processesIn(workingDirectory)).toEqual([]);
  },
  TEST_MS,
);
