import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { Command, program } from "commander";
import { cleanUpOnExit } from "../harness/clean-up.ts";
import { wholeNumber } from "../harness/flags.ts";
import { mergeTables } from "./merge-tables.ts";

export const repeatCommand = new Command("repeat")
  .description("runs another command several times, and prints its tables with the median and range of each figure")
  .argument("<runs>", "how often the command runs, each time with new processes", wholeNumber)
  .argument("<command...>", "the command and its flags, as in: repeat 3 -- instances --rows put")
  .allowUnknownOption()
  .action(async (runs: number, words: readonly string[]) => {
    const outputs: string[] = [];
    for (let run = 1; run <= runs; run += 1) {
      console.error(`run ${run} of ${runs}`);
      outputs.push(await runOnce(words));
    }
    console.log(mergeTables(outputs));
  });

async function runOnce(words: readonly string[]): Promise<string> {
  const main = join(import.meta.dirname, "../main.ts");
  const child = spawn(process.execPath, [...process.execArgv, main, ...words], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  // This signal lets the command stop its own servers.
  const stop = cleanUpOnExit(() => child.kill("SIGTERM"));
  const [output] = await Promise.all([text(child.stdout), once(child, "close")]).finally(stop);
  // The progress shows each run, so that a later failure loses no figures.
  console.error(output);
  return child.exitCode === 0 ? output : program.error(`the run has ended with ${child.exitCode ?? child.signalCode}`);
}
