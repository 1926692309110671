/** All features of a queue together, in a store that starts full, while its process is closed and killed. SEED repeats a run. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import { expect, onTestFinished, test, vi } from "vitest";
import { openForTest, scratchDirectory } from "./places.ts";

const SEEDS = process.env["SEED"]?.split(",").map(Number) ?? [1];
const KINDS = ["plain", "sleeps", "fails", "slow", "parallel", "conflicts"];
const OPTIONS = { quotaBytes: 2 ** 20, rateLimit: { limit: 100, perMs: 1_000, burst: 10 } };
const JOB_COUNT = 150;
const SIGNALS = amount<NodeJS.Signals[]>({
  small: ["SIGTERM", "SIGKILL"],
  large: ["SIGTERM", "SIGKILL", "SIGKILL", "SIGTERM", "SIGKILL"],
});

/** @returns the kind of each job that must end, by its id */
async function fill(directory: string, random: SeededRandom): Promise<Map<string, string>> {
  const aspen = await openForTest({ directory });
  const queue = aspen.queue("orders", { attempts: 20, backoff: { delayMs: 5, delayMsMax: 50 } });
  const kinds = new Map<string, string>();
  for (let count = 0; count < JOB_COUNT; count += 1) {
    const id = `order-${random.below(10) === 0 ? random.below(count + 1) : count}`;
    const kind = KINDS[random.below(KINDS.length)];
    const place = [{}, { group: `g${random.below(4)}` }, { delayMs: 300 }, { priority: random.below(3) }][
      random.below(4)
    ];
    await queue.add({ kind, ballast: "x".repeat(15_000) }, { id, replace: "waiting", ...place });
    kinds.set(id, kind);
    if (random.below(20) === 0 && (await queue.cancel(id))) kinds.delete(id);
  }
  await aspen.close();
  const full = await openForTest({ directory, config: { quotaBytes: OPTIONS.quotaBytes } });
  await vi.waitFor(
    () => expect(full.put("more", "data")).rejects.toMatchObject({ code: "resource_exhausted" }),
    30_000,
  );
  await full.close();
  return kinds;
}

/** Runs the service until it has printed so many lines, or has drained the queue. */
async function runService(directory: string, lineCount: number, signal: NodeJS.Signals): Promise<string[][]> {
  const program = join(import.meta.dirname, "programs/job-mix.ts");
  const args = ["--conditions=@aspenjs/source", "--no-warnings", program, directory, JSON.stringify(OPTIONS)];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const exited = once(child, "exit");
  const lines: string[][] = [];
  for await (const line of createInterface(child.stdout)) {
    if (lines.push(line.split(" ")) === lineCount) child.kill(signal);
  }
  expect(await exited).toEqual(lines.length >= lineCount && signal === "SIGKILL" ? [null, signal] : [0, null]);
  return lines;
}

test.for(SEEDS)(
  "seed %i: each job ends once, no stored step runs again, and the limit holds",
  { timeout: 180_000 },
  async (seed) => {
    const random = new SeededRandom(seed);
    const directory = await scratchDirectory();
    const kinds = await fill(directory, random);
    const runs: string[][][] = [];
    for (const signal of SIGNALS) {
      runs.push(await runService(directory, 10 + random.below(100), signal));
    }
    runs.push(await runService(directory, Infinity, "SIGTERM"));
    expect(runs.at(-1)?.at(-1)).toEqual(["drained"]);

    const stored = new Set<string>();
    for (const [event, ...step] of runs.flat()) {
      if (event === "stored") stored.add(step.join(" "));
      if (event === "run") expect(stored).not.toContain(step.join(" "));
    }
    const { limit, perMs, burst } = OPTIONS.rateLimit;
    for (const starts of runs.map((lines) => lines.filter(([event]) => event === "start"))) {
      // Only a lower bound, which a slow machine cannot break.
      for (const [count, [, , afterMs]] of starts.entries()) {
        expect(Number(afterMs)).toBeGreaterThan(((count - burst) * perMs) / limit);
      }
    }
    const aspen = await openForTest({ directory });
    const [ended, total] = await aspen.transact((tx) => Promise.all([tx.scan("ended/"), tx.get("total")]));
    expect(ended.map(({ key, value }) => `${key} ${value}`)).toEqual(
      [...kinds.keys()].toSorted().map((id) => `ended/${id} 1`),
    );
    expect(Number(total)).toBe([...kinds.values()].filter((kind) => kind === "conflicts").length);
    expect(await aspen.queue("orders").counts()).toMatchObject({ waiting: 0, delayed: 0, active: 0, dead: 0 });
  },
);
