import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { bytes, coordinate, openMemory, text } from "../src/index.ts";

const times = (count, make) => Array.from({ length: count }, (_, number) => make(number));
const nextOf = async (subscription) => (await subscription[Symbol.asyncIterator]().next()).value;

/** The watches that the node serves, once it has read the client's earlier requests. */
async function watchCountOf(aspen) {
  await (await aspen.watch("barrier")).close();
  await aspen.put("barrier", "");
  return (await aspen.activity()).watchCount;
}

/** The primitives on a wrapper of the store, which has the clock of the system. */
function wrapped({ store }, replaced = {}) {
  const methods = ["get", "write", "watch", "keepLeaseAlive"].map((name) => [name, store[name].bind(store)]);
  return coordinate({ ...Object.fromEntries(methods), ...replaced });
}

test("a topic takes one watch, through whichever object or view", async () => {
  await using aspen = await openMemory();
  const views = [
    () => aspen.namespace("a/b"),
    () => aspen.namespace("a").namespace("b"),
    () => coordinate(aspen.namespace("a/b")),
    () => coordinate(aspen.store, { prefix: "a/b/coordination/" }),
  ];
  const subscriptions = await Promise.all(times(1_200, (number) => views[number % 4]().topic("news").subscribe()));
  expect(await watchCountOf(aspen)).toBe(1);
  await Promise.all(subscriptions.splice(0, 600).map((subscription) => subscription.close()));
  await views[0]().topic("news").publish("hello");
  expect(await Promise.all(subscriptions.map(nextOf))).toEqual(times(600, () => "hello"));
  await Promise.all(subscriptions.map((subscription) => subscription.close()));
  expect(await watchCountOf(aspen)).toBe(0);
});

test("closing a coordination ends only its own subscribers", async () => {
  await using aspen = await openMemory();
  const own = coordinate(aspen.store);
  const [first, second] = [await own.topic("a").subscribe(), await aspen.topic("a").subscribe()];
  await own.close();
  await aspen.topic("a").publish(1);
  expect([await Array.fromAsync(first), await nextOf(second)]).toEqual([[], 1]);
});

test.each([
  ["topics", 12_000, 257, (client, number) => client.topic(`room-${number}`)],
  ["namespaces", 1_500, 513, (client, number) => client.namespace(`tenant-${number}`).topic("news")],
])("many %s share a watch, and each gets its own messages", async (_, count, watchCount, topicOf) => {
  await using aspen = await openMemory();
  const subscriptions = await Promise.all(times(count, (number) => topicOf(aspen, number).subscribe()));
  expect(await watchCountOf(aspen)).toBe(watchCount);
  await Promise.all(times(count, (number) => topicOf(aspen, number).publish(number)));
  expect(await Promise.all(subscriptions.map(nextOf))).toEqual(times(count, (number) => number));
  await Promise.all(subscriptions.map((subscription) => subscription.close()));
  expect(await watchCountOf(aspen)).toBe(0);
});

test.each([
  ["coordination/topic/room-", 300, 300, (client, number) => client.topic(`room-${number}`)],
  ["app/", 1_100, 513, (client, number) => client.namespace(`app/${number}`).topic("news")],
])("a ticket for %s shares only watches of keys that it may read", async (prefix, count, watchCount, topicOf) => {
  await using aspen = await openMemory();
  const client = await aspen.connect({ ticket: await aspen.issueTicket({ access: "read", keyPrefixes: [prefix] }) });
  const subscriptions = await Promise.all(times(2 * count, (number) => topicOf(client, number % count).subscribe()));
  await expect(client.topic("other").subscribe()).rejects.toMatchObject({ code: "forbidden" });
  subscriptions.push(await topicOf(client, count - 1).subscribe());
  expect(await watchCountOf(aspen)).toBe(watchCount);
  await Promise.all(times(count, (number) => topicOf(aspen, number).publish(number)));
  expect(await Promise.all(subscriptions.map(nextOf))).toEqual([...times(2 * count, (at) => at % count), count - 1]);
});

test("an outage fails the messages of all topics at one deadline", async () => {
  await using aspen = await openMemory();
  const client = await aspen.connect();
  client.disconnect();
  const results = Promise.allSettled(times(2_000, (number) => client.topic(`${number}`).publish(1)));
  await aspen.clock.advance(11_000);
  expect((await results).filter(({ status }) => status === "rejected")).toHaveLength(2_000);
  await client.reconnect();
  await Promise.all(times(2_000, (number) => client.topic(`${number}`).publish(1)));
});

test("a subscriber gets nothing from before its start, also while the shared watch is behind", async () => {
  await using aspen = await openMemory();
  const gate = Promise.withResolvers();
  const watch = async (request, options) => {
    const inner = await aspen.store.watch(request, options);
    async function* late() {
      await gate.promise;
      yield* inner;
    }
    return { fromRevision: inner.fromRevision, [Symbol.asyncIterator]: late };
  };
  const topic = wrapped(aspen, { watch }).topic("a");
  const early = await topic.subscribe();
  await topic.publish("before");
  const late = await topic.subscribe();
  await topic.publish("after");
  gate.resolve();
  expect([await nextOf(early), await nextOf(early), await nextOf(late)]).toEqual(["before", "after", "after"]);
});

