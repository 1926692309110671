import { expect, test } from "vitest";
import { openMemory } from "../src/index.ts";

const LARGE = "x".repeat(1_100_000);

/** Each makes calls on a store in which `a` is `old`, and has the value that `a` must have afterwards. */
const CALLS = {
  "a put": [(aspen) => aspen.put("a", "new"), "new"],
  "more puts than run at once": [
    (aspen) => Promise.all(Array.from({ length: 1_500 }, (_, index) => aspen.put("a", `${index}`))),
    "1499",
  ],
  "a large put": [(aspen) => aspen.put("a", LARGE), LARGE],
  "a large get": [(aspen) => Promise.all([aspen.put("a", LARGE), aspen.get("a"), aspen.scan("a")]), LARGE],
  "a stream": [(aspen) => aspen.store.putStream({ key: "a", source: [Uint8Array.of(120)] }), "x"],
  "a touch": [(aspen) => Promise.all([aspen.touch("a", { ttlMs: 1_000 }), aspen.ttl("a")]), "old"],
  "a deletePrefix": [(aspen) => aspen.deletePrefix("a"), undefined],
  "an update": [(aspen) => aspen.update("a", (value) => `${value}er`), "older"],
  "a transact": [(aspen) => aspen.transact(async (tx) => tx.put("a", `${await tx.get("a")}er`)), "older"],
  "a blob": [(aspen) => aspen.blobs.add(new Uint8Array(10)), "old"],
  "a count": [
    (aspen) => Promise.all([aspen.counter("c").add(), aspen.counter("c").get(), aspen.counter("c").ttl()]),
    "old",
  ],
};

test.each(Object.keys(CALLS))("CD3: close finishes %s", async (name) => {
  const [call, value] = CALLS[name];
  await using aspen = await openMemory();
  await aspen.put("a", "old");
  const other = await aspen.connect();
  await Promise.all([call(other), other.close()]);
  expect((await aspen.get("a")) === value).toBe(true);
});

test("CD3: calls after close are rejected while it finishes the earlier ones", async () => {
  const aspen = await openMemory();
  const earlier = [aspen.put("a", "1"), aspen.close()];
  const later = [aspen.put("a", "2"), aspen.put("a", LARGE), aspen.get("a"), aspen.touch("a"), aspen.blobs.add([])];
  for (const outcome of await Promise.allSettled(later)) {
    expect(outcome.reason).toMatchObject({ code: "shutting_down", details: { outcome: "not_applied" } });
  }
  await Promise.all(earlier);
});

test("CD3: close revokes a lease after the earlier writes that name it", async () => {
  await using aspen = await openMemory();
  const other = await aspen.connect();
  const lease = await other.lease();
  await Promise.all([other.put("a", LARGE, { lease }), other.close()]);
  expect(await aspen.has("a")).toBe(false);
});

test("CD3: close gives up on a function that never returns, and on a cluster that does not answer", async () => {
  const aspen = await openMemory();
  aspen.disconnect();
  const calls = Promise.allSettled([aspen.transact(() => new Promise(() => {})), aspen.put("a", "1")]);
  await aspen.close();
  expect((await calls).map(({ reason }) => reason.code)).toEqual(["shutting_down", "shutting_down"]);
});

test("CD3: close finishes the calls on a queue", async () => {
  await using aspen = await openMemory();
  const other = await aspen.connect();
  const queue = other.queue("mail");
  const calls = [
    queue.addMany(Array(2_500).fill("job")),
    queue.add("job", { id: "a" }),
    queue.remove("a"),
    queue.counts(),
    queue.pause(),
  ];
  await Promise.all([...calls, other.close()]);
  expect([(await aspen.queue("mail").counts()).waiting, await aspen.queue("mail").isPaused()]).toEqual([2_500, true]);
});
