/** Workers of the last release and of this one, each in a process of its own, on a node of the last release. */
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as current from "@aspenjs/embedded";
import { afterAll, beforeAll, describe, expect, test, vi, type TestContext } from "vitest";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";
import { InstanceProcess } from "../src/instance-process.ts";
import { CURRENT } from "./embedded-upgrade.ts";
import type { SteppingJob, SteppingResult, SteppingWorker, Wait } from "./programs/stepping-worker.ts";

type Release = "old" | "new";

const PROGRAM = new URL("programs/stepping-worker.ts", import.meta.url);
const POLLING = { timeout: 60_000, interval: 50 };
const TEST_MS_MAX = 240_000;
const OPTIONS = { attempts: 3, keep: { completed: { count: 100 } } };
/** A timed wait ends by itself, and the test wakes the others. A job stays in its worker during a wait of up to a minute. */
const DELAYS_MS = { long: 86_400_000, short: 59_000, timed: 10_000 };
const OUTCOMES = { sleep: "slept", backoff: "succeeded", lastBackoff: "gave up" };
const KINDS = ["sleep", "backoff", "lastBackoff"] as const;

const resources = new AsyncDisposableStack();
let modules: Record<Release, string>;
let root: string;
let ticket: string;
let aspen: current.AspenClient;

async function startNode(): Promise<void> {
  modules = { old: (await installRelease(LAST_RELEASE)).embedded, new: CURRENT.module };
  const earlier = createRequire(import.meta.url)(modules.old) as typeof current;
  root = await mkdtemp(join(tmpdir(), "aspen-step-upgrade-"));
  resources.defer(() => rm(root, { recursive: true }));
  const node = resources.use(await earlier.open({ directory: join(root, "node"), listen: "127.0.0.1:0" }));
  ticket = await node.issueTicket({ access: "write" });
  aspen = resources.use(await current.connect(ticket));
}

/** Starts a process of each release for the queue. `calls` returns their calls of steps, as `JOB/STEP/RELEASE`. */
async function startProcesses(name: string, { onTestFinished }: TestContext) {
  const file = join(root, name);
  await writeFile(file, "");
  const start = (release: Release) => {
    const child = new InstanceProcess<SteppingWorker>(PROGRAM, [modules[release], release, file]);
    onTestFinished(() => child.stop());
    return child;
  };
  const processes = { old: start("old"), new: start("new") };
  await Promise.all([processes.old.call("ready"), processes.new.call("ready")]);
  const calls = async () => (await readFile(file, "utf8")).split("\n").slice(0, -1).toSorted();
  const queue = aspen.queue<SteppingJob>(name, OPTIONS);
  return { processes, calls, queue, resultOf: async (id: string) => (await queue.result(id)) as SteppingResult };
}

async function storedWaitCount(name: string): Promise<number> {
  const { entries } = await aspen.store.scan({ range: { kind: "prefix", prefix: `coordination/queue/${name}/` } });
  return entries.filter(({ key }) => key.includes("/waits/")).length;
}

