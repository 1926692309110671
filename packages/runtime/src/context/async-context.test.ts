import { AsyncLocalStorage } from "node:async_hooks";
import { describe, expect, it, vi } from "vitest";
import { bindToContext, outsideContext } from "./async-context.ts";

const request = new AsyncLocalStorage<string>();

async function storeAfterAwait(): Promise<string | undefined> {
  await Promise.resolve();
  return request.getStore();
}

describe("bindToContext", () => {
  it("runs the function in the context in which it was bound, and leaves the caller in its own", async () => {
    const bound = request.run("first", () => bindToContext(storeAfterAwait));
    const seen = await request.run("second", async () => [await bound(), request.getStore()]);
    expect(seen).toEqual(["first", "second"]);
  });

  it("does not carry `enterWith` from one call to the next", () => {
    const bound = request.run("first", () =>
      bindToContext((next: string) => {
        const before = request.getStore();
        request.enterWith(next);
        return before;
      }),
    );
    expect([bound("a"), bound("b")]).toEqual(["first", "first"]);
  });
});

describe("outsideContext", () => {
  it("runs the function without stores, and leaves the caller in its context", async () => {
    const seen = await request.run("first", async () => [await outsideContext(storeAfterAwait), request.getStore()]);
    expect(seen).toEqual([undefined, "first"]);
  });

  it("has no stores although the module was loaded during a request", async () => {
    vi.resetModules();
    const loaded = await request.run("first", () => import("./async-context.ts"));
    expect(loaded.outsideContext).not.toBe(outsideContext);
    expect(await loaded.outsideContext(storeAfterAwait)).toBeUndefined();
  });
});
