import { execFileSync } from "node:child_process";
import type { LogFields, Logger } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { clientsWithin, readFilesMax } from "./file-limit.ts";

test.each([
  [Infinity, 10_000],
  [16_024, 10_000],
  [16_023, 9_999],
  [4_096, 2_048],
  [1_024, 341],
  [1, 1],
])("%d file descriptors allow %d of 10,000 clients, and a lower limit is logged", (filesMax, clientsMax) => {
  const lines: (LogFields | undefined)[] = [];
  const logger: Logger = { log: (_level, _message, fields) => void lines.push(fields), child: () => logger };
  expect(clientsWithin(filesMax, 10_000, logger)).toBe(clientsMax);
  expect(lines).toEqual(clientsMax === 10_000 ? [] : [{ clientsMax, wanted: 10_000, filesMax, filesNeeded: 16_024 }]);
});

test.skipIf(process.platform === "win32")("the limit is the one that a shell of this process reports", async () => {
  const reported = execFileSync("sh", ["-c", "ulimit -n"], { encoding: "utf8" }).trim();
  expect(await readFilesMax()).toBe(reported === "unlimited" ? Infinity : Number(reported));
});
