/** Bugs that were reported for the registries and consumer groups of other systems. Each title names its report. */
import { World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import type { Hold } from "../../src/index.ts";

test("kubernetes/kubernetes#115658: an instance that comes and goes while the list is read again does not remain", async () => {
  const world = new World();
  const service = world.client().co.service("api");
  const client = world.client();
  const instances = await client.co.service("api").instances();
  await world.advance();
  client.cutOff();
  const brief = await service.register("brief", 1);
  await world.compact();
  client.intercept = async ({ method }, apply) => {
    const result = await apply();
    if (method === "scan") await brief.close();
    return result;
  };
  client.lag();
  client.reconnect();
  await world.advance(1_000);
  expect([await world.keys(), instances.size]).toEqual([[], 0]);
  await instances.close();
  await world.expectClean();
});

test.each(["revoked", "expired"])(
  "apache/curator#702: the updated value returns after the lease has %s",
  async (how) => {
    const world = new World();
    const client = world.client();
    const instance = await client.co.service("api").register("1", "first");
    await instance.update("updated");
    const instances = await world.client().co.service("api").instances();
    client.cutOff();
    await (how === "revoked" ? world.revokeLeases() : world.advance(60_000));
    await world.advance();
    expect(instances.size).toBe(0);
    client.reconnect();
    await world.advance(1_000);
    expect([...instances]).toEqual([["1", "updated"]]);
    await Promise.all([instance.close(), instances.close()]);
    await world.expectClean();
  },
);

test("typelevel/fs2-kafka#1200: the old handler of a partition ends before the new one starts", async () => {
  const world = new World();
  const events: string[] = [];
  const join = (name: string) =>
    world
      .client()
      .co.partitions("p", { count: 2 })
      .run(async (partition: number, { signal }: Hold) => {
        events.push(`${name} starts ${partition}`);
        await new Promise((resolve) => signal.addEventListener("abort", resolve));
        // Longer than the lease.
        await new Promise<void>((resolve) => world.clock.setTimer(30_000, resolve));
        events.push(`${name} ends ${partition}`);
      });
  const members = [await join("a")];
  await world.advance();
  members.push(await join("b"));
  await world.advance(31_000);
  expect(events).toEqual(["a starts 0", "a starts 1", "a ends 1", "b starts 1"]);
  await world.settle(Promise.all(members.map((member) => member.close())));
  await world.expectClean();
});
