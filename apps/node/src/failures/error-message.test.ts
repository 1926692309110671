import { mkdirSync } from "node:fs";
import { AspenError, AssertionFailure } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { errorMessage } from "./error-message.ts";

function thrownBy(work: () => unknown): unknown {
  try {
    work();
  } catch (error) {
    return error;
  }
  throw new Error("nothing was thrown");
}

test("an AspenError is printed with its causes, without a stack", () => {
  const cause = new AspenError("unavailable", "the address is taken", {
    cause: { code: "io_failed", message: "EINUSE" },
  });
  expect(errorMessage(new AspenError("unavailable", "cannot start", { cause }))).toBe(
    "aspen-node: unavailable: cannot start\n  caused by: unavailable: the address is taken\n  caused by: EINUSE\n",
  );
});

test("a known failure is printed with what to do, unless its message says so", () => {
  expect(errorMessage(new AspenError("corrupt", "the file is no database"))).toMatch(
    /^aspen-node: corrupt: the file is no database\n {2}what to do: change nothing in the data directory, .*doctor/,
  );
  const said = new AspenError("forbidden", "this user may not write to /x; run the node as the user that owns it");
  expect(errorMessage(said)).toBe(`aspen-node: forbidden: ${said.message}\n`);
});

test("an error of the operating system names the path, without a stack", () => {
  const error = thrownBy(() => mkdirSync(import.meta.filename));
  expect(errorMessage(error)).toBe(`aspen-node: EEXIST: file already exists, mkdir '${import.meta.filename}'\n`);
});

test("a bug is printed with its stack", () => {
  const text = errorMessage(new AssertionFailure("the log has no holes"));
  expect(text).toMatch(/^aspen-node: internal: .*the log has no holes\n\s+at /);
});
