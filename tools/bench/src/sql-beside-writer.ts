import type { SqlStore } from "@aspenjs/kv";
import { Command } from "commander";
import { AspenCluster } from "./harness/aspen-cluster.ts";
import { measureBesideWriter, type BesideWriterOptions } from "./beside-writer.ts";
import { wholeNumber } from "./harness/flags.ts";
import { quantile } from "./harness/statistics.ts";

const SQL = "SELECT count(*), max(mod_revision) FROM kv WHERE key LIKE 'a%'";

export const sqlCommand = new Command("sql")
  .description("what a loop of SQL queries costs a writer, phase by phase in one run")
  .option("--keys <n>", "keys that the query counts", wholeNumber, 20_000)
  .option("--callers <n>", "concurrent writers", wholeNumber, 16)
  .option("--rounds <n>", "pairs of phases, without and with queries", wholeNumber, 4)
  .option("--seconds <n>", "duration of each phase", wholeNumber, 5)
  .action(async (flags: BesideWriterOptions) => {
    await using cluster = await AspenCluster.start();
    const { store, sql } = await cluster.connect(30_000);
    const queryMs: number[] = [];
    await queryUntil(sql, () => true, []);
    await measureBesideWriter(store, flags, { name: "queries", run: (isOver) => queryUntil(sql, isOver, queryMs) });
    console.log(`${queryMs.length} queries, p50 ${quantile(queryMs, 0.5).toFixed(1)} ms`);
  });

/** Runs the query at least once, and repeats it until `isOver` returns true. */
async function queryUntil(sql: SqlStore, isOver: () => boolean, latenciesMs: number[]): Promise<void> {
  do {
    const startMs = performance.now();
    await sql.query({ sql: SQL }, { deadlineMs: 30_000 });
    latenciesMs.push(performance.now() - startMs);
  } while (!isOver());
}