test("subscribers share neither messages nor the failure of a codec", async () => {
  await using aspen = await openMemory();
  const broken = { encode: bytes().encode, decode: (message) => message.fill(0).missing() };
  const [failing, raw, otherRaw, json, otherJson] = await Promise.all(
    [broken, bytes(), bytes(), undefined, undefined].map((codec) => aspen.topic("a", { codec }).subscribe()),
  );
  await aspen.topic("a").publish([1]);
  await expect(nextOf(failing)).rejects.toMatchObject({ code: "unsupported" });
  new Uint8Array((await nextOf(raw)).buffer).fill(0);
  (await nextOf(json)).push(2);
  expect([Buffer.from(await nextOf(otherRaw)).toString(), await nextOf(otherJson)]).toEqual(["[1]", [1]]);
});

test("a subscriber that stops reading gets lagged, and costs the other subscribers nothing", async () => {
  await using aspen = await openMemory();
  const [busy, quiet] = [aspen.topic("busy", { codec: text() }), aspen.topic("quiet")];
  const [stalled, prompt, patient] = await Promise.all([busy.subscribe(), busy.subscribe(), quiet.subscribe()]);
  await quiet.publish("kept");
  for (let number = 0; number < 40; number += 1) {
    await busy.publish(`${number}`.padEnd(number % 2 === 0 ? 900_000 : 1_100_000));
    expect(Number(await nextOf(prompt))).toBe(number);
  }
  await expect(nextOf(stalled)).rejects.toMatchObject({ code: "lagged" });
  expect(await nextOf(patient)).toBe("kept");
});

test("a burst for many subscribers lets the event loop turn", async () => {
  await using aspen = await openMemory();
  const topic = wrapped(aspen).topic("a");
  const subscriptions = await Promise.all(times(100, () => topic.subscribe()));
  await Promise.all(times(500, (number) => aspen.topic("a").publish(number)));
  let count = 0;
  let countAtTurn;
  const read = async (subscription) => {
    for await (const number of subscription) {
      if (count++ === 0) setImmediate(() => (countAtTurn = count));
      if (number === 499) break;
    }
  };
  await Promise.all(subscriptions.map(read));
  expect(count).toBe(50_000);
  expect(countAtTurn).toBeLessThan(10_000);
});

test("each subscriber and its codec stay in their own context, and the watch is in none", async () => {
  await using aspen = await openMemory();
  const request = new AsyncLocalStorage();
  const seenByWatch = [];
  const watch = (...given) => seenByWatch.push(request.getStore()) && aspen.store.watch(...given);
  const topic = wrapped(aspen, { watch }).topic("a", { codec: { ...text(), decode: () => request.getStore() } });
  const reads = [];
  for (const user of ["ada", "bob"]) {
    await request.run(user, async () => {
      const subscription = await topic.subscribe();
      reads.push(nextOf(subscription).then((decoded) => [decoded, request.getStore()]));
    });
  }
  await topic.publish("");
  expect(await Promise.all(reads)).toEqual([
    ["ada", "ada"],
    ["bob", "bob"],
  ]);
  expect(seenByWatch).toEqual([undefined]);
});

const ENDINGS = {
  "return before the first next": (source) => source[Symbol.asyncIterator]().return(),
  async "return while next waits"(source, opened) {
    const iterator = source[Symbol.asyncIterator]();
    const waiting = iterator.next();
    await opened();
    await iterator.return();
    expect(await waiting).toMatchObject({ done: true });
  },
  async "return at once after next"(source) {
    const iterator = source[Symbol.asyncIterator]();
    expect(await Promise.all([iterator.next(), iterator.return()])).toMatchObject([{ done: true }, { done: true }]);
  },
  async "throw while next waits"(source, opened) {
    const iterator = source[Symbol.asyncIterator]();
    const waiting = iterator.next();
    await opened();
    await expect(iterator.throw(new Error("gone"))).rejects.toThrow("gone");
    expect(await waiting).toMatchObject({ done: true });
  },
  async "a destroyed stream"(source, opened) {
    const stream = Readable.from(source).resume();
    await opened();
    await once(stream.destroy(), "close");
  },
  async "a stream that is destroyed with an error"(source, opened) {
    const stream = Readable.from(source).resume();
    await opened();
    await expect(once(stream.destroy(new Error("gone")), "close")).rejects.toThrow("gone");
  },
  async "a cancelled web stream"(source, opened) {
    const reader = ReadableStream.from(source).getReader();
    const waiting = reader.read();
    await opened();
    await reader.cancel();
    expect(await waiting).toMatchObject({ done: true });
  },
  async "an error in the loop"(source, opened, topic) {
    await opened();
    await topic.publish(1);
    const loop = async () => {
      for await (const message of source) throw new Error(`at ${message}`);
    };
    await expect(loop()).rejects.toThrow("at 1");
  },
  async "a signal without a loop"(_source, opened, _topic, stop) {
    await opened();
    stop.abort();
  },
};

test.each(Object.keys(ENDINGS).flatMap((way) => [true, false].map((isAwaited) => [way, isAwaited])))(
  "%s ends the subscription (awaited: %s)",
  async (way, isAwaited) => {
    await using aspen = await openMemory();
    const [topic, stop] = [aspen.topic("a"), new AbortController()];
    const starting = topic.subscribe({ signal: stop.signal });
    const opened = async () => expect((await starting) && (await watchCountOf(aspen))).toBe(1);
    await ENDINGS[way](isAwaited ? await starting : starting, opened, topic, stop);
    expect(await watchCountOf(aspen)).toBe(0);
  },
);
