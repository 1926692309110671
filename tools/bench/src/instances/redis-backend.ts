import { callbackify } from "node:util";
import { Queue, Worker } from "bullmq";
import session, { type SessionData } from "express-session";
import { Redis } from "ioredis";
import Redlock from "redlock";
import { lockerOf } from "../coordination/redis.ts";
import { HOST } from "../harness/servers.ts";
import type { Backend } from "./backend.ts";

export function openRedis(port: number): Backend {
  const connection = { host: HOST, port };
  const redis = new Redis(connection);
  const queue = new Queue("jobs", { connection, defaultJobOptions: { removeOnComplete: true } });
  const locker = lockerOf(new Redlock([redis], { retryCount: 0 }));
  return {
    put: (key, value) => redis.set(key, value),
    get: (key) => redis.get(key),
    staleGet: (key) => redis.get(key),
    publish: () => redis.publish("topic", "message"),
    async subscribe(onMessage) {
      const subscriber = new Redis(connection).on("message", onMessage);
      await subscriber.subscribe("topic");
      return () => subscriber.quit();
    },
    addJob: () => queue.add("job", "job"),
    async work(onJob) {
      const worker = new Worker("jobs", async () => onJob(), { connection });
      await worker.waitUntilReady();
      return () => worker.close();
    },
    lock: () => locker("lock"),
    sessionStore: async (disableTouch) => new RedisStore(redis, disableTouch),
    async lead() {
      if (!(await redis.info("replication")).includes("state=online")) throw new Error("the replica is not online");
    },
  };
}

type Done = (error?: unknown, data?: SessionData | null) => void;

/** Sends one command for each call, as `connect-redis` does with another client library. */
class RedisStore extends session.Store {
  readonly #redis: Redis;
  readonly #disableTouch: boolean;

  constructor(redis: Redis, disableTouch: boolean) {
    super();
    this.#redis = redis;
    this.#disableTouch = disableTouch;
  }

  get(id: string, done: Done): void {
    callbackify(async () => JSON.parse((await this.#redis.get(id)) ?? "null") as SessionData | null)(done);
  }

  set(id: string, data: SessionData, done: Done): void {
    callbackify(async () => void (await this.#redis.set(id, JSON.stringify(data), "PX", Number(data.cookie.maxAge))))(
      done,
    );
  }

  override touch(id: string, data: SessionData, done: Done): void {
    if (this.#disableTouch) done();
    else callbackify(async () => void (await this.#redis.pexpire(id, Number(data.cookie.maxAge))))(done);
  }

  destroy(id: string, done: Done): void {
    callbackify(async () => void (await this.#redis.del(id)))(done);
  }
}
