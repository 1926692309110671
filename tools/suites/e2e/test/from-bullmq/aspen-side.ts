import type { AspenClient, JobContext, JobInfo, Queue, Worker } from "@aspenjs/embedded";
import type { NamedJob, startInstances } from "../from-redis/setup.ts";
import type { Row } from "./rows.ts";
import { type JobView, type Options, Side } from "./side.ts";

export class AspenSide extends Side {
  readonly system = "aspen";
  protected readonly scope: Options = {};
  protected readonly address: unknown;
  readonly #aspen: AspenClient;
  #queue!: Queue<NamedJob>;

  constructor({ aspen, env }: Awaited<ReturnType<typeof startInstances>>) {
    super();
    this.#aspen = aspen;
    this.address = { peers: [env.PEERS], secret: env.ASPEN_SECRET };
  }

  get queue(): Queue<NamedJob> {
    return this.#queue;
  }

  async open(options: Options = {}): Promise<void> {
    const queue = (name: string, ofRow: Options) => this.#aspen.queue(name, { ...ofRow, ...options });
    this.#queue = await this.use<Queue<NamedJob>>("queue", { aspen: { queue } });
    Object.assign(this.scope, { aspen: this.#aspen, queue: this.#queue });
  }

  protected workerScope(start: (handler: never, options: Options) => unknown): Options {
    return { queue: { work: start } };
  }

  protected startWorker(handler: never, options: Options): Worker {
    // The scenarios fail attempts on purpose, and check what becomes of them.
    return this.#queue.work(handler, { onError: (error, failure) => failure ?? console.error(error), ...options });
  }

  protected occurrenceOf(_job: NamedJob, context: JobContext): number | undefined {
    return context.scheduledAtMs;
  }

  useOnJob(row: Row, id: string): Promise<unknown> {
    return this.use(row, { id });
  }

  async view(id: string): Promise<JobView | undefined> {
    const job = await this.use<JobInfo | undefined>("getJob", { id });
    if (job === undefined) return undefined;
    const { state, progress, error, dueAtMs } = job;
    return { state: state === "dead" ? "failed" : state, progress, error: error?.message, dueAtMs };
  }

  async pendingCount(): Promise<number> {
    const { waiting, delayed, active } = await this.#queue.counts();
    return waiting + delayed + active;
  }

  async nextMs(): Promise<number | undefined> {
    return (await this.#queue.schedules())[0]?.nextAtMs;
  }
}
