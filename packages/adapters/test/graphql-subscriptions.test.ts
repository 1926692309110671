import { AsyncLocalStorage } from "node:async_hooks";
import { openMemory } from "@aspenjs/embedded";
import { expect, test, vi } from "vitest";
import { AspenPubSub } from "../src/graphql-subscriptions/index.ts";
import { matches } from "../src/graphql-subscriptions/triggers.ts";

const DONE = { done: true, value: undefined };

/** A client that records the signal of each subscription to a topic. */
function observed(aspen, signals) {
  const topicOf = (topic) => ({
    publish: (message) => topic.publish(message),
    subscribe: (options) => (signals.push(options.signal), topic.subscribe(options)),
  });
  return { namespace: (name) => ({ topic: (...given) => topicOf(aspen.namespace(name).topic(...given)) }) };
}

test("an iterator gets what is published right after its first next, in order across its triggers", async () => {
  await using aspen = await openMemory();
  const pubsub = new AspenPubSub(async () => aspen);
  const long = `\n${"/".repeat(5_000)}`;
  const iterator = pubsub.asyncIterableIterator(["a", long, "a"]);
  const payloads = [{ a: 1 }, undefined, null, "two\nlines"];
  const results = payloads.map(() => iterator.next());
  await Promise.all([
    pubsub.publish("other", 0),
    ...payloads.map((each, at) => pubsub.publish(at % 2 ? long : "a", each)),
  ]);
  expect(await Promise.all(results)).toEqual(payloads.map((value) => ({ done: false, value })));
});

test("5,000 triggers share one subscription, which lasts only while they are read", async () => {
  await using aspen = await openMemory();
  const signals = [];
  const pubsub = new AspenPubSub(observed(aspen, signals));
  const users = [...Array(5_000).keys()];
  const iterators = users.map((user) => pubsub.asyncIterableIterator(`user:${user}`));
  expect(signals).toEqual([]);
  const firsts = iterators.map(async (iterator) => (await iterator.next()).value);
  await Promise.all(users.map((user) => pubsub.publish(`user:${user}`, user)));
  expect(await Promise.all(firsts)).toEqual(users);
  const waiting = iterators[0].next();
  await Promise.all(iterators.slice(0, -1).map((iterator) => iterator.return()));
  expect([await waiting, await iterators[0].next(), signals[0].aborted]).toEqual([DONE, DONE, false]);
  await expect(iterators.at(-1).throw(new Error("gone"))).rejects.toThrow("gone");
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
});

test("an iterator that returns while it subscribes holds nothing, and the next one works", async () => {
  await using aspen = await openMemory();
  const pubsub = new AspenPubSub(aspen);
  const [hasty, patient] = [pubsub.asyncIterableIterator("a"), pubsub.asyncIterableIterator("a")];
  const results = [hasty.next(), hasty.return(), patient.next()];
  await pubsub.publish("a", 1);
  expect(await Promise.all(results)).toEqual([DONE, DONE, { done: false, value: 1 }]);
});

test.each(["client", "engine"])("iterators end when the %s closes", async (closed) => {
  await using aspen = await openMemory();
  const pubsub = new AspenPubSub(aspen);
  const reading = Array.fromAsync(pubsub.asyncIterableIterator("a"));
  const { promise, resolve } = Promise.withResolvers();
  await pubsub.subscribe("a", resolve);
  await Promise.all([pubsub.publish("a", 1), promise]);
  await (closed === "client" ? aspen : pubsub).close();
  expect(await reading).toEqual([1]);
});

test("a subscription that cannot start rejects, and the next one tries again", async () => {
  await using aspen = await openMemory();
  let isUp = false;
  const pubsub = new AspenPubSub(() => (isUp ? aspen : Promise.reject(new Error("down"))));
  await expect(pubsub.asyncIterableIterator("a").next()).rejects.toThrow("down");
  await expect(pubsub.subscribe("a", () => {})).rejects.toThrow("down");
  isUp = true;
  const first = pubsub.asyncIterableIterator("a").next();
  await pubsub.publish("a", 1);
  expect((await first).value).toBe(1);
});

