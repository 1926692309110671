import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { startServices, stopServices, type Service } from "./service.ts";

function createServices(...names: readonly string[]) {
  const calls: string[] = [];
  const services: Service[] = names.map((name) => ({
    name,
    start: () => void calls.push(`start ${name}`),
    stop: async (reason) => void calls.push(`stop ${name}, ${reason}`),
  }));
  return { calls, services };
}

test("services start in order, and stop in reverse order", async () => {
  const { calls, services } = createServices("a", "b");
  await startServices([...services, { name: "has nothing to do" }]);
  await stopServices(services, "requested", createVirtualClock());
  expect(calls).toEqual(["start a", "start b", "stop b, requested", "stop a, requested"]);
});

test("a service that fails or hangs does not keep the others from stopping, and is named", async () => {
  const clock = createVirtualClock();
  const { calls, services } = createServices("a", "b", "c");
  const failing = { name: "fails", stop: () => Promise.reject(new Error("no room")) };
  const hanging = { name: "hangs", stop: () => new Promise<void>(() => {}) };
  const [a, b, c] = services as [Service, Service, Service];
  const outcome = Promise.allSettled([stopServices([a, hanging, b, failing, c], "failed", clock)]);
  await clock.advance(limits.serviceStopMs);
  const message = `parts of the node did not stop: fails: Error: no room; hangs: AspenError: not stopped within ${limits.serviceStopMs} ms`;
  expect(await outcome).toMatchObject([{ status: "rejected", reason: { code: "internal", message } }]);
  expect(calls).toEqual(["stop c, failed", "stop b, failed", "stop a, failed"]);
  expect(clock.pendingTimers).toBe(0);
});
