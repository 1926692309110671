import { expect, test } from "vitest";
import { escapeName, unescapeName } from "./names.ts";

test.for(["a/b", "100%", "%2F", "a\u0000b", "größe"])(
  "the name %j is escaped to one segment of a key, and unescaped unchanged",
  (name) => {
    const escaped = escapeName("the name", name);
    expect([/[/\u0000]/.test(escaped), unescapeName(escaped)]).toEqual([false, name]);
  },
);

test("the limit of a name counts its escaped bytes", () => {
  expect(escapeName("the name", "/".repeat(233))).toHaveLength(699);
  expect(() => escapeName("the name", "/".repeat(234))).toThrow("702 bytes");
});
