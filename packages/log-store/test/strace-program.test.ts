import { expect, test } from "vitest";
import { parseTrace } from "./strace-program.ts";

test("a call that another thread interrupted in the trace reads like a whole one", () => {
  const other = '7 write(1</dev/null>, "x", 1) = 1';
  const halves = ["8 fsync(18</data/log> <unfinished ...>", other, "8 <... fsync resumed>) = 0"];
  const calls = parseTrace(halves.join("\n"));
  expect(calls.at(-1)).toEqual({ thread: "8", name: "fsync", text: "fsync(18</data/log>) = 0", result: 0 });
  expect(calls).toEqual(parseTrace(`${other}\n8 fsync(18</data/log>) = 0`));
});
