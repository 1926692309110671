import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "../../../../support/helpers/run-command.ts";
import type { CostRow } from "./cost-table.ts";

export const COSTS_PAGE = new URL("../../operation-costs.md", import.meta.url);
const PROGRAMS = new URL("../../test/programs/", import.meta.url);
const RUN_MS_MAX = 170_000;

export async function countCosts(): Promise<CostRow[]> {
  return [...(await runCounter("count-costs.ts")), ...(await runCounter("count-follower-costs.ts"))];
}

/** @param preloaded the URLs of modules that the program loads before Aspen */
export async function runCounter(name: string, preloaded: readonly string[] = []): Promise<CostRow[]> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-costs-"));
  const imports = [new URL("cost-probe.ts", PROGRAMS).href, ...preloaded].map((url) => `--import=${url}`);
  const program = fileURLToPath(new URL(name, PROGRAMS));
  try {
    const words = ["--conditions=@aspenjs/source", "--no-warnings", ...imports, program, directory];
    // Node.js loads the probe only into a thread that starts from a file.
    const env = { ASPEN_TEST_SCRIPTS: "sources" };
    const { output } = await runCommand(process.execPath, words, { env, timeoutMs: RUN_MS_MAX });
    // The program kills itself, so its exit code tells nothing.
    if (!output.startsWith("[{")) throw new Error(`the costs were not counted:\n${output}`);
    return JSON.parse(output) as CostRow[];
  } finally {
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}
