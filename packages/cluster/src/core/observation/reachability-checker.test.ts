import { decodeClusterMessage, encodeClusterMessageAnswer } from "@aspenjs/protocol/internal";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { limits } from "../../limits.ts";
import { ReachabilityChecker } from "./reachability-checker.ts";

const OTHERS = [{ nodeId: 2, peerId: "peer-2", addresses: [] }];

test("when the addresses change, the old outcome is dropped and the new addresses are checked at once", async () => {
  const clock = createVirtualClock();
  const asked: (readonly string[])[] = [];
  const transport = {
    addresses: ["/before"],
    connectedPeers: ["peer-2"],
    request: (_peerId: string, _protocol: string, body: Uint8Array) => {
      const message = decodeClusterMessage(body);
      if (message.kind !== "tryAddresses") throw new Error("nothing else is asked");
      asked.push(message.addresses);
      return Promise.resolve(encodeClusterMessageAnswer("tryAddresses", ["answering"]));
    },
  };
  const checker = new ReachabilityChecker({ transport, clock });
  for (let look = 0; look < 2; look += 1) await checker.check(OTHERS);
  expect(checker.describe()).toEqual({
    nodeId: 2,
    addresses: [{ address: "/before", contact: "answering" }],
    ageMs: 0,
  });
  // Only pages of this machine use the second address.
  transport.addresses = ["/now", "/ip4/127.0.0.1/tcp/8600/ws"];
  expect(checker.describe()).toBeUndefined();
  await checker.check(OTHERS);
  expect(checker.describe()?.addresses).toEqual([{ address: "/now", contact: "answering" }]);
  await clock.advance(limits.reachPeriodMs);
  await checker.check(OTHERS);
  expect(asked).toEqual([["/before"], ["/now"], ["/now"]]);
});
