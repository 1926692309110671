import { expect, test } from "vitest";
import { irohAddressOf, irohRelaysOf } from "./relay-addresses.ts";

test.each([
  ["http://a-b_c@10.0.0.1:7700", "/ip4/10.0.0.1/tcp/7700/iroh/token/a-b_c"],
  ["https://relay.example.org./", "/dns/relay.example.org./tcp/443/tls/iroh"],
  ["http://[::1]", "/ip6/::1/tcp/80/iroh"],
])("%s is the address %s", (url, address) => {
  expect(irohAddressOf(url)).toBe(address);
  expect(irohRelaysOf([`${address}/p2p/a`, `${address}/p2p/b`, "/dns/iroh/tcp/1"])).toEqual([address]);
});

test.each([
  "",
  "a:1",
  "ws://a",
  "http://a:0",
  "http://a:70000",
  "http://a/b",
  "http://a:b@c",
  `http://${"a".repeat(200)}@b`,
])("%j is no relay", (url) => {
  expect(() => irohAddressOf(url)).toThrow("the URL of a relay is");
});
