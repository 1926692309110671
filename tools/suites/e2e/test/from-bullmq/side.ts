/** One queue of BullMQ or of Aspen, which a scenario uses through the rows of the guide. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { compileFunction } from "node:vm";
import { DelayedError, UnrecoverableError } from "bullmq";
import { onTestFinished, vi } from "vitest";
import { closedLater, type NamedJob } from "../from-redis/setup.ts";
import { type Row, ROWS } from "./rows.ts";

export type Options = Record<string, unknown>;
export type Handler = (job: NamedJob, use: Side["use"]) => unknown;

/** What a scenario reads of a job. The states are BullMQ's. */
export interface JobView {
  readonly state: string;
  readonly progress: unknown;
  readonly error: string | undefined;
  readonly dueAtMs: number | undefined;
}

export interface Start {
  readonly name: string;
  readonly atMs: number;
  /** For the job of a scheduler: the time of its occurrence. */
  readonly occurrenceMs: number | undefined;
}

export function until(condition: () => unknown): Promise<unknown> {
  return vi.waitUntil(condition, { timeout: 120_000, interval: 20 });
}

export abstract class Side {
  abstract readonly system: "bullmq" | "aspen";
  readonly usedRows = new Set<Row>();
  readonly starts: Start[] = [];

  /** The variables that every row can use. */
  protected abstract readonly scope: Options;
  /** Creates the queue as the first row does, with these further options. */
  abstract open(options?: Options): Promise<void>;
  /** Returns the variables with which the row for a worker passes its handler and options to `start`. */
  protected abstract workerScope(start: (handler: never, options: Options) => unknown): Options;
  protected abstract startWorker(handler: never, options: Options): { close(): Promise<void> };
  protected abstract occurrenceOf(job: unknown, context: unknown): number | undefined;
  /** What another process needs to reach the queue. */
  protected abstract readonly address: unknown;
  /** Runs a row about one job, for which BullMQ's code needs the object `job`. */
  abstract useOnJob(row: Row, id: string): Promise<unknown>;
  abstract view(id: string): Promise<JobView | undefined>;
  /** The number of jobs that wait, are delayed or run. */
  abstract pendingCount(): Promise<number>;
  /** The next occurrence of the only scheduler. */
  abstract nextMs(): Promise<number | undefined>;

  /** The names of the jobs that have started, in that order. */
  get runs(): string[] {
    return this.starts.map(({ name }) => name);
  }

  /** Runs this side's code of a row, with these variables. It returns the value if the code is an expression. */
  readonly use = async <Value = Options>(row: Row, variables: Options = {}): Promise<Value> => {
    this.usedRows.add(row);
    const code = ROWS[row][this.system === "bullmq" ? 0 : 1];
    const scope = { DelayedError, UnrecoverableError, ...this.scope, ...variables };
    const body = /^(await|throw) /.test(code) ? `{ ${code} }` : `(${code})`;
    return compileFunction(`return (async () => ${body})()`, Object.keys(scope))(...Object.values(scope));
  };

  /** Adds a job. Each of the options comes from a row. */
  async add(name: string, ...options: (Options | Promise<Options>)[]): Promise<string> {
    const merged = Object.assign({}, ...(await Promise.all(options.map(async (each) => each))));
    return (await this.use<{ id: string }>("add", { name, data: { to: name }, options: merged })).id;
  }

  /** Starts a worker as the second row does, with these further options. The handler can run rows on its job. */
  async work(handler: Handler = () => {}, { concurrency = 1, ...further }: Options = {}) {
    const run = async (job: NamedJob, context: unknown) => {
      this.starts.push({ name: job.name, atMs: Date.now(), occurrenceMs: this.occurrenceOf(job, context) });
      return handler(job, (row, variables) => this.use(row, { job, context, ...variables }));
    };
    const scope = this.workerScope((given, options) => this.startWorker(given, { ...options, ...further }));
    return closedLater(await this.use<{ close(): Promise<void> }>("worker", { ...scope, run, concurrency }));
  }

  /** Starts a worker whose handlers do not return until `release` is called. */
  async workHeld(options?: Options): Promise<{ release(): void }> {
    const { promise, resolve } = Promise.withResolvers<void>();
    await this.work(() => promise, options);
    onTestFinished(() => resolve());
    return { release: resolve };
  }

  /**
   * Starts such a worker in another process, which kills itself when it gets a job.
   * @returns the time of that job's start, or `undefined` if the job ended as failed instead
   */
  async workUntilCrash(further: Options = {}): Promise<number | undefined> {
    const options = await this.use("worker", { ...this.workerScope((_, given) => given), concurrency: 1 });
    const plan = JSON.stringify([this.system, this.address, { ...options, ...further }]);
    const program = join(import.meta.dirname, "../programs/crashing-worker.ts");
    const child = spawn(process.execPath, ["--conditions=@aspenjs/source", program, plan], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    const [output] = await Promise.all([text(child.stdout), once(child, "close")]);
    return JSON.parse(output).startedAtMs;
  }

  async untilIdle(): Promise<string[]> {
    await until(async () => (await this.pendingCount()) === 0);
    return this.runs;
  }

  async untilRuns(count: number): Promise<void> {
    await until(() => this.starts.length >= count);
  }

  async untilState(id: string, state: string | undefined): Promise<void> {
    await until(async () => (await this.view(id))?.state === state);
  }
}
