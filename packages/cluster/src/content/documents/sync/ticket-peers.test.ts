import { expect, test } from "vitest";
import { ticketPeersOf } from "./ticket-peers.ts";

test("a document ticket names five members, and the WebSocket address of every member that has one", () => {
  const tcp = [1, 2, 3, 4].map((host) => `/ip4/10.0.0.${host}/tcp/7600`);
  const proxy = "/dns4/node.example.org/tcp/443/tls/ws";
  const members = ["a", "b", "c", "d", "e", "f", "g"].map((peerId) => ({
    peerId,
    addresses: [...tcp, ...("ag".includes(peerId) ? [proxy] : [])].map((address) => `${address}/p2p/${peerId}`),
  }));
  const peers = ticketPeersOf(members);
  expect(peers.map(({ peerId }) => peerId).join("")).toBe("abcdeg");
  expect(peers[0]?.addresses).toEqual([...tcp.slice(0, 3), proxy]);
  expect(peers.at(-1)?.addresses).toEqual([tcp[0], proxy]);
});
