import { deepStrictEqual } from "node:assert/strict";
import { type TestClient, track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import type { Hold, PartitionMember } from "../src/index.ts";
import { listServices } from "../src/internal.ts";

test("instances are listed by id while they are registered", async () => {
  const world = new World();
  const [a, b] = [world.client(), world.client()];
  const instances = await b.co.service<number>("api/v1").instances();
  const stop = new AbortController();
  const first = await a.co.service<number>("api/v1").register("host/1%", 1);
  await a.co.service<number>("api/v1").register("2", 2, { signal: stop.signal });
  const other = await a.co.service("api").register("v1/3", null);
  await Promise.all([first.update(3), first.update(4)]);
  await world.advance();
  expect(Object.fromEntries(instances)).toEqual({ "host/1%": 4, 2: 2 });
  expect(await listServices(world.store)).toMatchObject([
    { name: "api/v1", instances: [{ id: "2", value: 2 }, { id: "host/1%" }] },
    { name: "api", instances: [{ id: "v1/3", value: null }] },
  ]);
  stop.abort();
  await Promise.all([first.close(), first.close(), other.close()]);
  await expect(first.update(5)).rejects.toMatchObject({ code: "shutting_down" });
  await world.advance();
  expect(instances.size).toBe(0);
  await instances.close();
  await world.expectClean();
});

test("closing an instance does not remove a newer instance with the same id", async () => {
  const world = new World();
  const old = await world.client().co.service("api").register("1", "old");
  const successor = await world.client().co.service("api").register("1", "new");
  const { revision } = await world.store.get({ key: "any" });
  await old.close();
  await world.advance(60_000);
  expect(await listServices(world.store)).toMatchObject([{ instances: [{ value: "new" }] }]);
  expect((await world.store.get({ key: "any" })).revision).toBe(revision);
  await successor.close();
  await world.expectClean();
});

test("an update that fails in an outage is written afterwards, and a failed registration is removed", async () => {
  const world = new World();
  const client = world.client();
  const service = client.co.service("api");
  client.failNext("after", ({ command }) => command?.kind === "transaction");
  await expect(service.register("1", 1)).rejects.toMatchObject({ code: "timeout" });
  expect(await world.keys()).toEqual([]);
  const instance = await service.register("1", 1);
  client.failNext("before");
  await expect(instance.update(2)).rejects.toMatchObject({ code: "timeout" });
  await world.advance();
  expect(await listServices(world.store)).toMatchObject([{ instances: [{ value: 2 }] }]);
  await instance.close();
  await world.expectClean();
});

/** Members whose handlers take 50 ms to stop. */
class Team {
  readonly world = new World();
  readonly errors: unknown[] = [];
  readonly running = new Map<number, Hold>();
  readonly #count: number;
  starts = 0;

  constructor(count: number) {
    this.#count = count;
  }

  async join(client: TestClient = this.world.client()): Promise<PartitionMember> {
    const handler = async (partition: number, hold: Hold): Promise<void> => {
      expect(this.running.has(partition), `partition ${partition} has a handler`).toBe(false);
      this.running.set(partition, hold);
      this.starts += 1;
      await new Promise((resolve) => hold.signal.addEventListener("abort", resolve));
      await new Promise<void>((resolve) => client.clock.setTimer(50, resolve));
      this.running.delete(partition);
    };
    const onError = (error: unknown): void => void this.errors.push(error);
    const member = await client.co.partitions("work", { count: this.#count }).run(handler, { onError });
    await this.world.advance(100);
    return member;
  }

  async end(members: readonly PartitionMember[]): Promise<void> {
    await this.world.settle(Promise.all(members.map((member) => member.close())));
    deepStrictEqual([this.errors, this.running.size], [[], 0]);
    await this.world.expectClean();
  }
}

const sizesOf = (members: readonly PartitionMember[]): number[] => members.map(({ held }) => held.length);

test.each([1, 10, 301])(
  "%i partitions are balanced, and only those of a member that comes or goes move",
  async (count) => {
    const team = new Team(count);
    const members: PartitionMember[] = [];
    const expectBalanced = (): void => {
      expect(team.running.size).toBe(count);
      expect(Math.max(...sizesOf(members)) - Math.min(...sizesOf(members))).toBeLessThanOrEqual(1);
    };
    while (members.length < 4) {
      team.starts = 0;
      members.push(await team.join());
      expectBalanced();
      expect(team.starts).toBe(Math.floor(count / members.length));
    }
    for (const leaving of [members[1], members[0]] as PartitionMember[]) {
      const { length } = leaving.held;
      team.starts = 0;
      members.splice(members.indexOf(leaving), 1);
      await team.world.settle(leaving.close());
      await team.world.advance(100);
      expectBalanced();
      expect(team.starts).toBe(length);
    }
    await team.end(members);
  },
);

test("a member that is cut off stops before the others take over, and gets a share again", async () => {
  const team = new Team(6);
  const client = team.world.client();
  const members = [await team.join(client), await team.join()];
  client.cutOff();
  await team.world.advance(11_000);
  expect(sizesOf(members)).toEqual([0, 6]);
  client.reconnect();
  await team.world.advance(3_000);
  expect(sizesOf(members)).toEqual([3, 3]);
  await team.end(members);
});

test("a member gets its partitions after a write of unknown outcome, and loses a partition whose key is deleted", async () => {
  const team = new Team(3);
  const client = team.world.client();
  client.failNext("after", ({ command }) => command?.kind === "transaction" && command.success.length === 3);
  const member = await team.join(client);
  expect([client.intercept, member.held]).toEqual([undefined, [0, 1, 2]]);
  const hold = team.running.get(1) as Hold;
  await team.world.store.write({ kind: "delete", key: hold.guard.key });
  await team.world.advance(100);
  expect(hold.signal.aborted).toBe(true);
  expect(team.running.get(1)?.token).toBeGreaterThan(hold.token);
  await expect(
    team.world
      .client()
      .co.partitions("work", { count: 30 })
      .run(() => undefined),
  ).rejects.toMatchObject({
    code: "conflict",
    details: { given: 30, actual: 3 },
  });
  await team.end([member]);
});

test("a handler that fails is called again, and one that returns keeps its partition", async () => {
  const world = new World();
  const { co } = world.client();
  const errors: unknown[] = [];
  let calls = 0;
  const handler = (): void => {
    calls += 1;
    if (calls === 1) throw new Error("first");
  };
  const member = await co.partitions("work", { count: 1 }).run(handler, { onError: (error) => errors.push(error) });
  await world.advance(60_000);
  expect([calls, errors, member.held]).toEqual([2, [new Error("first")], [0]]);
  const closed = track(co.close());
  await world.advance();
  expect([closed.state, member.held]).toEqual(["resolved", []]);
  await world.expectClean();
});

test("an id that the list of instances would hide is rejected", async () => {
  const { co } = new World().client();
  await expect(co.service("api").register("\0a", 1)).rejects.toMatchObject({ code: "invalid_request" });
});

test("an update that was in flight when the lease was lost does not arrive after a later update", async () => {
  const world = new World();
  const client = world.client();
  const registration = await client.co.service("a").register("one", 0);
  const lostLeaseId = (await world.store.listLeases()).leases[0]?.leaseId;
  const leaseIds = new Set<unknown>();
  client.intercept = ({ command }, apply) => {
    if (command?.kind === "transaction" && command.success[0]?.kind === "set") leaseIds.add(command.success[0].leaseId);
    return apply();
  };
  client.cutOff();
  const first = track(registration.update(1));
  await world.advance(8_000);
  expect(first.state).toBe("rejected");
  client.reconnect();
  await world.settle(registration.update(2));
  expect([leaseIds.size, leaseIds.has(lostLeaseId)]).toEqual([1, false]);
});
