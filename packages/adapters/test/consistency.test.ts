import { openMemory } from "@aspenjs/embedded";
import { expect, test, vi } from "vitest";
import { aspenStorage } from "../src/better-auth/index.ts";
import { AspenStore as RateLimitStore } from "../src/express-rate-limit/index.ts";
import { AspenStore as SessionStore } from "../src/express-session/index.ts";
import { KeyvAspen } from "../src/keyv/index.ts";
import { aspenDriver } from "../src/unstorage/index.ts";

const STALE = { consistency: "stale" } as const;

function recordGets({ store }) {
  const spies = [vi.spyOn(store, "get"), vi.spyOn(store, "getMulti")];
  return () => spies.flatMap((spy) => spy.mock.calls.map(([read]) => read.consistency ?? "linearizable"));
}

test.each([
  [STALE, "stale"],
  [{}, "linearizable"],
])("caches with %j make %s gets", async (options, expected) => {
  await using aspen = await openMemory();
  const [keyv, driver, asked] = [new KeyvAspen(aspen, options), aspenDriver(aspen, options), recordGets(aspen)];
  keyv.namespace = "pages";
  await Promise.all([keyv.set("a", "1"), driver.setItem("a", "2")]);
  const found = await Promise.all([
    keyv.get("a"),
    keyv.getMany(["a"]),
    driver.getItem("a"),
    driver.getItems([{ key: "a" }]),
  ]);
  expect(found).toEqual(["1", ["1"], "2", [{ key: "a", value: "2" }]]);
  expect(asked()).toEqual(found.map(() => expected));
});

test("only caches take the option, and no adapter takes a stale view", async () => {
  await using aspen = await openMemory();
  for (const create of [
    () => new KeyvAspen(() => aspen, { consistency: "eventual" }),
    () => aspenDriver(() => aspen, { consistency: "eventual" }),
    () => new SessionStore(aspen, STALE),
    () => new RateLimitStore(aspen, STALE),
    () => aspenStorage(aspen, STALE),
    () => new SessionStore(aspen.json().withConsistency("stale")),
  ]) {
    expect(create, String(create)).toThrow(expect.objectContaining({ code: "invalid_request" }));
  }
});

test("sessions and primitives on the store of a stale view make linearizable gets", async () => {
  await using aspen = await openMemory();
  const asked = recordGets(aspen);
  const { store } = aspen.namespace("app").json().withConsistency("stale");
  await aspenStorage(store).get("session");
  await store.transact(async (tx) => tx.put("a", (await tx.get("a")) ?? "1"));
  await store.counter("visits").get();
  await store.queue("mail").add("job");
  await (await store.lock("report")).release();
  expect(new Set(asked())).toEqual(new Set(["linearizable"]));
});
