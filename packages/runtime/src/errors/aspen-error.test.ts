import { describe, expect, test, vi } from "vitest";
import { AspenError } from "./aspen-error.ts";
import { ERROR_CODES, isRetryable } from "./error-code.ts";

/** Loads the module a second time, as a program does that has two versions of the package. */
async function duplicateInstall(): Promise<{ readonly AspenError: typeof AspenError }> {
  vi.resetModules();
  return await import("./aspen-error.ts");
}

describe("AspenError", () => {
  test("instanceof works across two instances of the module, in both directions", async () => {
    const other = await duplicateInstall();
    expect(other.AspenError).not.toBe(AspenError);
    expect(new other.AspenError("timeout", "late") instanceof AspenError).toBe(true);
    expect(new AspenError("timeout", "late") instanceof other.AspenError).toBe(true);
    expect(AspenError.isCode(new other.AspenError("timeout", "late"), "timeout")).toBe(true);
  });

  test.each([new Error("x"), { code: "timeout" }, undefined, null, "AspenError", 1])(
    "%j is not an AspenError",
    (value) => {
      expect(value instanceof AspenError).toBe(false);
      expect(AspenError.isCode(value, "timeout")).toBe(false);
    },
  );

  test("is an Error with name, message, cause and a stack", () => {
    const cause = new Error("socket closed");
    const error = new AspenError("unavailable", "no quorum", { cause, details: { size: 2 } });
    expect(error).toBeInstanceOf(Error);
    expect([error.name, error.message, error.code, error.cause]).toEqual([
      "AspenError",
      "no quorum",
      "unavailable",
      cause,
    ]);
    expect(error.details).toEqual({ size: 2 });
    expect(error.stack).toContain("aspen-error.test.ts");
  });

  test("has neither a cause nor details by default", () => {
    const error = new AspenError("internal", "broken");
    expect("cause" in error).toBe(false);
    expect(error.details).toEqual({});
  });

  test("its brand does not appear in JSON", () => {
    const error = new AspenError("timeout", "late");
    expect(JSON.parse(JSON.stringify(error))).toEqual({
      name: "AspenError",
      code: "timeout",
      retryable: true,
      details: {},
    });
  });

  test.each(ERROR_CODES)("%s errors take their default for retryable from the code", (code) => {
    expect(new AspenError(code, "text").retryable).toBe(isRetryable(code));
    expect(new AspenError(code, "text", { retryable: !isRetryable(code) }).retryable).toBe(!isRetryable(code));
  });
});

test("errors of the cluster are retryable, errors of the request are not", () => {
  expect(ERROR_CODES.filter(isRetryable)).toEqual([
    "not_initialized",
    "not_leader",
    "unavailable",
    "timeout",
    "resource_exhausted",
    "shutting_down",
  ]);
});

test("error codes are distinct, in lower case with underscores", () => {
  expect(new Set(ERROR_CODES).size).toBe(ERROR_CODES.length);
  for (const code of ERROR_CODES) expect(code).toMatch(/^[a-z]+(_[a-z]+)*$/);
});

test("a message does not contain the token of a relay", () => {
  const { message } = new AspenError("unavailable", '"/dns/a/tcp/1/iroh/token/hush/p2p/b" or http://hush@a:1');
  expect(message).toBe('"/dns/a/tcp/1/iroh/p2p/b" or http://***@a:1');
});
