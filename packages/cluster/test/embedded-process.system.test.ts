import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";

const PROGRAM = `
  import { openDefaultNode } from "@aspenjs/cluster/default";
  import { readOrCreateOwnSecret } from "@aspenjs/data-directory/internal/fs";
  import { createSystemRandom } from "@aspenjs/runtime/system";
  const dataDirectory = process.argv[1];
  const secret = await readOrCreateOwnSecret(dataDirectory, createSystemRandom());
  const node = await openDefaultNode({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });
  await node.start();
  await node.controller.init([node.record]);
  await node.store.write({ kind: "set", key: "film", value: new Uint8Array(9_000_000) }, { deadlineMs: 120_000 });
  await node.controller.triggerSnapshot({ deadlineMs: 120_000 });
  await node.stop();
  console.log("stopped");`;

test("a node runs its threads in an application that is given on the command line", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-embedded-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const words = ["--conditions=@aspenjs/source", "--input-type=module", "--eval", PROGRAM, directory];
  const { stdout } = await promisify(execFile)(process.execPath, words, { cwd: import.meta.dirname });
  expect(stdout).toBe("stopped\n");
});
