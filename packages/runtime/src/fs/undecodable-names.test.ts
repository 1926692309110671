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
