import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import { CallTable } from "../calls/call-table.ts";
import { ClusterClock } from "./cluster-clock.ts";

test("a call that ends during its back-off lets the next one ask for the time", async () => {
  const clock = { ...createSystemClock(), nowMs: () => 0 };
  const calls = new CallTable({ clock, deadlineMsDefault: 10_000 });
  const time = new ClusterClock({ request: async (call) => (call.signal ? call.wait(10_000) : 42) }, clock);
  const read = (signal?: AbortSignal) => calls.run({ repeatability: "repeatable", signal }, (call) => time.read(call));
  const outage = new AbortController();
  const reads = Promise.allSettled([read(outage.signal), read()]);
  outage.abort();
  expect(await reads).toMatchObject([{ status: "rejected" }, { value: 42 }]);
  calls.close();
});

test("the time is unknown if the node does not know getTime, but another invalid_request fails the call", async () => {
  const clock = createSystemClock();
  const read = (message: string) => {
    const request = () => Promise.reject(new AspenError("invalid_request", message));
    return new ClusterClock({ request }, clock).read({ assertPending() {} });
  };
  expect(await read("not a request of this protocol: kind: out of range")).toBeUndefined();
  await expect(read("the deadline is too long")).rejects.toThrow("the deadline is too long");
});
