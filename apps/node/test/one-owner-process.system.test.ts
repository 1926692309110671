import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { expectSuccess, NodeProgram } from "./node-program.ts";

test("of two processes that start with one new directory, one runs and the other exits with a conflict", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-node-"));
  const directory = join(root, "data");
  const nodeFile = join(directory, "node.json");
  const words = ["--data-dir", directory, "--listen", "/ip4/127.0.0.1/tcp/0"];
  const rivals = [new NodeProgram(words, root), new NodeProgram(words, root)] as const;
  onTestFinished(async () => {
    for (const { child } of rivals) child.kill("SIGKILL");
    await Promise.all(rivals.map(({ ended }) => ended));
    await rm(root, { recursive: true });
  });

  const loser = await Promise.race(rivals.map((rival) => rival.ended.then(() => rival)));
  expect(await loser.ended).toMatchObject({ exitCode: 1, output: "" });
  expect((await loser.ended).errors).toMatch(/aspen-node: conflict: .*data is open already/);
  const winner = rivals[0] === loser ? rivals[1] : rivals[0];
  await winner.listening(nodeFile);
  winner.child.kill("SIGTERM");
  await expectSuccess(winner);

  // The identity, the secret and the log were created by the same process.
  await rm(nodeFile);
  const next = new NodeProgram(words, root);
  await next.listening(nodeFile);
  next.child.kill("SIGTERM");
  await expectSuccess(next);
});
