import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { contactOfFailure } from "./peer-contact.ts";

function systemError(code: string): Error {
  return Object.assign(new Error(code), { code });
}

describe("contactOfFailure", () => {
  test.each<readonly [string, unknown, string]>([
    ["a machine that refuses the connection", systemError("ECONNREFUSED"), "refused"],
    [
      "a refusal among several addresses",
      new AspenError("unavailable", "the dial failed", {
        cause: new AggregateError([systemError("EHOSTUNREACH"), systemError("ECONNREFUSED")]),
      }),
      "refused",
    ],
    [
      "refusals until the deadline passed",
      new AspenError("timeout", "the deadline passed", { cause: systemError("ECONNREFUSED") }),
      "refused",
    ],
    ["no route to the machine", systemError("EHOSTUNREACH"), "silent"],
    ["no answer before the deadline", new AspenError("timeout", "the deadline passed"), "silent"],
    ["another error", new AspenError("unavailable", "another peer answers"), "unknown"],
    ["a value that is not an error", "late", "unknown"],
  ])("%s", (_title, failure, contact) => {
    expect(contactOfFailure(failure)).toBe(contact);
  });

  test("a cycle of causes does not hang", () => {
    const first = new Error("first");
    const second = new Error("second", { cause: first });
    first.cause = second;
    expect(contactOfFailure(first)).toBe("unknown");
  });
});
