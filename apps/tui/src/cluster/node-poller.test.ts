import type { Member } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test, vi } from "vitest";
import { MemoryDashboard, nodeRecord } from "../../test/memory-dashboard.ts";
import { NodePoller } from "./node-poller.ts";

test("a failed optional request does not hide the answer of a node, which is found again at another address", async () => {
  const { client, controller } = new MemoryDashboard();
  const clock = createVirtualClock();
  await controller.init([nodeRecord(1)]);
  const metrics = { ...(await controller.getMetrics()), nodeId: 1 };
  const addresses = ["/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/tcp/2"];
  let [current] = addresses;
  const activity = () => Promise.reject(new AspenError("invalid_request", "refused"));
  const onAnswer = vi.fn<() => void>();
  const poller = new NodePoller({ nodeId: 1, addresses } as Partial<Member> as Member, {
    clock,
    connect: async ({ endpoint }) => {
      const getMetrics = async () => {
        if (endpoint !== current) throw new AspenError("unavailable", "no answer");
        return metrics;
      };
      const cluster = Object.assign(Object.create(controller) as typeof controller, { getMetrics });
      return { ...client, cluster, activity };
    },
    periodMs: () => 1_000,
    onAnswer,
    onFailure: () => {},
  });
  await clock.advance(5_000);
  expect(onAnswer).toHaveBeenCalled();
  [, current] = addresses;
  onAnswer.mockClear();
  await clock.advance(5_000);
  expect(onAnswer).toHaveBeenCalled();
  await clock.settle(poller.stop());
});

test("a request that the node knows but rejects as invalid is sent again at the next poll", async () => {
  const { client, controller } = new MemoryDashboard();
  const clock = createVirtualClock();
  await controller.init([nodeRecord(1)]);
  const metrics = { ...(await controller.getMetrics()), nodeId: 1 };
  const cluster = Object.assign(Object.create(controller) as typeof controller, { getMetrics: async () => metrics });
  const activity = vi.fn<() => Promise<never>>(() =>
    Promise.reject(new AspenError("invalid_request", "a wrong field")),
  );
  const member: Partial<Member> = { nodeId: 1, addresses: ["/ip4/127.0.0.1/tcp/1"] };
  const poller = new NodePoller(member as Member, {
    clock,
    connect: async () => ({ ...client, cluster, activity }),
    periodMs: () => 1_000,
    onAnswer: () => {},
    onFailure: () => {},
  });
  await clock.advance(5_000);
  expect(activity.mock.calls.length).toBeGreaterThan(1);
  await clock.settle(poller.stop());
});
