/** The remedy that `aspen doctor` prints for a damaged log, with real nodes. */
import { rename, truncate } from "node:fs/promises";
import { join } from "node:path";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { UpDirectory } from "./up-directory.ts";

/** The parent is killed first, since it would restart the nodes. */
async function killAll(directory: UpDirectory): Promise<void> {
  const pids = await directory.nodePids();
  await directory.stop("SIGKILL");
  for (const pid of pids) {
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // It has already noticed that its parent is gone.
    }
  }
}

async function damageAndRepair(directory: UpDirectory, nodeId: number): Promise<void> {
  await directory.start();
  expect(await directory.run("kv", "put", "greeting", "hello")).toMatchObject({ exitCode: 0 });
  await killAll(directory);
  const killed = await directory.run("doctor", "-o", "raw");
  expect(killed, killed.output).toMatchObject({ exitCode: 0 });

  const damagedPath = join(directory.path, ".aspen", String(nodeId));
  await truncate(join(damagedPath, "log/0000000000000000.segment"), 200);
  const damaged = await directory.run("doctor", "-o", "raw");
  const verdicts = [1, 2, 3].map((id) => `.aspen/${id}\t${id === nodeId ? "damaged" : "healthy"}\n`);
  expect(damaged).toMatchObject({ exitCode: 1, output: verdicts.join("") });

  // The steps of the remedy.
  await directory.start();
  expect(await directory.run("cluster", "remove", String(nodeId))).toMatchObject({ exitCode: 0 });
  await directory.stop();
  await rename(damagedPath, join(directory.path, "aside"));
  await directory.start();
  const nodeFile = [join(damagedPath, "node.json"), "--wait", "--deadline", "1m"];
  const added = await directory.run("cluster", "add-learner", "--node-file", ...nodeFile);
  expect(added, added.errors).toMatchObject({ exitCode: 0 });
  expect(await directory.run("cluster", "promote", String(nodeId))).toMatchObject({ exitCode: 0 });
  await directory.stop();
  const repaired = await directory.run("doctor", "-o", "json");
  expect(repaired, repaired.output).toMatchObject({ exitCode: 0 });
  const voters = expect.arrayContaining(["1", "2", "3"]);
  expect(JSON.parse(repaired.output)).toMatchObject({ nodes: [1, 2, 3].map(() => ({ state: { voters } })) });
}

test("a damaged node is found, and rejoins with the printed steps", async () => {
  await searchSeeds(async (seed) => {
    const directory = await UpDirectory.create();
    try {
      await damageAndRepair(directory, 1 + (seed % 3));
    } finally {
      await directory.remove();
    }
  });
});
