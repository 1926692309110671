import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findChangedArgument, findChangedVariable } from "./undecodable-names.ts";

test("arguments that are not valid UTF-8 are found; a replacement character in valid UTF-8 is none of them", () => {
  const words = ["kv", "caf\ufffd"];
  expect(findChangedArgument(["kv", "café"], () => undefined)).toBeUndefined();
  expect(findChangedArgument(words, () => Buffer.from("aspen\0kv\0caf\ufffd\0"))).toBeUndefined();
  expect(findChangedArgument(words, () => Buffer.from("aspen\0kv\0caf\xe9\0", "latin1"))).toBe("caf\ufffd");
  expect(findChangedArgument(words, () => undefined)).toBe("caf\ufffd");
});

test("variables that are not valid UTF-8 are found by name", () => {
  const variables = { ASPEN_A: "\ufffd", ASPEN_DATA_DIR: "caf\ufffd", OTHER: "\ufffd" };
  const environment = Buffer.concat([
    Buffer.from("OTHER=\xff\0ASPEN_DATA_DIR=caf\xe9\0", "latin1"),
    Buffer.from("ASPEN_A=\ufffd\0"),
  ]);
  expect(findChangedVariable(["ASPEN_A", "ASPEN_DATA_DIR"], variables, () => environment)).toBe("ASPEN_DATA_DIR");
  expect(findChangedVariable(["ASPEN_A", "ASPEN_B"], variables, () => environment)).toBeUndefined();
  expect(findChangedVariable(["ASPEN_A"], { ASPEN_A: "a" }, () => undefined)).toBeUndefined();
});

test.skipIf(process.platform !== "linux")("a working directory without a usable path is a problem", () => {
  const root = mkdtempSync(join(tmpdir(), "aspen-names-"));
  const script = join(root, "problem.mjs");
  const module = new URL("undecodable-names.ts", import.meta.url).href;
  writeFileSync(script, `console.log((await import(${JSON.stringify(module)})).workingDirectoryProblem());`);
  const problemIn = (enter: string): string => {
    const command = `cd "${root}" && ${enter} && exec "$0" "$1"`;
    return spawnSync("bash", ["-c", command, process.execPath, script], { encoding: "utf8" }).stdout;
  };
  try {
    expect(problemIn("mkdir $'caf\\xe9' && cd $'caf\\xe9'")).toMatch(/^the path of the working directory is not valid/);
    expect(problemIn("mkdir gone && cd gone && rmdir ../gone")).toMatch(/^the working directory was removed/);
    expect(problemIn("mkdir $'\\ufffd' && cd $'\\ufffd'")).toBe("undefined\n");
  } finally {
    rmSync(root, { recursive: true });
  }
});
