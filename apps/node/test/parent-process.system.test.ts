import { mkdtemp, open, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { expectSuccess, NodeProgram } from "./node-program.ts";

test("--exit-with-parent works with standard input from a file", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-node-"));
  await writeFile(join(root, "input"), "text");
  const input = await open(join(root, "input"));
  const words = ["--data-dir", "data", "--listen", "/ip4/127.0.0.1/tcp/0", "--exit-with-parent"];
  const program = new NodeProgram(words, root, {}, { input: input.fd });
  onTestFinished(async () => {
    program.child.kill("SIGKILL");
    await program.ended;
    await input.close();
    await rm(root, { recursive: true });
  });
  await program.listening(join(root, "data/node.json"));
  // NM1: it has started itself again under the same id to limit its memory.
  if (process.platform === "linux") {
    expect(await readFile(`/proc/${program.child.pid}/cmdline`, "utf8")).toContain("--max-semi-space-size=");
    expect(await readFile(`/proc/${program.child.pid}/environ`, "utf8")).toContain("MALLOC_ARENA_MAX=1\0");
  }
  program.child.kill("SIGTERM");
  await expectSuccess(program);
});
