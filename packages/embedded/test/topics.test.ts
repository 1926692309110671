import { expect, test } from "vitest";
import { bytes, openMemory } from "../src/index.ts";

async function first(count, subscription) {
  const messages = [];
  for await (const message of subscription) if (messages.push(message) === count) break;
  return messages;
}

test("a burst takes few writes, reaches only its topic's subscribers, and leaves no key", async () => {
  await using aspen = await openMemory();
  const topic = () => aspen.namespace("app").topic("a");
  await topic().publish("too early");
  const subscription = await topic().subscribe();
  await Promise.all([aspen.topic("a").publish("other"), aspen.namespace("app").topic("a/messages").publish("other")]);
  const burst = [null, "", "x".repeat(1_100_000), ...Array(15_000).keys()];
  await Promise.all(burst.map((message) => topic().publish(message)));
  expect(await first(burst.length, subscription)).toEqual(burst);
  expect(await aspen.bytes().scan("app/coordination/topic/a/")).toMatchObject([{ version: 4 }]);
  await aspen.clock.advance(1_000);
  expect(await aspen.count()).toBe(0);
});

test("the first format stays readable, and another is rejected", async () => {
  await using aspen = await openMemory();
  const messages = (await aspen.topic("a").subscribe())[Symbol.asyncIterator]();
  for (const format of [1, 2]) {
    await aspen.bytes().put("coordination/topic/a/messages", Uint8Array.of(format, 0, 0, 0, 1, 55));
  }
  expect((await messages.next()).value).toBe(7);
  await expect(messages.next()).rejects.toMatchObject({ code: "unsupported" });
});

test("closing a client sends what waits, as it was at the call", async () => {
  await using aspen = await openMemory();
  const [client, subscription] = [await aspen.connect(), await aspen.topic("a", { codec: bytes() }).subscribe()];
  const [topic, buffer] = [client.topic("a", { codec: bytes() }), Uint8Array.of(1)];
  await Promise.all([topic.publish(buffer), topic.publish(buffer.fill(2)), client.close()]);
  expect(await first(2, subscription)).toEqual([Uint8Array.of(1), Uint8Array.of(2)]);
  await expect(topic.publish(buffer)).rejects.toMatchObject({ code: "shutting_down" });
});

test.each(["close", "return", "abort", "client"])("a loop that waits ends quietly: %s", async (way) => {
  await using aspen = await openMemory();
  const stop = new AbortController();
  const subscription = await aspen.topic("a").subscribe({ signal: stop.signal });
  const read = Array.fromAsync(subscription);
  if (way === "abort") stop.abort();
  else if (way === "return") await subscription[Symbol.asyncIterator]().return();
  else await (way === "close" ? subscription : aspen).close();
  expect(await read).toEqual([]);
});

test.each([
  [100_000, 0],
  [63, 1_048_576],
])("%i messages of %i bytes can wait, and an outage fails them all", async (count, size) => {
  await using aspen = await openMemory();
  const client = await aspen.connect();
  const [topic, message] = [client.topic("a", { codec: bytes() }), new Uint8Array(size)];
  client.disconnect();
  const results = Promise.allSettled(Array.from({ length: count }, () => topic.publish(message)));
  await expect(topic.publish(message)).rejects.toMatchObject({ code: "resource_exhausted" });
  await aspen.clock.advance(11_000);
  expect((await results).every(({ status }) => status === "rejected")).toBe(true);
  expect((await results).at(-1).reason.details.outcome).toBe("not_applied");
  await client.reconnect();
  await topic.publish(message);
});
