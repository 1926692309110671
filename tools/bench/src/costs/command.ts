import { Command } from "commander";
import { wholeNumber } from "../harness/flags.ts";
import { prepareVersion, requireAspen } from "../harness/projects.ts";
import { printCounts } from "./counts.ts";
import type { LayersPlan } from "./layers.ts";

interface CostsFlags extends LayersPlan {
  readonly runs: number;
  readonly installed?: readonly string[];
  readonly layers?: true;
}

export const costsCommand = new Command("costs")
  .description("function calls and allocated bytes in three embedded nodes, for a put and at rest; prints Markdown")
  .option("--installed <directories...>", "projects in which aspen is installed; by default the working tree is built")
  .option("--runs <n>", "how often all is counted, each time with new processes", wholeNumber, 2)
  .option("--layers", "instead, show the sampled time of each layer for one put, next to its budget")
  .option("--puts <n>", "with --layers, the puts of each of eight loads, four of which warm up", wholeNumber, 1_000)
  .option("--callers <n>", "with --layers, how many puts are under way at a time", wholeNumber, 1)
  .option("--functions <n>", "with --layers, also list this many of the most expensive functions", wholeNumber)
  .action(async (flags: CostsFlags) => {
    const projects = flags.installed?.map(requireAspen) ?? [await prepareVersion("current")];
    if (flags.layers) {
      // This module loads TypeScript's parser, which would slow down the start of every command.
      const { printLayers } = await import("./layers.ts");
      await printLayers(projects, flags);
    } else {
      await printCounts(projects, flags.runs);
    }
    // The listeners of the exit stop all processes and remove their data.
    process.exit();
  });
