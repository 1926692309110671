/** `aspen cluster replace` with real processes: a voter is killed for good, and another node takes its place. */
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

/** More entries than a learner may lag behind when it is promoted. */
const KEYS = 300;
const WAIT = { timeout: 90_000, interval: 200 };

let cluster: ProcessCluster | undefined;
let runs: CommandRun[] = [];

afterEach(async () => {
  for (const run of runs) run.kill();
  runs = [];
  await cluster?.close();
  cluster = undefined;
});

function aspen(formed: ProcessCluster, ...words: readonly string[]): CommandRun {
  const run = new CommandRun(words, { ticket: formed.ticket() });
  runs.push(run);
  return run;
}

test("a killed voter is replaced, interrupted half-way and continued; every key is there, and the new vote counts", async () => {
  const formed = await ProcessCluster.form(3);
  cluster = formed;
  const client = await formed.connect({ deadlineMs: 60_000 });
  await formed.node(2).kill();
  await vi.waitFor(async () => {
    const { output } = await aspen(formed, "cluster", "status").ended();
    expect(output).toMatch(/node 2 \(.+\) is not running/);
  }, WAIT);

  // The new node joins and is then stopped: it cannot catch up, and the command waits for it.
  const fourth = await formed.startNode(4);
  await client.cluster.addLearner(fourth.record);
  fourth.signal("SIGSTOP");
  for (let item = 0; item < KEYS; item += 1) {
    await client.store.write({ kind: "set", key: `k/${item}`, value: new Uint8Array(100) });
  }
  const words = ["cluster", "replace", "2", "--node-file", join(formed.directory, "4", "node.json"), "-o", "raw"];
  const first = aspen(formed, ...words);
  await vi.waitFor(() => expect(first.text.errors).toMatch(/node 4 is catching up, \d+ entries to go/), WAIT);
  first.child.kill("SIGINT");
  expect(await first.ended()).toMatchObject({ exitCode: 1, output: "" });
  expect((await client.cluster.currentState()).membership).toMatchObject({ voters: [1, 2, 3], learners: [4] });

  fourth.signal("SIGCONT");
  expect(await aspen(formed, ...words).ended()).toMatchObject({ exitCode: 0, output: "1\n3\n4\n" });
  expect((await client.cluster.currentState()).membership).toMatchObject({ voters: [1, 3, 4], learners: [] });
  expect(await formed.entriesAt(4)).toHaveLength(KEYS);

  // One more voter may fail now, and the others decide; with two gone, the command must not try anything.
  await (await formed.leader(client)).kill();
  await client.store.write({ kind: "set", key: "after", value: new Uint8Array(1) });
  await (await formed.leader(client)).kill();
  const gone = [1, 3, 4].find((nodeId) => !formed.node(nodeId).isRunning);
  const refused = await aspen(formed, "cluster", "replace", String(gone), "2").ended();
  expect(refused).toMatchObject({ exitCode: 4, output: "" });
  expect(refused.errors).toContain("1 of 3 voters answer, and 2 must agree to any change");
}, 400_000);
