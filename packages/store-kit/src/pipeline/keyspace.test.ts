import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { expect, test } from "vitest";
import { json } from "../codecs/json-codec.ts";
import { withCodec } from "../views/view.ts";

/** The symbol under which another version of the package keeps a keyspace, whose members differ. */
const OTHER_KEYSPACE = Symbol.for("@aspenjs/store-kit/keyspace/1");

test("a view uses only the public methods of a store with another version of the keyspace", async () => {
  const inner = createMemoryKeyValueStore();
  const store = { get: inner.get.bind(inner), write: inner.write.bind(inner) };
  store[OTHER_KEYSPACE] = { owner: store, keyspace: {} };
  const view = withCodec(store, json());
  expect(await view.update("count", (count = 0) => count + 1)).toBe(1);
});

test("a store offers no keyspace to another version", () => {
  expect(OTHER_KEYSPACE in createMemoryKeyValueStore()).toBe(false);
});
