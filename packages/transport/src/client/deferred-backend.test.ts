import { expect, test, vi } from "vitest";
import { DeferredBackend } from "./deferred-backend.ts";

test("a backend that could not be loaded is loaded again at the next dial", async () => {
  const backend = { start: async () => {}, dial: async () => "a link" };
  const load = vi.fn<() => Promise<unknown>>().mockRejectedValueOnce(new Error("EMFILE")).mockResolvedValue(backend);
  const deferred = new DeferredBackend("peer", load);
  const dial = () => deferred.dial("address", undefined, new AbortController().signal);
  await expect(dial()).rejects.toMatchObject({ code: "unavailable" });
  expect(await Promise.all([dial(), dial()])).toEqual(["a link", "a link"]);
  expect(load).toHaveBeenCalledTimes(2);
});
