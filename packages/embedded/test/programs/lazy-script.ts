/**
 * A script that never closes its lazy client. Its arguments are a scenario, and the options of `openLazily` or `connectLazily`. A
 * scenario that holds something ends it from a timer that does not keep the process alive, so only the client can have done that.
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { connectLazily, openLazily, type OpenOptions } from "../../src/index.ts";

const [scenario = "", json = "{}"] = process.argv.slice(2);
const options = JSON.parse(json) as OpenOptions | { readonly ticket: string };
const aspen = "directory" in options ? openLazily(options) : connectLazily(options);
const mails = aspen.queue("mails");
const users = aspen.namespace("users").json();
const say = (line: unknown): void => void process.stdout.write(`${String(line)}\n`);
const later = (delayMs = 300): Promise<void> => sleep(delayMs, undefined, { ref: false });

/** Each begins something that keeps the process alive, and returns what ends it. */
const HOLDERS: Record<string, () => Promise<() => unknown>> = {
  watch: async () => {
    const watch = await aspen.store.watch({ filter: { kind: "prefix", prefix: "a" } });
    return () => watch.close();
  },
  log: async () => {
    const subscription = await aspen.log.subscribe();
    return () => subscription.close();
  },
  topic: async () => {
    const ending = new AbortController();
    await aspen.topic("news").subscribe({ signal: ending.signal });
    return () => ending.abort();
  },
  lock: async () => {
    const hold = await aspen.lock("one");
    return () => hold.release();
  },
  lease: async () => {
    const lease = await aspen.lease();
    return () => lease.revoke();
  },
  registration: async () => {
    const registration = await aspen.service("api").register("one", {});
    return () => registration.close();
  },
  worker: async () => {
    const worker = mails.work(() => {});
    return () => worker.close();
  },
};

const SCENARIOS: Record<string, () => Promise<unknown>> = {
  nothing: async () => {},
  count: async () => say(await aspen.counter("runs").add(1)),
  unawaited: async () => void users.put("ada", { age: 36 }),
  everything: async () => {
    await aspen.withLock("one", () => aspen.put("large", "x".repeat(3_000_000)));
    say((await aspen.get("large"))?.length);
    say((await aspen.sql.query({ sql: "SELECT 1" })).rows.length);
  },
  holders: async () => {
    const complain = (): void => say("the process ran out of work too early");
    process.once("beforeExit", complain);
    for (const [name, begin] of Object.entries(HOLDERS)) {
      const end = await begin();
      await later();
      await end();
      say(name);
    }
    process.off("beforeExit", complain);
  },
  afterTheEnd: async () => {
    await aspen.withLock("one", () => aspen.counter("late").add(1));
    await once(process, "beforeExit");
    say(await aspen.counter("late").add(1));
    for (const delayMs of [5, 2_000]) {
      await once(process, "beforeExit");
      await sleep(delayMs);
      say(await aspen.withLock("one", () => aspen.counter("late").add(1)));
    }
  },
  leftovers: async () => {
    const worker = mails.work(() => {});
    await mails.schedule("nightly", { cron: "30 2 * * *" }, {});
    await worker.close();
    await aspen.put("large", "x".repeat(20_000_000));
    const value = await aspen.store.getStream({ key: "large" });
    let byteLength = 0;
    for await (const piece of value ?? []) {
      // The client stops at the first event, and has stopped at the second.
      if (byteLength === 0) await once(process, "beforeExit").then(() => once(process, "beforeExit"));
      byteLength += piece.byteLength;
    }
    say(byteLength);
  },
  heartbeat: async () => {
    await aspen.ready();
    // It calls only when the node has begun to stop, so that the process runs out of work again and again.
    process.on("beforeExit", () => void later(1).then(() => aspen.put("alive", "yes")));
  },
  giveUp: () => aspen.get("a", { deadlineMs: 1_500 }).catch(say),
  serve: async () => {
    await aspen.ready();
    say("ready");
    await once(process.stdin.resume(), "end");
  },
};

await SCENARIOS[scenario]?.();
