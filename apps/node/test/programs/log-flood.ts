/** Starts a child that inherits standard error, as a node does, logs more than any pipe holds, and crashes. */
import { spawnSync } from "node:child_process";
import { writeSync } from "node:fs";
import { createLevelLogger } from "../../src/log/logger.ts";
import { takeOverStderr } from "../../src/log/standard-error.ts";
import { limits } from "../../src/limits.ts";

const LINES = 4_000;

// A test that reads the last lines must not depend on how fast it is.
if (process.argv[2] === "--long-flush") Object.assign(limits, { logFlushMsMax: 120_000 });
const logger = createLevelLogger(takeOverStderr(), () => "info");
spawnSync("true", { stdio: ["ignore", "ignore", "inherit"] });
for (let line = 1; line <= LINES; line += 1) logger.log("info", "x".repeat(1_000), { line });
writeSync(1, "flooded\n");
process.emitWarning("a warning");
setImmediate(() => {
  throw new Error("the last words");
});
