import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { expect, test } from "vitest";
import { json } from "../codecs/json-codec.ts";
import { withCodec } from "../views/view.ts";

/** The symbol under which 0.7.0 keeps a keyspace, whose members have other names. */
const KEYSPACE_OF_0_7 = Symbol.for("@aspenjs/api/keyspace");

test("a view uses only the public methods of a store that 0.7.0 has made", async () => {
  const inner = createMemoryKeyValueStore();
  const store = { get: inner.get.bind(inner), write: inner.write.bind(inner) };
  store[KEYSPACE_OF_0_7] = { owner: store, keyspace: {} };
  const view = withCodec(store, json());
  expect(await view.update("count", (count = 0) => count + 1)).toBe(1);
});

test("a store offers no keyspace to 0.7.0", () => {
  expect(KEYSPACE_OF_0_7 in createMemoryKeyValueStore()).toBe(false);
});
