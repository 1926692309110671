import { createMemoryKeyValueStore } from "./memory-key-value-store.ts";
import { expect, test } from "vitest";

const METHODS = ["write", "get", "getMulti", "scan", "watch", "keepLeaseAlive", "getLease", "listLeases"] as const;

test.each(METHODS)("%s of the store in memory refuses wrong arguments, and shows a right call", async (method) => {
  for (const wrong of [null, "key", [], { kind: "set", key: 1, limit: "1" }]) {
    const refusal = { code: "invalid_request", message: expect.stringContaining(`Example: ${method}(`) };
    await expect(createMemoryKeyValueStore()[method](wrong as never)).rejects.toMatchObject(refusal);
  }
});
