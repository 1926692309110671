import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createProgramFolder, expectSuccess } from "./node-program.ts";

test("compact gives space back, refuses a directory in use or without a node, and the node starts again", async () => {
  const { root, start } = await createProgramFolder();
  const words = ["--data-dir", "data", "--listen", "/ip4/127.0.0.1/tcp/0"];
  const missing = await start("compact", "--data-dir", "data").ended;
  expect([missing.exitCode, missing.errors]).toEqual([
    1,
    expect.stringContaining("aspen-node: not_found: data is not"),
  ]);
  expect(await readdir(root)).toEqual([]);

  for (const isLast of [false, true]) {
    const node = start(...words);
    await node.listening(join(root, "data", "node.json"));
    const refused = isLast ? undefined : await start("compact", "--data-dir", "data").ended;
    if (refused !== undefined) expect(refused.errors).toMatch(/aspen-node: conflict: data is open already/);
    node.child.kill("SIGTERM");
    await expectSuccess(node);
    await rm(join(root, "data", "node.json"));
    if (isLast) continue;
    const done = await start("compact", "--data-dir", "data").ended;
    expect(done).toMatchObject({ exitCode: 0, output: expect.stringMatching(/^state: .* MB now\nlog: .* MB now\n$/) });
  }
});