async function expectHandOver(from: Release, to: Release, end: string, context: TestContext): Promise<void> {
  const name = `${from}-${end}`;
  const { processes, calls, queue, resultOf } = await startProcesses(name, context);
  const jobs = Object.entries(DELAYS_MS).flatMap(([length, delayMs]) =>
    KINDS.map((kind) => ({
      id: `${length} ${kind}`,
      isTimed: length === "timed",
      wait: { kind, name: "wait", delayMs },
    })),
  );
  await processes[from].call("work", ticket, name, jobs.length + 1);
  const addedMs = Date.now();
  await Promise.all(jobs.map(({ id, wait }) => queue.add({ waits: [wait] }, { id })));
  await vi.waitUntil(async () => (await storedWaitCount(name)) === jobs.length, POLLING);
  // A worker's writes are in order. So once it has finished another job, it has stored all that it stores for the waits.
  await queue.add({ waits: [] }, { id: "other" });
  await queue.result("other");
  if (end === "killed") await processes[from].stop();
  else expect(await processes[from].call("close")).toEqual([]);

  const callsBy = (release: Release, stepName: string, { id, wait }: (typeof jobs)[number]) =>
    [stepName, ...(wait.kind === "sleep" ? [] : [wait.name])].map((each) => `${id}/${each}/${release}`);
  const expected = [
    `other/before/${from}`,
    `other/after/${from}`,
    ...jobs.flatMap((job) => callsBy(from, "before", job)),
  ];
  expect(await calls()).toEqual(expected.toSorted());

  await processes[to].call("work", ticket, name, jobs.length);
  for (const isTimed of [true, false]) {
    for (const job of jobs.filter((each) => each.isTimed === isTimed)) {
      const sleep = job.wait.kind === "sleep" && job.wait.name;
      if (!isTimed) expect(await queue.wake(job.id, { sleep }), job.id).toBe(true);
      const result = await resultOf(job.id);
      expect(result, job.id).toMatchObject({ attempt: 1, outcomes: [OUTCOMES[job.wait.kind]] });
      expect(result.endedMs >= addedMs + job.wait.delayMs, job.id).toBe(isTimed);
      expected.push(...callsBy(to, "after", job));
    }
    expect(await calls()).toEqual(expected.toSorted());
  }
  expect(await queue.counts()).toEqual({ waiting: 0, delayed: 0, active: 0, dead: 0 });
  expect(await processes[to].call("close")).toEqual([]);
}

async function expectSharedQueue(context: TestContext): Promise<void> {
  const { processes, calls, queue, resultOf } = await startProcesses("shared", context);
  const ids = Array.from({ length: 30 }, (_, job) => `job ${job}`);
  // The long waits put a job back into the line, where either worker can take it.
  const waits: Wait[] = [
    { kind: "sleep", name: "nap", delayMs: 50 },
    { kind: "backoff", name: "charge", delayMs: 50 },
    { kind: "sleep", name: "night", delayMs: DELAYS_MS.long },
    { kind: "lastBackoff", name: "ship", delayMs: 50 },
    { kind: "backoff", name: "refund", delayMs: DELAYS_MS.long },
  ];
  await Promise.all(ids.map((id) => queue.add({ waits, company: ["old", "new"] }, { id })));
  await Promise.all([processes.old.call("work", ticket, "shared", 3), processes.new.call("work", ticket, "shared", 3)]);
  const isInRefund = async (id: string) =>
    (await calls()).some((call) => call.startsWith(`${id}/refund/`)) && (await queue.get(id))?.state === "delayed";
  for (const id of ids) await vi.waitUntil(() => queue.wake(id, { sleep: "night" }), POLLING);
  for (const id of ids) await vi.waitUntil(async () => (await isInRefund(id)) && queue.wake(id), POLLING);

  const outcomes = waits.map(({ kind }) => OUTCOMES[kind]);
  for (const id of ids) expect(await resultOf(id), id).toMatchObject({ attempt: 1, outcomes });
  const stepNames = ["before", "charge", "charge", "ship", "ship", "refund", "refund", "after"];
  const made = (await calls()).map((call) => call.split("/"));
  expect(made.map(([id, stepName]) => `${id}/${stepName}`).toSorted()).toEqual(
    ids.flatMap((id) => stepNames.map((stepName) => `${id}/${stepName}`)).toSorted(),
  );
  expect(new Set(made.map((call) => call[2]))).toEqual(new Set(["old", "new"]));
  expect([await processes.old.call("close"), await processes.new.call("close")]).toEqual([[], []]);
}

describe.skipIf(!(await hasRelease(LAST_RELEASE)))("steps beside the last release", { timeout: TEST_MS_MAX }, () => {
  beforeAll(startNode, 900_000);
  afterAll(() => resources.disposeAsync());

  test.concurrent.for([
    ["old", "closed", "new"],
    ["old", "killed", "new"],
    ["new", "closed", "old"],
    ["new", "killed", "old"],
  ] as const)(
    "the %s worker is %s during sleeps and backoffs, and the %s one repeats no step and loses no attempt",
    ([from, end, to], context) => expectHandOver(from, to, end, context),
  );

  test("workers of both releases share jobs with steps, sleeps and retried steps", (context) =>
    expectSharedQueue(context));
});
