import { Command } from "commander";
import { wholeNumber, wholeNumbers } from "../harness/flags.ts";
import { median } from "../harness/statistics.ts";
import { printTable } from "../harness/table.ts";

const ROWS = [
  ["open and read one key, ms", "openMs"],
  ["memory after that, MiB", "memoryMib"],
  ["then read 100 scattered keys, ms", "readsMs"],
  ["then the first write, ms", "writeMs"],
] as const;

export const browserCommand = new Command("browser")
  .description("opens a stored document in Chromium, compared with Yjs and y-indexeddb; prints Markdown")
  .option("--entries <list>", "entries of the copies", wholeNumbers, [10_000, 100_000])
  .option("--runs <n>", "visits, of which the median counts", wholeNumber, 5)
  .action(async ({ entries, runs }: { readonly entries: readonly number[]; readonly runs: number }) => {
    // The module is loaded only here, so that the other commands do not have Playwright in their memory.
    const { measureVisits, SYSTEMS } = await import("./stored-replicas.ts");
    for (const count of entries) {
      const visits = await measureVisits(count, runs);
      const head = [`${count.toLocaleString("en")} entries`, ...Object.values(SYSTEMS)];
      const rows = ROWS.map(([name, field]) => [
        name,
        ...visits.map((ofSystem) =>
          median(ofSystem.map((visit) => visit[field])).toFixed(field === "memoryMib" ? 1 : 0),
        ),
      ]);
      printTable(head, rows);
    }
  });
