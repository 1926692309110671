import { track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";

test.each([1, 2, 50])("a barrier of %i lets parties pass in rounds, in the order of arrival", async (parties) => {
  const world = new World();
  const barrier = world.client().co.barrier("b", { parties });
  const rounds = await Promise.all(Array.from({ length: 3 * parties }, () => barrier.arrive()));
  const distinct = [...new Set(rounds)].sort((left, right) => left - right);
  expect(distinct).toHaveLength(3);
  expect(rounds).toEqual(distinct.flatMap((round) => Array.from({ length: parties }, () => round)));
  await world.expectClean();
});

test("a party that aborts or loses its lease does not count, and another number of parties is a conflict", async () => {
  const world = new World();
  const arrive = (signal?: AbortSignal) =>
    track(
      world
        .client()
        .co.barrier("b", { parties: 2 })
        .arrive(signal && { signal }),
    );
  const stop = new AbortController();
  const aborted = arrive(stop.signal);
  await world.advance();
  await expect(world.client().co.barrier("b", { parties: 3 }).arrive()).rejects.toMatchObject({ code: "conflict" });
  stop.abort();
  await world.advance();
  const lost = arrive();
  await world.advance();
  await world.revokeLeases();
  const waiting = arrive();
  await world.advance();
  expect([aborted.state, lost.state, waiting.state]).toEqual(["rejected", "rejected", "pending"]);
  const last = arrive();
  await world.advance();
  expect([last.state, last.value]).toEqual(["resolved", waiting.value]);
  await world.expectClean();
});

test("a party whose watch misses two rounds still returns the number of its own round", async () => {
  const world = new World();
  const slow = world.client();
  const barrier = world.client().co.barrier("b", { parties: 2 });
  const waiting = slow.co.barrier("b", { parties: 2 }).arrive();
  await world.advance();
  slow.cutOff();
  const round = await barrier.arrive();
  await Promise.all([barrier.arrive(), barrier.arrive()]);
  await world.compact();
  slow.lag();
  slow.reconnect();
  expect(await waiting).toBe(round);
  await world.expectClean();
});

test("the largest barrier lets all its parties pass in one round", async () => {
  const world = new World();
  const barrier = world.client().co.barrier("b", { parties: 4_096 });
  const rounds = await world.settle(Promise.all(Array.from({ length: 4_096 }, () => barrier.arrive())));
  expect(new Set(rounds).size).toBe(1);
  await world.expectClean();
});