test("a consumer that falls 100,000 events behind gets those, and then an error", { timeout: 60_000 }, async () => {
  await using aspen = await openMemory();
  const pubsub = new AspenPubSub(aspen);
  const iterator = pubsub.asyncIterableIterator("a");
  const first = iterator.next();
  const { promise, resolve } = Promise.withResolvers();
  await pubsub.subscribe("last", resolve);
  for (const _ of [1, 2, 3]) await Promise.all(Array.from({ length: 35_000 }, () => pubsub.publish("a", 0)));
  await Promise.all([first, pubsub.publish("last", 0), promise]);
  let count = 0;
  const read = async () => {
    for await (const _ of iterator) count += 1;
  };
  await expect(read()).rejects.toMatchObject({ code: "lagged" });
  expect([count, await iterator.next()]).toEqual([100_000, DONE]);
});

test("each listener runs in the context of its subscriber, also next to one that fails", async () => {
  await using aspen = await openMemory();
  const [user, onError, seen] = [new AsyncLocalStorage(), vi.fn<() => void>(), []];
  const pubsub = new AspenPubSub(aspen, { onError });
  const listener = () => {
    seen.push(user.getStore());
    if (user.getStore() === "ada") throw new Error("no");
  };
  const ids = await Promise.all(
    ["ada", "bob", "eve"].map((name) => user.run(name, () => pubsub.subscribe("a", listener))),
  );
  await pubsub.subscribe("a", listener);
  pubsub.unsubscribe(ids[2]);
  await user.run("publisher", () => pubsub.publish("a", 1));
  await expect.poll(() => seen).toEqual(["ada", "bob", undefined]);
  expect(onError.mock.calls).toEqual([[new Error("no")]]);
});

test("a pattern selects triggers, and a deserializer brings dates back", async () => {
  await using aspen = await openMemory();
  const pubsub = new AspenPubSub(aspen, {
    serializer: (date) => date.toJSON(),
    deserializer: (text) => new Date(text),
  });
  const first = pubsub.asyncIterableIterator("room.*", { pattern: true }).next();
  await Promise.all([pubsub.publish("rooms", new Date(1)), pubsub.publish("room.7", new Date(2))]);
  expect((await first).value).toEqual(new Date(2));
  await expect(pubsub.subscribe("[ab]", () => {}, { pattern: true })).rejects.toThrow("list the triggers");
});

test("patterns match as their regular expressions do", () => {
  const wordsOf = (letters, length) =>
    length === 0 ? [""] : ["", ...wordsOf(letters, length - 1).flatMap((word) => letters.map((each) => each + word))];
  const triggers = wordsOf(["a", "b"], 5);
  for (const pattern of wordsOf(["a", "b", "*", "?"], 4)) {
    const expression = new RegExp(`^${pattern.replaceAll("?", ".").replaceAll("*", ".*")}$`);
    expect(triggers.filter((each) => matches(pattern, each))).toEqual(triggers.filter((each) => expression.test(each)));
  }
});

test("asyncIterator, reviver and buffers work as in graphql-redis-subscriptions", async () => {
  await using aspen = await openMemory();
  const reviver = (key, value) => (key === "at" ? new Date(value) : value);
  const pubsub = new AspenPubSub(aspen, { reviver });
  const iterator = pubsub.asyncIterator("a.*", { pattern: true });
  for (const payload of [{ at: new Date(5) }, Buffer.from([0, 255]), Buffer.alloc(0), { type: "Buffer", data: [1] }]) {
    const [{ value }] = await Promise.all([iterator.next(), pubsub.publish("a. ", payload)]);
    expect(value).toStrictEqual(payload);
  }
  expect(() => new AspenPubSub(aspen, { reviver, deserializer: String })).toThrow("not both");
});
