/** What `kv import` prints. */
import { unreachable } from "@aspenjs/runtime/internal";
import { formatCount, formatDuration, printable, ratePerSecond } from "@aspenjs/operator/internal";
import { EXIT_CODES, exitCodeOf, type ExitCode } from "../../../exit-code.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import type { Report } from "../../../output/report.ts";
import type { ImportOutcome } from "./importer.ts";
import type { SourceCheck } from "./source-check.ts";
import type { Tally } from "./source/import-record.ts";
import type { SourceFormat } from "./source/source-format.ts";

export function checkReport(
  { pairs, problems, tally, repeats }: SourceCheck,
  format: SourceFormat | undefined,
): Report {
  const listed = problems.map(({ line, reason }) => ({ line, reason }));
  const verdict = problems.length === 0 ? `${keyCountText(pairs)} can be imported` : "the file cannot be imported";
  return {
    json: { outcome: "checked", format: format ?? null, pairs, problems: listed, repeated: repeats.count, ...tally },
    table: () => `${verdict}${format === undefined ? "" : ` as ${format}`}; nothing was written`,
    raw: () => `${pairs}\n`,
  };
}

export function explainLosses(invocation: Invocation, { skipped, expired, leased, withoutFlags }: Tally): void {
  if (skipped > 0) invocation.hint(`skipped because of their type: ${keyCountText(skipped)}`);
  if (expired > 0) invocation.hint(`skipped because their time to live had ended: ${keyCountText(expired)}`);
  if (leased > 0) {
    invocation.hint(`skipped because of their lease, whose time the dump does not contain: ${keyCountText(leased)}`);
    invocation.hint("  to import them so that they never expire, remove the leases: jq 'del(.kvs[].lease)' FILE");
  }
  if (withoutFlags > 0) invocation.hint(`imported without flags: ${keyCountText(withoutFlags)}`);
}

export function keyCountText(count: number): string {
  return `${formatCount(count)} ${count === 1 ? "key" : "keys"}`;
}

/** If the import ended early, prints the reason and how far it got. */
export function explainEnd(invocation: Invocation, outcome: ImportOutcome, name: string): ExitCode {
  const written = `${name} is written up to line ${outcome.writtenThrough}`;
  switch (outcome.kind) {
    case "complete":
      return EXIT_CODES.ok;
    case "interrupted":
      invocation.hint(`aspen: interrupted: ${written}`);
      return EXIT_CODES.failed;
    case "badLine":
      invocation.hint(`aspen: invalid_request: ${name}:${outcome.line}: ${printable(outcome.reason)}`);
      return EXIT_CODES.failed;
    case "failed":
      invocation.hint(`aspen: ${outcome.error.code}: ${printable(outcome.error.message)}`);
      invocation.hint(`  ${written}; later lines may be written, too`);
      return exitCodeOf(outcome.error);
    default:
      return unreachable(outcome);
  }
}

interface ImportResult {
  readonly outcome: ImportOutcome;
  readonly tally: Tally;
  readonly format: SourceFormat | undefined;
}

export function importReport({ outcome, tally, format }: ImportResult, elapsedMs: number): Report {
  const { kind, pairsWritten, writtenThrough } = outcome;
  const keysPerSecond = Math.round(ratePerSecond(pairsWritten, elapsedMs));
  return {
    json: {
      outcome: kind,
      pairsWritten,
      writtenThrough,
      elapsedMs: Math.round(elapsedMs),
      keysPerSecond,
      format: format ?? null,
      ...tally,
    },
    table: () =>
      `${keyCountText(pairsWritten)} written in ${formatDuration(elapsedMs)}, ${formatCount(keysPerSecond)}/s`,
    raw: () => `${pairsWritten}\n`,
  };
}
