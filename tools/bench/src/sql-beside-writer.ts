import type { SqlStore } from "@aspenjs/api";
import { ProcessCluster } from "@aspenjs/e2e/process-cluster";
import { measureBesideWriter, percentile, type BesideWriterOptions, type BesideWriterReport } from "./beside-writer.ts";

export interface SqlBesideWriterReport extends BesideWriterReport {
  readonly queries: number;
  readonly queryP50Ms: number;
}

const SQL = "SELECT count(*), max(mod_revision) FROM kv WHERE key LIKE 'a%'";

/** Runs one query after another while the writer runs. */
export async function measureSqlBesideWriter(options: BesideWriterOptions): Promise<SqlBesideWriterReport> {
  const cluster = await ProcessCluster.form(3);
  try {
    const client = await cluster.connect({ deadlineMs: 30_000 });
    const queryMs: number[] = [];
    await queryUntil(client.sql, () => true, []);
    const report = await measureBesideWriter(client.store, options, (isOver) =>
      queryUntil(client.sql, isOver, queryMs),
    );
    return { ...report, queries: queryMs.length, queryP50Ms: percentile(queryMs, 0.5) };
  } finally {
    await cluster.close();
  }
}

/** Number of queries, at least one. */
async function queryUntil(sql: SqlStore, isOver: () => boolean, latenciesMs: number[]): Promise<void> {
  do {
    const startMs = performance.now();
    await sql.query({ sql: SQL }, { deadlineMs: 30_000 });
    latenciesMs.push(performance.now() - startMs);
  } while (!isOver());
}
