import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { createCommandLine } from "../src/command-line.ts";

const MAIN = fileURLToPath(new URL("../src/main.ts", import.meta.url));

test.each([
  ["more nodes than a run may have", ["--nodes", "10", "--seed", "1"], "nodeCount is missing or wrong"],
  ["seeds beyond the last one", ["--from", "4294967295", "--seeds", "2"], "seed is missing or wrong"],
  ["an empty seed", ["--seed", ""], "a whole number is expected"],
  ["no seeds", ["--seeds", "0"], "at least one is needed"],
  ["a missing artifact", ["--replay", "nowhere.json"], "no such file"],
  ["a file that is not an artifact", ["--replay", MAIN], "not an artifact of a run"],
  ["an unknown fault", ["--faults", "rain"], "unknown: rain"],
])("refuses %s", async (_name, flags, message) => {
  const commandLine = createCommandLine().configureOutput({ writeErr: () => {} });
  await expect(commandLine.parseAsync(flags, { from: "user" })).rejects.toThrow(message);
});

test("wrong arguments give one line on standard error and exit code 2", async () => {
  const running = promisify(execFile)(process.execPath, ["--conditions=@aspenjs/source", MAIN, "--seeds", "0"]);
  const stderr: unknown = expect.stringMatching(/^error: .*\n$/);
  await expect(running).rejects.toMatchObject({ code: 2, stderr });
});
