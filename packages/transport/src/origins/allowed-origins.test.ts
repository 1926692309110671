import { expect, test } from "vitest";
import { parseAllowedOrigins, shownOrigin } from "./allowed-origins.ts";

test.each([
  ["https://app.example.org", ["https://app.example.org"], ["http://app.example.org", "https://app.example.org:8443"]],
  [
    "https://app.example.org",
    [],
    ["https://app.example.org.evil.test", "https://app.example.org@evil.test", "null", ""],
  ],
  ["https://app.example.org", [], ["https://app.example.org, https://evil.test", "https://x.app.example.org"]],
  [" HTTPS://App.Example.ORG:443/ ", ["https://app.example.org"], ["https://app.example.org:80"]],
  ["https://*.example.org", ["https://a.example.org", "https://a.b.example.org"], ["https://example.org"]],
  ["https://*.example.org", [], ["https://badexample.org", "https://a.example.org:1", "https://*.a.example.org"]],
  [
    "http://localhost:*",
    ["http://localhost", "http://localhost:5173"],
    ["http://localhost.evil.test:5173", "http://evil@localhost:1"],
  ],
  ["http://[0:0:0:0:0:0:0:1]:80", ["http://[::1]"], ["http://[::2]"]],
  ["https://bücher.example", ["https://xn--bcher-kva.example"], ["https://bucher.example"]],
  ["capacitor://LocalHost", ["capacitor://localhost"], ["tauri://localhost"]],
  ["*", ["https://any.test", "null"], []],
  ["none", [], ["http://localhost", "null", "none"]],
])("TO1: %s accepts %j and programs, and refuses %j", (pattern, accepted, refused) => {
  const isAllowed = parseAllowedOrigins([pattern]);
  expect([undefined, ...accepted, ...refused].filter(isAllowed)).toEqual([undefined, ...accepted]);
});

test("an empty list refuses every page", () => {
  expect([undefined, "http://localhost"].map(parseAllowedOrigins([]))).toEqual([true, false]);
});

test.each([
  ["null", "sandboxed"],
  ["file://", "serve the page over HTTP"],
  ["example.org", "has a scheme"],
  ["localhost:5173", "has a scheme"],
  ["https://example.org/app", "no path"],
  ["https://user@example.org", "has a scheme"],
  ["https://app-*.example.org", "https://*.example.org"],
  ["https://*", "* for all"],
  ["", "has a scheme"],
  ["wss://node.example.org", "the site of the page"],
  ["http://localhost:65536", "port is invalid"],
  ["http://*.10.0.0.1", "no subdomains"],
  ["none", "combined"],
])("%j is refused, even next to *", (pattern, advice) => {
  expect(() => parseAllowedOrigins(["*", pattern])).toThrow(advice);
});

test("an origin is shown as short, printable text", () => {
  expect(shownOrigin('a\u009b"\n')).toBe(String.raw`"a\u009b\u0022\u000a"`);
  expect(shownOrigin("a".repeat(16_000))).toHaveLength(202);
});
