/** The command line does not load the packages that define these limits, so its texts repeat the numbers. */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { protocolLimits } from "@aspenjs/protocol";
import { stateMachineLimits, type HistoryLimits } from "@aspenjs/state-machine";
import { expect, test } from "vitest";

const CLI = new URL("../../../../apps/cli/", import.meta.url);
const { historyAgeMsMax, historyRevisionsMax, historyBytesMax }: HistoryLimits = stateMachineLimits;
const count = (value: number): string => value.toLocaleString("en-US");

test.each([
  {
    words: ["kv", "history"],
    statement:
      `for ${historyAgeMsMax === 3_600_000 ? "one hour" : `${historyAgeMsMax} ms`}, and at most the last ` +
      `${count(historyRevisionsMax)} revisions or ${historyBytesMax / 2 ** 20} MiB`,
  },
  { words: ["doc", "create"], statement: `at most ${count(protocolLimits.documentsMax)} documents` },
])("the help of $words states the real limits", async ({ words, statement }) => {
  const main = fileURLToPath(new URL("src/main.ts", CLI));
  const help = await promisify(execFile)(process.execPath, ["--conditions=@aspenjs/source", main, ...words, "--help"]);
  expect(help.stdout.replaceAll(/\s+/g, " ")).toContain(statement);
});
