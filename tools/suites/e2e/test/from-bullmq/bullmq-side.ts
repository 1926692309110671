import { FlowProducer, type Job, Queue, QueueEvents, Worker } from "bullmq";
import type { Redis } from "ioredis";
import type { startRedis } from "../from-redis/redis-server.ts";
import { closedLater } from "../from-redis/setup.ts";
import type { Row } from "./rows.ts";
import { type JobView, type Options, Side } from "./side.ts";

/** The score of a delayed job is its due time multiplied by this number, plus a counter. */
const SCORES_PER_MS = 4_096;

export class BullmqSide extends Side {
  readonly system = "bullmq";
  protected readonly scope: Options = {};
  protected readonly address: { host: string; port: number };
  readonly #redis: Redis;
  #queue!: Queue;

  constructor({ redis, connection }: Awaited<ReturnType<typeof startRedis>>) {
    super();
    this.#redis = redis;
    this.address = connection;
  }

  async open(options: Options = {}): Promise<void> {
    const connection = this.address;
    class ConnectedQueue extends Queue {
      constructor(name: string) {
        super(name, { connection, ...options });
      }
    }
    this.#queue = closedLater(await this.use<Queue>("queue", { Queue: ConnectedQueue }));
    const events = closedLater(new QueueEvents("mail", { connection }));
    const flowProducer = closedLater(new FlowProducer({ connection }));
    await Promise.all([this.#queue, events, flowProducer].map((each) => each.waitUntilReady()));
    Object.assign(this.scope, { queue: this.#queue, events, flowProducer });
  }

  protected workerScope(start: (handler: never, options: Options) => unknown): Options {
    return {
      Worker: function (_name: string, handler: never, options: Options) {
        return start(handler, options);
      },
    };
  }

  protected startWorker(handler: never, options: Options): Worker {
    return new Worker("mail", handler, { connection: this.address, ...options });
  }

  protected occurrenceOf(job: Job): number | undefined {
    return job.repeatJobKey ? Number(job.id?.split(":").at(-1)) : undefined;
  }

  async useOnJob(row: Row, id: string): Promise<unknown> {
    return this.use(row, { job: await this.#queue.getJob(id) });
  }

  async view(id: string): Promise<JobView | undefined> {
    const state = await this.#queue.getJobState(id);
    const job = await this.use<Job | undefined>("getJob", { id });
    const score = await this.#redis.zscore("bull:mail:delayed", id);
    const dueAtMs = score === null ? undefined : Math.floor(Number(score) / SCORES_PER_MS);
    return job && { state, progress: job.progress, error: job.failedReason, dueAtMs };
  }

  pendingCount(): Promise<number> {
    return this.#queue.getJobCountByTypes("waiting", "prioritized", "delayed", "active");
  }

  async nextMs(): Promise<number | undefined> {
    return (await this.#queue.getJobSchedulers())[0]?.next;
  }
}
