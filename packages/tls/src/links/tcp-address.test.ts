import { expect, test } from "vitest";
import { lastPeerIn, tcpAddressOf } from "./tcp-address.ts";

const PEER = "12D3KooWGyWNaSeqmWSdx1rdeGKkWtnbAhwnFhnLkU2Wh9ZMRQKj";
const RELAY = "12D3KooWGaF14VargCPvXrHSwnmmjzWJ7u1uraNo7UmpwF72Nh1A";

test.each([
  ["/ip4/10.0.0.1/tcp/7600", { host: "10.0.0.1", port: 7_600, peerId: undefined }],
  [`/ip6/::1/tcp/7600/p2p/${PEER}`, { host: "::1", port: 7_600, peerId: PEER }],
  ["/dns4/node-1.example.org/tcp/1", { host: "node-1.example.org", port: 1, peerId: undefined }],
])("%s can be dialled directly", (address, expected) => {
  expect(tcpAddressOf(address)).toEqual(expected);
});

test.each([
  "",
  "10.0.0.1:7600",
  "/ip4/10.0.0.1.2/tcp/7600",
  "/ip4/::1/tcp/7600",
  "/ip4/10.0.0.1/tcp/65536",
  "/ip4/10.0.0.1/tcp/7600/ws",
  "/ip4/10.0.0.1/udp/7600/quic-v1",
  `/ip4/10.0.0.1/tcp/7600/p2p/${RELAY}/p2p-circuit/p2p/${PEER}`,
])("%j is left to libp2p", (address) => {
  expect(tcpAddressOf(address)).toBeUndefined();
});

test("the last peer of an address is the one that is reached", () => {
  expect(lastPeerIn(`/ip4/10.0.0.1/tcp/1/ws/p2p/${PEER}`)).toBe(PEER);
  expect(lastPeerIn(`/ip4/10.0.0.1/tcp/1/p2p/${RELAY}/p2p-circuit/p2p/${PEER}`)).toBe(PEER);
  expect(lastPeerIn("/ip4/10.0.0.1/tcp/1/ws")).toBeUndefined();
});
