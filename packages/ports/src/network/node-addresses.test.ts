import { expect, test } from "vitest";
import { isWebSocketAddress, selectAddresses, selectAddressesOfNodes } from "./node-addresses.ts";

const tcp = (node: number, count: number): string[] =>
  Array.from({ length: count }, (_, host) => `/ip4/10.0.${node}.${host}/tcp/7600/p2p/peer${node}`);
const ws = (node: number, count: number): string[] =>
  tcp(node, count).map((address) => address.replace("7600", "8600/ws"));

test.each([
  ["/ip4/10.0.0.1/tcp/8600/ws", true],
  ["/ip6/::1/tcp/8600/ws/p2p/a", true],
  ["/dns4/a.example.org/tcp/443/tls/ws/p2p/a", true],
  ["/dns/a.example.org/tcp/443/wss", true],
  ["/dns4/ws/tcp/7600", false],
  ["/ip4/10.0.0.1/tcp/8600/ws/p2p/a/p2p-circuit/p2p/b", false],
])("%s is a WebSocket address: %s", (address, expected) => {
  expect(isWebSocketAddress(address)).toBe(expected);
});

test("WebSocket addresses come last, and neither kind crowds out the other", () => {
  expect(selectAddresses([...ws(1, 1), ...tcp(1, 2), ...ws(1, 1)])).toEqual([...tcp(1, 2), ...ws(1, 1)]);
  expect(selectAddresses([...tcp(1, 20), ...ws(1, 20)])).toEqual([...tcp(1, 8), ...ws(1, 8)]);
  expect(selectAddresses([...tcp(1, 20), ...ws(1, 1)])).toEqual([...tcp(1, 15), ...ws(1, 1)]);
  expect(selectAddresses([...ws(1, 20), ...tcp(1, 1)])).toEqual([...tcp(1, 1), ...ws(1, 15)]);
});

test("every node gets an address of each kind before any gets a second one", () => {
  const nodes = [1, 2, 3].map((node) => [...tcp(node, 8), ...ws(node, 8)]);
  const firsts = [tcp, ws].flatMap((kind) => [1, 2, 3].flatMap((node) => kind(node, 1)));
  expect(selectAddressesOfNodes(nodes, 6)).toEqual(firsts);
});
