/** `aspen` as a process against a real cluster. */
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const WAIT = { timeout: 60_000, interval: 100 };

let cluster: ProcessCluster;
let runs: CommandRun[] = [];

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
}, 180_000);

afterEach(() => {
  for (const run of runs) run.kill();
  runs = [];
});

afterAll(async () => {
  await cluster.close();
}, 60_000);

function aspen(words: readonly string[], input = ""): CommandRun {
  const run = new CommandRun(words, { ticket: cluster.ticket(), input });
  runs.push(run);
  return run;
}

const ended = (words: readonly string[], input?: string) => aspen(words, input).ended();

test("of several transactions that take the same key one succeeds, and the others see its owner", async () => {
  const names = ["a", "b", "c", "d"];
  const ends = await Promise.all(
    names.map((name) => ended(["kv", "txn"], `version("job") = "0"\n\nput job ${name}\n\nget job\n`)),
  );
  const winner = names[ends.findIndex(({ exitCode }) => exitCode === 0)];
  expect(ends.filter(({ exitCode }) => exitCode === 0)).toHaveLength(1);
  expect(ends.filter(({ exitCode }) => exitCode === 3)).toHaveLength(3);
  for (const { exitCode, output } of ends) {
    expect(output).toBe(exitCode === 0 ? "SUCCESS\n\nOK\n" : `FAILURE\n\njob\n${winner}\n`);
  }
}, 300_000);

test("a range that is too large for one command is refused whole, and deleted in parts", async () => {
  const lines = Array.from({ length: 10_500 }, (_, position) => `{"key":"log/${position}","value":"v"}\n`);
  expect((await ended(["kv", "import", "-"], lines.join(""))).exitCode).toBe(0);
  expect((await ended(["kv", "put", "logs", "stays"])).exitCode).toBe(0);
  const refused = await ended(["kv", "del", "--prefix", "log/"]);
  expect(refused).toMatchObject({ exitCode: 1, output: "" });
  expect(refused.errors).toContain("--in-parts deletes them part by part");
  expect((await ended(["kv", "scan", "log", "--count", "-o", "raw"])).output).toBe("10501\n");
  expect((await ended(["kv", "del", "--prefix", "log/", "--in-parts", "-o", "raw"])).output).toBe("10500\n");
  expect((await ended(["kv", "scan", "log", "--keys-only", "-o", "raw"])).output).toBe("logs\n");
}, 300_000);

test("a lease that the command line keeps alive outlives the leader, and ends after the command", async () => {
  const client = await cluster.connect({ deadlineMs: 60_000 });
  const id = (await ended(["lease", "grant", "12s", "-o", "raw"])).output.trim();
  expect((await ended(["kv", "put", "member/7", "here", "--lease", id])).exitCode).toBe(0);
  const keeper = aspen(["lease", "keep-alive", id]);
  const renewals = () => keeper.text.output.split("\n").length - 1;
  await vi.waitFor(() => expect(renewals()).toBeGreaterThan(0), WAIT);
  await (await cluster.leader(client)).kill();
  const before = renewals();
  // More renewals than fit into the lease's own time. Starting a command may take seconds.
  await vi.waitFor(() => expect(renewals()).toBeGreaterThan(before + 4), WAIT);
  expect(await ended(["kv", "get", "member/7", "-o", "raw"])).toMatchObject({ exitCode: 0, output: "here" });

  keeper.child.kill("SIGINT");
  expect(await keeper.exitCode).toBe(0);
  await vi.waitFor(async () => expect((await ended(["kv", "get", "member/7"])).exitCode).toBe(3), WAIT);
  expect(await ended(["lease", "keep-alive", id])).toMatchObject({ exitCode: 3, output: "" });
}, 300_000);
