import { limits as apiLimits, type SqlStore } from "@aspenjs/kv";
import { formatBytes, formatCount, formatDuration, UsageError } from "@aspenjs/operator/internal";
import { Option } from "commander";
import { durationParser } from "../../arguments/arg-parser.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { consistencyOption } from "../../invocation/read-options.ts";
import { limits } from "../../limits.ts";
import { readLines } from "../../terminal/line-reader.ts";
import { textChunks } from "../../terminal/text-chunks.ts";
import { SqlPrompt, type QueryOptions } from "./sql-prompt.ts";
import { parameterOf, sqlReport } from "./sql-report.ts";
import { StatementSplitter } from "./statement-splitter.ts";

const HELP = `
Views:
  kv(key, value, value_text, version, create_revision, mod_revision, lease_id, large_value, deadline_ms, remaining_ms)
  leases(lease_id, ttl_ms, deadline_ms, key_count)

Parameters that look like numbers are numbers. A query that returns more than ${formatCount(apiLimits.sqlRowsMax)} rows or ${formatBytes(apiLimits.resultBytesMax)} fails.
Without a statement, a terminal gets a prompt (enter .help there). Other input is read as statements that end with a
semicolon; the command stops at the first one that fails.
`;

export function sqlCommand(): AspenCommand {
  return new AspenCommand("sql")
    .summary("run SQL queries")
    .description(
      "Runs a SELECT statement, or EXPLAIN QUERY PLAN of one, on the data at one revision. Queries cannot change data.",
    )
    .argument("[statement]", "the statement")
    .argument("[parameter...]", `values for each ? in the statement, at most ${apiLimits.sqlParametersMax}`)
    .addOption(consistencyOption())
    .addOption(
      new Option("--timeout <duration>", "stop a query after this time, at most 30s")
        .argParser(durationParser("timeout", apiLimits.sqlDeadlineMsMax))
        .default(apiLimits.sqlDeadlineMsDefault, formatDuration(apiLimits.sqlDeadlineMsDefault)),
    )
    .notes(HELP)
    .examples(
      "aspen sql 'SELECT key, version FROM kv LIMIT 10'",
      "aspen sql 'SELECT count(*) FROM kv WHERE key LIKE ?' 'job/%'",
      "aspen sql 'SELECT * FROM leases' -o json",
      ["aspen sql", "opens a prompt"],
      "aspen sql < report.sql",
    )
    .run((invocation, statement: string | undefined, parameters: readonly string[], options: QueryOptions) =>
      invocation.withClient(async ({ sql }) => {
        if (statement !== undefined) return runQuery(invocation, sql, statement, options, parameters);
        if (!invocation.host.terminal.input.isTty) return runInput(invocation, sql, options);
        return runPrompt(invocation, sql, options);
      }),
    );
}

async function runQuery(
  invocation: Invocation,
  store: SqlStore,
  sql: string,
  { consistency, timeout }: QueryOptions,
  parameters: readonly string[] = [],
): Promise<void> {
  const request = { sql, parameters: parameters.map(parameterOf), consistency };
  await invocation.print(sqlReport(await store.query(request, { deadlineMs: timeout })));
}

async function runInput(invocation: Invocation, store: SqlStore, options: QueryOptions): Promise<void> {
  const splitter = new StatementSplitter();
  for await (const line of readLines(textChunks(invocation.host.terminal.input.chunks()), limits.sqlLineBytesMax)) {
    if (line.kind === "overlong") throw new UsageError(`line ${line.number} is too long`);
    const text = Buffer.from(line.bytes).toString();
    for (const sql of splitter.add(`${text}\n`)) await runQuery(invocation, store, sql, options);
  }
  const rest = splitter.finish();
  if (rest !== undefined) await runQuery(invocation, store, rest, options);
}

async function runPrompt(invocation: Invocation, store: SqlStore, options: QueryOptions): Promise<void> {
  const prompt = invocation.host.openPrompt();
  try {
    await new SqlPrompt(invocation, store, prompt, options).run();
  } finally {
    prompt.close();
  }
}
