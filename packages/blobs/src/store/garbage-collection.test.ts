import { expect, test } from "vitest";
import { GarbageCollection } from "./garbage-collection.ts";

test.each(Array.from({ length: 12 }, (_, steps) => steps))(
  "WG1: no child is removed after its sequence became protected, %i microtasks into a collection",
  async (steps) => {
    const events: string[] = [];
    const catalog = {
      listTags: () => [],
      list: ({ after }) => (after === undefined ? [{ hash: "child", byteLength: 1 }] : []),
      write: () => events.push("removed"),
      flush: async () => {},
    };
    const sources = { catalog, holds: [], references: () => [], childrenOf: async () => ["child"], removeFiles() {} };
    const collection = new GarbageCollection(sources);
    const running = collection.run({ isDryRun: false, mayRemove: () => true });
    for (let step = 0; step < steps; step += 1) await Promise.resolve();
    collection.mark({ hash: "sequence", format: "sequence" });
    events.push("protected");
    await running;
    expect(events).not.toEqual(["protected", "removed"]);
  },
);
