import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { createConnections, membershipOf, observe } from "../../../../test/member-fakes.ts";
import { MemberReplicas } from "./member-replicas.ts";

test.each([
  { voter: true, copyCount: 1 },
  { voter: false, copyCount: 2 },
])("DP3: with voter: $voter, a change is answered when $copyCount voters have it", async ({ voter, copyCount }) => {
  const clock = createVirtualClock();
  const copies = new Map(["peer-1", "peer-2", "peer-3"].map((peerId) => [peerId, Promise.withResolvers()]));
  const replicas = new MemberReplicas({
    clock,
    config: { voter },
    transport: createConnections(...copies.keys()),
    directory: { membership: membershipOf([1, 2, 3], [4]) },
    knowsDocuments: async () => true,
    sync: { statusOf: () => [], synchronize: (_document, peerId) => copies.get(peerId).promise },
  });
  const response = observe(replicas.handOn({}, []));
  for (const copy of [...copies.values()].slice(0, copyCount)) {
    expect(response.outcome).toBe("pending");
    copy.resolve();
    await clock.advance(1);
  }
  expect(response.outcome).toBeUndefined();
});
