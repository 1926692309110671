import { callbackify } from "node:util";
import session, { type SessionData } from "express-session";
import type { Redis } from "ioredis";
import { connectRedis } from "../harness/redis-clients.ts";
import type { Backend } from "./backend.ts";

export function openRedis(port: number): Backend {
  const clients = connectRedis(port);
  const { redis } = clients;
  const queue = clients.queue("jobs");
  return {
    put: (key, value) => redis.set(key, value),
    get: (key) => redis.get(key),
    staleGet: (key) => redis.get(key),
    publish: () => redis.publish("topic", "message"),
    async subscribe(onMessage) {
      const subscriber = redis.duplicate().on("message", onMessage);
      await subscriber.subscribe("topic");
      return () => subscriber.quit();
    },
    addJob: () => queue.add("job", "job"),
    work: (onJob) => clients.work("jobs", 1, onJob),
    lock: () => clients.lock("lock"),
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
