import { Command } from "commander";
import { AspenCluster } from "./harness/aspen-cluster.ts";
import { measureBesideWriter, type BesideWriterOptions } from "./beside-writer.ts";
import { callWhile, latencyMsOf } from "./harness/callers.ts";
import { wholeNumber } from "./harness/flags.ts";
import { median } from "./harness/statistics.ts";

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
    const query = () => sql.query({ sql: SQL }, { deadlineMs: 30_000 });
    const timeQuery = async () => queryMs.push(await latencyMsOf(query));
    await query();
    await measureBesideWriter(store, flags, {
      name: "queries",
      run: (isOver) => callWhile(1, () => !isOver(), timeQuery),
    });
    console.log(`${queryMs.length} queries, p50 ${median(queryMs).toFixed(1)} ms`);
  });
