/** An application's wrapper of a store has only the methods of `KeyValueStore`, so its scans return only references to large values. */
import { listJobs } from "@aspenjs/queue/internal";
import { World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import { coordinate } from "../src/index.ts";

const LARGE = "x".repeat(1_000);

function named(value) {
  if (Array.isArray(value)) return value.map(named);
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  if (value.value?.byteLength >= LARGE.length) {
    return { ...value, value: new Uint8Array(), blob: { hash: "", byteLength: value.value.byteLength } };
  }
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, named(member)]));
}

function setUp() {
  const world = new World();
  const { store: inner, clock } = world.client();
  const store = {
    ...inner,
    scan: (...given) => inner.scan(...given).then(named),
    write: (...given) => inner.write(...given).then(named),
  };
  return { world, store, co: coordinate(store, { clock }) };
}

test("a transaction scans large values", async () => {
  const { co } = setUp();
  await co.transact((tx) => tx.put("a/1", LARGE));
  expect(await co.transact((tx) => tx.scan("a/"))).toEqual([{ key: "a/1", value: LARGE }]);
});

test("a large job of a schedule is added, listed and run, and becomes a dead letter", async () => {
  const { world, store, co } = setUp();
  const queue = co.queue("q", { attempts: 1 });
  await queue.schedule("s", { cron: "* * * * *" }, LARGE);
  await world.advance((await queue.schedules())[0].nextAtMs - world.clock.wallMs());
  expect((await listJobs(store, "q").next()).value.job.byteLength).toBe(LARGE.length + 2);
  queue.work((job) => Promise.reject(new Error(`got ${job.length}`)), { onError: () => undefined });
  await world.settle(queue.untilEmpty());
  expect(await queue.dead.list()).toMatchObject([{ job: LARGE, error: `got ${LARGE.length}` }]);
});
