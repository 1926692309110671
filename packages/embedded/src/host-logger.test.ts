import { expect, test } from "vitest";
import { checkOptions } from "./open-options.ts";

const error = new Error("no");

test.each([
  ["console", { log() {} }, [["warn", "aspen: slow", { part: "log", err: error }]]],
  [
    "pino",
    { child() {} },
    [
      ["debug", { part: "log" }, "detail"],
      ["warn", { part: "log", err: error }, "slow"],
    ],
  ],
])("a logger like %s gets lines in its own form", (_name, methods, expected) => {
  const lines = [];
  const levels = ["debug", "info", "warn", "error"].map((level) => [
    level,
    (...parts) => lines.push([level, ...parts]),
  ]);
  const logger = checkOptions({
    directory: "data",
    logger: { ...methods, ...Object.fromEntries(levels) },
  }).logger.child({ part: "log" });
  logger.log("debug", "detail");
  logger.log("warn", "slow", { error });
  expect(lines).toEqual(expected);
});
