/** Bugs that were reported for the locks, elections and barriers of other systems. Each title names its report. */
import { AspenError } from "@aspenjs/runtime";
import { track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import type { Coordination, Hold } from "../../src/index.ts";

const NOTHING = (): void => undefined;

function untilLost({ signal }: Hold): Promise<unknown> {
  return new Promise((resolve) => signal.addEventListener("abort", resolve));
}

test.each([0, 1])("etcd-io/etcd#11456: a waiter whose lease has ended fails (%i others ahead)", async (others) => {
  const world = new World();
  const holder = world.client();
  const hold = await holder.co.lock("a");
  const client = world.client();
  const ahead = Array.from({ length: others }, () => track(client.co.lock("a")));
  const waiter = track(client.co.lock("a"));
  await world.advance();
  const { waiters } = await holder.co.inspectLock("a");
  // The waiter learns of both changes at once, and by its own clock its lease is still alive.
  client.pause();
  await world.store.write({ kind: "leaseRevoke", leaseId: waiters[0]?.leaseId ?? 0 });
  await hold.release();
  client.resume();
  await world.advance();
  for (const { error } of [...ahead, waiter]) expect(error).toMatchObject({ code: "not_found" });
  await world.expectClean();
});

test("etcd-io/etcd#11456: a waiter that is paused past its lease after the release fails", async () => {
  const world = new World();
  const hold = await world.client().co.lock("a");
  const client = world.client();
  const waiter = track(client.co.lock("a"));
  await world.advance();
  client.pause();
  await hold.release();
  await world.advance();
  client.wallOffsetMs = 60_000;
  client.resume();
  await world.advance();
  expect(waiter.error).toMatchObject({ details: { isLost: true } });
  await world.expectClean();
});

test("etcd-io/etcd#10756: 1,000 tasks of one client exclude each other", async () => {
  const world = new World();
  const { co, store } = world.client();
  let total = 0;
  const increment = async (): Promise<void> => {
    const before = total;
    await store.get({ key: "any" });
    total = before + 1;
  };
  await Promise.all(Array.from({ length: 1_000 }, () => co.withLock("a", increment)));
  expect(total).toBe(1_000);
  await world.expectClean();
});

test("etcd-io/website#710: neither a key nor a lock under a/1 takes the lock a", async () => {
  const world = new World();
  const { co } = world.client();
  await world.store.write({ kind: "set", key: "a/1", value: new Uint8Array(0) });
  const holds = [await co.lock("a/1"), await co.tryLock("a%2F1"), await co.tryLock("a")];
  expect(holds).not.toContain(undefined);
  for (const hold of holds) await hold?.release();
  await world.expectClean();
});

test("Netflix/curator#115: the third candidate does not lead when the second leaves", async () => {
  const world = new World();
  const leaders: number[] = [];
  const stops = [0, 1, 2].map((index) => {
    const stop = new AbortController();
    const work = (hold: Hold): Promise<unknown> => (leaders.push(index), untilLost(hold));
    void world.client().co.election("e").lead(index, work, { signal: stop.signal });
    return stop;
  });
  await world.advance();
  stops[1]?.abort();
  await world.advance(60_000);
  expect(leaders).toEqual([0]);
  stops[0]?.abort();
  await world.advance();
  expect(leaders).toEqual([0, 2]);
  stops[2]?.abort();
  await world.expectClean();
});

test("apache/curator#723: a release that fails in an outage is repeated", async () => {
  const world = new World();
  const client = world.client();
  const [hold, other] = [await client.co.lock("a"), await client.co.lock("b")];
  client.intercept = () => Promise.reject(new AspenError("unavailable", "no leader"));
  await hold.release();
  await world.advance(3_000);
  expect(await world.keys()).toHaveLength(2);
  client.intercept = undefined;
  await world.advance(1_000);
  expect([await world.keys(), other.isHeld]).toEqual([[other.guard.key], true]);
  await other.release();
  await world.expectClean();
});

type Attempt = (co: Coordination, signal: AbortSignal) => Promise<unknown>;
const ATTEMPTS: Record<string, Attempt> = {
  semaphore: async (co, signal) => (await co.semaphore("a", { limit: 1 }).acquire({ signal })).release(),
  lock: (co, signal) => co.withLock("a", { signal }, NOTHING),
  election: (co, signal) => co.election("a").lead(1, NOTHING, { signal }),
  barrier: (co, signal) => co.barrier("a", { parties: 1 }).arrive({ signal }),
  service: async (co, signal) => (await co.service("a").register("1", 1, { signal })).close(),
  async partitions(co, signal) {
    const started = Promise.withResolvers<void>();
    signal.addEventListener("abort", () => started.resolve());
    await using _ = await co.partitions("a", { count: 1 }).run(() => started.resolve(), { signal });
    await started.promise;
  },
};

test.each(Object.entries(ATTEMPTS))(
  "apache/curator#982: an abort at any step of a %s leaves nothing",
  async (_, attempt) => {
    for (let abortAt = 0, isAborted = true; isAborted; abortAt += 1) {
      const world = new World();
      const { co } = world.client();
      const holds = [
        await co.semaphore("a", { limit: 1 }).acquire(),
        await co.lock("a"),
        await co.election("a").campaign(0),
      ];
      const client = world.client();
      const stop = new AbortController();
      let steps = 0;
      const step = (): Promise<void> => {
        if (steps++ === abortAt) stop.abort();
        return new Promise((resolve) => world.clock.setTimer(1, resolve));
      };
      client.intercept = async (_call, apply) => {
        await step();
        const result = await apply();
        await step();
        return result;
      };
      const call = track(attempt(client.co, stop.signal));
      await world.advance(50);
      for (const hold of holds) await hold.release();
      await world.advance(100);
      isAborted = stop.signal.aborted;
      expect(isAborted ? ["resolved", "rejected"] : ["resolved"]).toContain(call.state);
      client.intercept = undefined;
      await world.expectClean();
    }
  },
);

test("swarthy/redis-semaphore#175: a paused holder reports its loss, though the lock is free again", async () => {
  const world = new World();
  const client = world.client();
  const hold = await client.co.lock("a");
  client.pause();
  await world.settle(world.client().co.withLock("a", NOTHING));
  expect([hold.isHeld, hold.signal.aborted]).toEqual([false, true]);
  const guarded = await world.store.write({ kind: "transaction", compares: [hold.guard], success: [], failure: [] });
  expect(guarded.succeeded).toBe(false);
  client.resume();
  await hold.release();
  await world.expectClean();
});

test("mike-marcacci/node-redlock#288: a busy lock and a lost quorum give different results", async () => {
  const world = new World();
  const hold = await world.client().co.lock("a");
  const client = world.client();
  expect(await client.co.tryLock("a")).toBeUndefined();
  client.cutOff();
  await expect(world.settle(client.co.tryLock("a"))).rejects.toMatchObject({ code: "timeout" });
  client.reconnect();
  await hold.release();
  await world.expectClean();
});

test("kubernetes/kubernetes#44887: a leader whose renewals hang stops on time, and has time to stop", async () => {
  const world = new World();
  const client = world.client();
  const events: [string, number][] = [];
  const note = (event: string): number => events.push([event, Math.round(world.clock.nowMs() / 100) * 100]);
  const work = async (hold: Hold): Promise<void> => {
    await untilLost(hold);
    note("told");
    await new Promise<void>((resolve) => world.clock.setTimer(2_000, resolve));
    note("stopped");
    throw new Error("enough");
  };
  client.intercept = ({ method }, apply) => (method === "keepLeaseAlive" ? new Promise(NOTHING) : apply());
  track(client.co.election("e").lead("a", work));
  await world.settle(
    world
      .client()
      .co.election("e")
      .lead("b", () => note("next")),
  );
  expect(events).toEqual([
    ["told", 6_700],
    ["stopped", 8_700],
    ["next", 8_700],
  ]);
  await world.expectClean();
});

test.each([10, 30, 300])("microsoft/etcd3#158: exactly one leader runs after an outage of %i s", async (seconds) => {
  const world = new World();
  const stop = new AbortController();
  const counts: number[] = [];
  let running = 0;
  const work = async (hold: Hold): Promise<void> => {
    counts.push((running += 1));
    await untilLost(hold);
    running -= 1;
  };
  const clients = [world.client(), world.client(), world.client()];
  for (const { co } of clients) void co.election("e").lead(0, work, { signal: stop.signal });
  await world.advance();
  for (const client of clients) client.cutOff();
  await world.advance(seconds * 1_000);
  expect(running).toBe(0);
  for (const client of clients) client.reconnect();
  await world.advance(15_000);
  expect([running, counts, (await world.keys()).length]).toEqual([1, [1, 1], 3]);
  stop.abort();
  await world.expectClean();
});

test("etcd-io/etcd#7815: observe reports a leader whose key is older than the history", async () => {
  const world = new World();
  const hold = await world.client().co.election("e").campaign("old");
  await world.store.write({ kind: "set", key: "other", value: new Uint8Array(0) });
  await world.compact();
  const leaders = world.client().co.election("e").observe();
  expect((await leaders.next()).value).toMatchObject({ value: "old" });
  const next = leaders.next();
  await world.advance();
  await hold.release();
  expect(await next).toEqual({ done: false, value: undefined });
  await leaders.return?.();
  await world.expectClean();
});

test("etcd-io/etcd#16223: waiters pass a barrier although other writes and the last party precede their watch", async () => {
  const world = new World();
  const client = world.client();
  const watching = Promise.withResolvers<void>();
  client.intercept = ({ method }, apply) => (method === "watch" ? watching.promise.then(apply) : apply());
  const waiting = client.co.barrier("b", { parties: 2 }).arrive();
  await world.advance();
  await world.store.write({ kind: "set", key: "other", value: new Uint8Array(0) });
  const round = await world.client().co.barrier("b", { parties: 2 }).arrive();
  watching.resolve();
  expect(await world.settle(waiting, 0)).toBe(round);
  await world.expectClean();
});

test.each([2 ** 31, 36 ** 6])("python-zk/kazoo#730: the order holds when times in keys pass %i", async (edge) => {
  const world = new World();
  await world.advance(edge - 3);
  const { co } = world.client();
  const first = await co.election("e").campaign(0);
  const order: number[] = [];
  const calls: Promise<void>[] = [];
  for (const index of [1, 2, 3, 4, 5]) {
    calls.push(
      world
        .client()
        .co.election("e")
        .lead(index, () => order.push(index)),
    );
    await world.advance(1);
  }
  await first.release();
  await Promise.all(calls);
  expect(order).toEqual([1, 2, 3, 4, 5]);
  await world.expectClean();
});
