import { expect, test } from "vitest";
import { dialableTargetOf } from "./web-socket-address.ts";

const PEER = `12D3KooW${"a".repeat(44)}`;
const HTTPS = "https://app.example.org";

test.each([
  [`/ip4/10.0.0.1/tcp/7601/ws/p2p/${PEER}`, "http://10.0.0.2", { url: "ws://10.0.0.1:7601", peerId: PEER }],
  ["/dns4/node.example.org/tcp/443/tls/ws", HTTPS, { url: "wss://node.example.org", peerId: undefined }],
  ["/dns/node.example.org/tcp/8443/wss", HTTPS, { url: "wss://node.example.org:8443" }],
  ["/ip6/::1/tcp/7601/ws", HTTPS, { url: "ws://[::1]:7601", isLoopback: true }],
  ["/ip4/127.0.0.1/tcp/7601/ws", HTTPS, { isLoopback: true }],
  ["/dns4/localhost/tcp/7601/ws", undefined, { isLoopback: true }],
])("dials %s from %s", (address, origin, target) => {
  expect(dialableTargetOf(address, origin)).toMatchObject(target);
});

test.each([
  [`/ip4/10.0.0.1/tcp/7600/p2p/${PEER}`, "announce a ws:// or wss:// URL"],
  [`/ip4/10.0.0.1/tcp/7601/ws/p2p/${PEER}/p2p-circuit/p2p/${PEER}`, "only over WebSockets"],
  ["/ip4/10.0.0.1/udp/7600/quic-v1", "only over WebSockets"],
  ["/ip4/10.0.0.1/tcp/70000/wss", "only over WebSockets"],
  ["/dns4/user@node.example.org/tcp/443/wss", "only over WebSockets"],
  ["/ip4/10.0.0.1/tcp/7601/ws", "proxy with TLS"],
  ["/dns4/localhost.example.org/tcp/7601/ws", "proxy with TLS"],
])("TW6: an https page refuses %s, and says what to do", (address, remedy) => {
  expect(dialableTargetOf(address, HTTPS)).toMatchObject({
    code: "unsupported",
    details: { address },
    message: expect.stringContaining(remedy) as string,
  });
});
