/**
 * A worker of either release, for `step-upgrade.system.test.ts`. Each call of a step's function appends a line
 * to a file, which outlives a kill.
 *
 *     stepping-worker.ts MODULE NAME FILE
 */
import { appendFileSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type * as Embedded from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";

export interface Wait {
  /** The step of a `backoff` succeeds at its second and last attempt. That of `lastBackoff` fails at both. */
  readonly kind: "sleep" | "backoff" | "lastBackoff";
  readonly name: string;
  readonly delayMs: number;
}

export interface SteppingJob {
  /** What the job does between its steps "before" and "after". */
  readonly waits: readonly Wait[];
  /** The step "before" ends once each of these workers has begun a step. */
  readonly company?: readonly string[];
}

export interface SteppingResult {
  readonly attempt: number;
  readonly outcomes: readonly string[];
  readonly endedMs: number;
}

const [module = "", workerName = "", file = ""] = process.argv.slice(2);
const { connect } = (await import(pathToFileURL(module).href)) as typeof Embedded;
const resources = new AsyncDisposableStack();
const errors: string[] = [];
const BUSY = new Error("busy");

const lines = (): string[] => readFileSync(file, "utf8").split("\n");

/** Returns how often any worker has called this step's function, including this call. */
function record(id: string, stepName: string): number {
  appendFileSync(file, `${id}/${stepName}/${workerName}\n`);
  return lines().filter((line) => line.startsWith(`${id}/${stepName}/`)).length;
}

function wait({ kind, name, delayMs }: Wait, { id, step, sleep }: Embedded.JobContext): Promise<string> {
  if (kind === "sleep") return sleep(name, delayMs).then(() => "slept");
  const run = () => (record(id, name) === 1 || kind === "lastBackoff" ? Promise.reject(BUSY) : "succeeded");
  return step(name, run, { attempts: 2, backoff: { delayMs, delayMsMax: delayMs } }).catch(() => "gave up");
}

async function handle({ waits, company = [] }: SteppingJob, context: Embedded.JobContext): Promise<SteppingResult> {
  const { id, step, attempt } = context;
  await step("before", async () => {
    record(id, "before");
    while (!company.every((name) => lines().some((line) => line.endsWith(`/${name}`)))) await pause(20);
  });
  const outcomes: string[] = [];
  for (const each of waits) outcomes.push(await wait(each, context));
  await step("after", () => record(id, "after"));
  return { attempt, outcomes, endedMs: Date.now() };
}

const functions = {
  async ready(): Promise<void> {},
  async work(ticket: string, name: string, concurrency: number): Promise<void> {
    const queue = resources.use(await connect(ticket)).queue<SteppingJob>(name);
    // A worker also reports each retry of a step.
    const onError = (error: Error) => void (error !== BUSY && error.cause !== BUSY && errors.push(String(error)));
    resources.use(queue.work(handle, { concurrency, onError }));
  },
  /** Returns what `onError` has got. */
  close: () => resources.disposeAsync().then(() => errors),
};

export type SteppingWorker = typeof functions;

offer(functions);
