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
