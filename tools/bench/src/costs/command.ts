import { Command } from "commander";
import { someOf, wholeNumber } from "../flags.ts";
import { prepareVersion, requireAspen } from "../projects.ts";
import { LOADS, printCounts, putsOf, type CountsPlan } from "./counts.ts";
import type { LayersPlan } from "./layers.ts";

interface CostsFlags extends CountsPlan, LayersPlan {
  readonly installed?: readonly string[];
  readonly layers?: true;
}

export const costsCommand = new Command("costs")
  .description("function calls and allocated bytes in three embedded nodes, for a put and at rest; prints Markdown")
  .option("--installed <directories...>", "projects in which aspen is installed; by default the working tree is built")
  .option("--rows <list>", "some of one (1 caller), many (64 callers), idle", someOf(LOADS), LOADS)
  .option("--runs <n>", "how often all is counted, each time with new processes", wholeNumber, 2)
  .option("--puts <n>", "the puts in a load by one caller; 64 callers make eight times as many", wholeNumber, 1_000)
  .option("--layers", "instead, show the sampled time of each layer for one put, next to its budget")
  .option("--callers <n>", "with --layers, how many puts are under way at a time", wholeNumber, 1)
  .option("--functions <n>", "with --layers, also list this many of the most expensive functions", wholeNumber)
  .action(async (flags: CostsFlags) => {
    const projects = flags.installed?.map(requireAspen) ?? [await prepareVersion("current")];
    if (flags.layers) {
      // This module loads TypeScript's parser, which would slow down the start of every command.
      const { printLayers } = await import("./layers.ts");
      await printLayers(projects, { ...flags, puts: putsOf(flags.callers, flags.puts) });
    } else {
      await printCounts(projects, flags);
    }
    // The listeners of the exit stop all processes and remove their data.
    process.exit();
  });
