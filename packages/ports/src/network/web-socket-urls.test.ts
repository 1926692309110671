import { expect, test } from "vitest";
import { isWebSocketAddress } from "./node-addresses.ts";
import { addressOfUrl, webSocketPathOf } from "./web-socket-urls.ts";

test.each([
  ["wss://Example.com/aspen", "/dns/example.com/tcp/443/tls/ws/http-path/aspen", "/aspen"],
  ["wss://example.com", "/dns/example.com/tcp/443/tls/ws", ""],
  ["ws://127.0.0.1/p2p/@a/", "/ip4/127.0.0.1/tcp/80/ws/http-path/p2p%2F%40a%2F", "/p2p/@a/"],
  ["ws://[::1]:81/a b", "/ip6/::1/tcp/81/ws/http-path/a%2520b", "/a%20b"],
])("%s keeps its path as a multiaddr", (url, address, path) => {
  expect([addressOfUrl(url), webSocketPathOf(address), isWebSocketAddress(address)]).toEqual([address, path, true]);
});

test.each(["https://a.test/", "wss://a.test/?b", "wss://a.test/#b", "wss://u:p@a.test", "wss://", "ws://a.test:0"])(
  "%s is refused with an example",
  (url) => expect(() => addressOfUrl(url)).toThrow("like wss://example.com/aspen"),
);

test("a path adds no query and no line to a request", () => {
  expect(webSocketPathOf("/dns/a.test/tcp/80/ws/http-path/a%3F%0D%0A%")).toBe("/a%3F%0D%0A%");
});
