import { expect, test } from "vitest";
import { outlastShortage } from "./shortage.ts";

test.each([
  ["ENFILE", "open", "repeated"],
  ["ENOMEM", "open", "repeated"],
  ["EIO", "open", "failed"],
  ["ENOMEM", "fsync", "failed"],
  ["EAGAIN", "fdatasync", "failed"],
  ["ENOMEM", "write", "failed"],
])("work that meets %s in %s has %s", async (code, syscall, expected) => {
  const errors = [Object.assign(new Error(code), { code, syscall })];
  const outcome = outlastShortage(async () => {
    const error = errors.pop();
    if (error !== undefined) throw error;
    return "repeated";
  });
  expect(await outcome.catch(() => "failed")).toBe(expected);
});
