import { expect, test } from "vitest";
import { MEMBERSHIP_EMPTY } from "@aspenjs/api";
import { assertRelaysStay } from "./needed-relays.ts";

const through = (relay: number): string => `/ip4/10.0.0.${relay}/tcp/1/p2p/peer${relay}/p2p-circuit/p2p/peer3`;

function removeFirst(...addresses: string[]): void {
  const nodes = [1, 2, 3].map((nodeId) => ({
    nodeId,
    peerId: `peer${nodeId}`,
    addresses: nodeId === 3 ? addresses : [],
  }));
  assertRelaysStay({ ...MEMBERSHIP_EMPTY, nodes }, { ...MEMBERSHIP_EMPTY, nodes: nodes.slice(1) });
}

test.each([through(1), through(4), "/ip4/127.0.0.1/tcp/1"])(
  "a relay must stay for a member that also has %s",
  (other) => {
    expect(() => removeFirst(through(1), other)).toThrow("node 1 is the only relay of node 3");
  },
);

test.each([through(2), "/ip4/10.0.0.3/tcp/1"])("a relay may leave if the member also has %s", (other) => {
  expect(() => removeFirst(through(1), other)).not.toThrow();
});
