import { printable, UsageError } from "@aspenjs/operator/internal";
import { decodeClientTicket } from "@aspenjs/protocol";
import { ticketError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { openLocalFile } from "../../../content/local-source.ts";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { showTransfer } from "../../../output/transfer-progress.ts";
import type { Host } from "../../../terminal/host.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import { untilAborted } from "../../../terminal/line-reader.ts";
import { StatusLine } from "../../../output/status-line.ts";
import type { ImportTarget } from "./blob-keys.ts";
import { checkReport, explainEnd, explainLosses, importReport } from "./import-report.ts";
import { Importer, type ImportOutcome } from "./importer.ts";
import { assertMayImport, checkRecords, type Problem, type SourceCheck } from "./source-check.ts";
import { NOTHING_LOST } from "./source/import-record.ts";
import { openRecords, type OpenedRecords, type SourceOptions } from "./source/open-records.ts";
import type { SourceFormat } from "./source/source-format.ts";

export interface ImportOptions extends Omit<SourceOptions, "format"> {
  readonly from?: SourceFormat;
  readonly dryRun?: boolean;
  readonly concurrency: number;
  readonly batch: number;
}

interface Source {
  readonly name: string;
  /** The content of the source. A file can be iterated again from its start, and a pipe only once. */
  readonly chunks: AsyncIterable<Uint8Array>;
  /** The size of the file, or `undefined` for a pipe. */
  readonly bytesTotal: number | undefined;
}

interface Import {
  readonly invocation: Invocation;
  readonly source: Source;
  readonly options: ImportOptions;
  readonly signal: AbortSignal;
}

export async function runImport(invocation: Invocation, file: string, options: ImportOptions): Promise<ExitCode> {
  const source = await openSource(file, invocation.host);
  using interruption = watchForInterruption(invocation.host);
  const task = { invocation, source, options, signal: interruption.signal };
  return await (options.dryRun === true ? dryRun(task) : importSource(task));
}

async function openSource(file: string, host: Host): Promise<Source> {
  if (file === "-") return { name: "standard input", chunks: host.terminal.input.chunks(), bytesTotal: undefined };
  const source = await openLocalFile(file, host, "import its files one by one");
  return { name: file, chunks: source.pieces(), bytesTotal: source.byteLength };
}

function openSourceRecords({ source, options, signal }: Import): Promise<OpenedRecords> {
  return openRecords(untilAborted(source.chunks, signal), { ...options, format: options.from });
}

function explain({ invocation, source }: Import, notes: readonly (string | undefined)[]): void {
  for (const note of notes) if (note !== undefined) invocation.hint(`${source.name}: ${printable(note)}`);
}

async function check(
  task: Import,
  keyPrefixes: readonly string[],
): Promise<SourceCheck & Pick<OpenedRecords, "format">> {
  const { records, format, notes } = await openSourceRecords(task);
  explain(task, notes);
  const status = new StatusLine(task.invocation.host, () => `checking ${printable(task.source.name)}`);
  const found = await checkRecords(records, keyPrefixes, Date.now()).finally(() => status.end());
  explain(task, [found.repeats.note]);
  return { ...found, format };
}

async function dryRun(task: Import): Promise<ExitCode> {
  const { invocation, source, signal } = task;
  const found = await check(task, await writablePrefixes(invocation));
  if (signal.aborted) {
    invocation.hint(`aspen: interrupted: ${source.name} was not checked completely`);
    return EXIT_CODES.failed;
  }
  for (const { line, reason } of found.problems) invocation.hint(`${source.name}:${line}: ${printable(reason)}`);
  explainLosses(invocation, found.tally);
  await invocation.print(checkReport(found, found.format));
  return found.problems.length === 0 ? EXIT_CODES.ok : EXIT_CODES.failed;
}

/**
 * Returns the key prefixes that the ticket claims to allow, without asking the cluster. Without a ticket it returns
 * none, so that a dry run still checks the file.
 * @throws AspenError if the ticket is invalid, expired or read-only
 */
async function writablePrefixes(invocation: Invocation): Promise<readonly string[]> {
  const isNamed = (invocation.options.ticket ?? invocation.options.ticketFile) !== undefined;
  const text = await invocation.findTicket().catch((error: unknown) => {
    if (isNamed || !(error instanceof UsageError)) throw error;
    invocation.hint("no ticket was found, so the right to write these keys is not checked");
  });
  if (text === undefined) return [];
  const outcome = decodeClientTicket(text);
  if (outcome.kind === "refused") throw ticketError(outcome.reason);
  assertMayImport(outcome.ticket, Date.now());
  return outcome.ticket.keyPrefixes;
}

async function importSource(task: Import): Promise<ExitCode> {
  const { invocation, source, signal } = task;
  const ticket = await invocation.findTicket();
  return invocation.withTicket(ticket, invocation.options.endpoint, async (client) => {
    const startedAtMs = invocation.host.nowMs();
    if (source.bytesTotal === undefined) return write(task, client, startedAtMs);
    const decoded = decodeClientTicket(ticket);
    const { problems, format } = await check(task, decoded.kind === "refused" ? [] : decoded.ticket.keyPrefixes);
    // One invalid line of JSON Lines does not reject the whole file: the lines before it are written.
    const refusal = problems.find(({ isOfOneLine }) => !isOfOneLine);
    if (refusal === undefined && !signal.aborted) return write(task, client, startedAtMs);
    const outcome = outcomeWithoutWrites(signal.aborted ? undefined : refusal, source.name);
    await invocation.print(
      importReport({ outcome, tally: NOTHING_LOST, format }, invocation.host.nowMs() - startedAtMs),
    );
    if (refusal === undefined || signal.aborted) return explainEnd(invocation, outcome, source.name);
    invocation.hint(`aspen: ${refusal.code}: ${source.name}:${refusal.line}: ${printable(refusal.reason)}`);
    invocation.hint(`  nothing was written${problems.length > 1 ? "; --dry-run lists more problems" : ""}`);
    return EXIT_CODES.failed;
  });
}

function outcomeWithoutWrites(problem: Problem | undefined, name: string): ImportOutcome {
  const progress = { pairsWritten: 0, writtenThrough: 0 };
  if (problem === undefined) return { ...progress, kind: "interrupted" };
  const { code, line, reason } = problem;
  if (code === "invalid_request") return { ...progress, kind: "badLine", line, reason };
  return { ...progress, kind: "failed", error: new AspenError(code, `${name}:${line}: ${reason}`) };
}

async function write(task: Import, { store, blobs }: ImportTarget, startedAtMs: number): Promise<ExitCode> {
  const { invocation, source, options, signal } = task;
  const { host } = invocation;
  const importer = new Importer({ store, blobs, batchPairs: options.batch, concurrency: options.concurrency, signal });
  const transferred = () => ({ pairs: importer.progress.pairsWritten, bytes: importer.bytesDone });
  const { records, format, notes } = await openSourceRecords(task);
  if (source.bytesTotal === undefined) explain(task, notes);
  const status = showTransfer(host, transferred, source.bytesTotal);
  const outcome = await importer.runRecords(records).finally(() => status.end());
  const { tally } = importer;
  await invocation.print(importReport({ outcome, tally, format }, host.nowMs() - startedAtMs));
  explainLosses(invocation, tally);
  if (outcome.kind === "complete" && outcome.pairsWritten + tally.skipped + tally.expired + tally.leased === 0) {
    explain(task, ["there are no keys in it; if there should be, its export has failed"]);
  }
  return explainEnd(invocation, outcome, source.name);
}
