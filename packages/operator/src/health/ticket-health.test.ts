import { expect, test } from "vitest";
import { ticketFindings } from "./ticket-health.ts";

const RELAY = "/ip4/10.0.0.9/tcp/7600/p2p/relay/p2p-circuit";
const MEMBERS = [
  { nodeId: 1, kind: "voter", peerId: "a", addresses: ["/ip4/10.0.0.1/tcp/7600/p2p/a"] },
  { nodeId: 2, kind: "voter", peerId: "b", addresses: ["/ip4/10.0.0.2/tcp/7600/p2p/b", `${RELAY}/p2p/b`] },
] as const;

test.each([
  ["names a member", "/ip4/10.0.0.2/tcp/7600/p2p/b", false],
  ["names a replaced node at the direct address of a member", "/ip4/10.0.0.2/tcp/7600/p2p/old", false],
  ["has an address without a peer id", "/dns/db/tcp/7600", false],
  ["names a replaced node behind a relay", `${RELAY}/p2p/old`, true],
  ["names a node whose address no member has", "/ip4/10.0.0.3/tcp/7600/p2p/old", true],
])("a ticket that %s (%s) is outdated: %s", (_name, address, isOutdated) => {
  const notice = { severity: "notice", kind: "ticketOutdated", reachable: 1, named: 2 };
  expect(ticketFindings([...MEMBERS[0].addresses, address], MEMBERS)).toEqual(isOutdated ? [notice] : []);
});
