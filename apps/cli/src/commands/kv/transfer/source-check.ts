/** Reads a whole source without writing, and finds what its import would refuse. */
import { formatCount } from "@aspenjs/operator/internal";
import type { ClientTicket } from "@aspenjs/protocol";
import { allows, ticketError } from "@aspenjs/protocol/internal";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { limits } from "../../../limits.ts";
import { LargeValueLines } from "./large-value-lines.ts";
import { NOTHING_LOST, tallied, type ImportRecord, type Tally } from "./source/import-record.ts";

/**
 * How many keys are remembered to detect repeated ones. Later keys are only compared with these, which bounds the
 * memory.
 */
const COMPARED_KEYS_MAX = 100_000;
const COMPARED_KEY_LENGTH_MAX = 8 * 1_048_576;

export interface Problem {
  readonly line: number;
  readonly reason: string;
  readonly code: ErrorCode;
  /**
   * Whether the problem concerns only one line of a JSON Lines file, so that the lines before it can still be imported.
   */
  readonly isOfOneLine: boolean;
}

export interface SourceCheck {
  readonly pairs: number;
  /** The first problems that were found, at most `importProblemsMax`. */
  readonly problems: readonly Problem[];
  readonly tally: Tally;
  readonly repeats: Pick<KeyRepeats, "count" | "note">;
}

/**
 * Checks that the ticket has not expired and allows writes.
 * @throws AspenError the error that the cluster would answer with
 */
export function assertMayImport({ access, expiresAtMs }: ClientTicket, nowMs: number): void {
  if (expiresAtMs !== undefined && expiresAtMs <= nowMs) throw ticketError("expired");
  if (!allows(access, "write")) throw new AspenError("forbidden", "an import needs a ticket with write access");
}

/**
 * Reads all records without writing them, and collects what an import would refuse or lose.
 * @param keyPrefixes the prefixes that the ticket allows; an empty list allows all keys
 * @param nowMs the date by which keys count as expired
 */
export async function checkRecords(
  records: AsyncIterable<ImportRecord>,
  keyPrefixes: readonly string[],
  nowMs: number,
): Promise<SourceCheck> {
  const problems: Problem[] = [];
  const repeats = new KeyRepeats();
  let pairs = 0;
  let tally = NOTHING_LOST;
  const iterator = records[Symbol.asyncIterator]();
  // The iterator is shared with `problemOf`, which consumes the remaining lines of a large value from it.
  for await (const record of { [Symbol.asyncIterator]: () => iterator }) {
    const { line, outcome } = record;
    tally = tallied(tally, outcome);
    const pair = outcome.kind === "pair" ? outcome.pair : outcome.kind === "part" ? outcome.part : undefined;
    const key = pair?.key;
    // Once a problem is known, leftover parts of a large value are skipped, because each would only repeat that
    // problem.
    if (outcome.kind === "part" && outcome.part.offset > 0 && problems.length > 0) continue;
    const problem = outcome.kind === "pair" ? undefined : await problemOf(record, iterator);
    if (problem !== undefined) problems.push({ ...problem, code: "invalid_request" });
    else if (key === undefined) continue;
    else if (keyPrefixes.length > 0 && !keyPrefixes.some((prefix) => key.startsWith(prefix))) {
      const reason = `the ticket does not reach the key ${JSON.stringify(key)}; it reaches ${JSON.stringify(keyPrefixes)}`;
      problems.push({ line, reason, code: "forbidden", isOfOneLine: false });
    } else if ((pair?.expiresAt ?? Infinity) <= nowMs) tally = tallied(tally, { kind: "expired" });
    else {
      pairs += 1;
      repeats.add(key, line);
    }
    if (problems.length === limits.importProblemsMax) break;
  }
  return { pairs, problems, tally, repeats };
}

async function problemOf(
  record: ImportRecord,
  rest: AsyncIterator<ImportRecord>,
): Promise<Omit<Problem, "code"> | undefined> {
  const { line, outcome } = record;
  if (outcome.kind === "bad") return { line, reason: outcome.reason, isOfOneLine: outcome.isOfOneLine === true };
  if (outcome.kind !== "part") return undefined;
  const value = new LargeValueLines(outcome.part, record, rest);
  try {
    const parts = value.content();
    while ((await parts.next()).done !== true);
    return undefined;
  } catch (error) {
    if (value.problem === undefined) throw error;
    return { ...value.problem, isOfOneLine: false };
  }
}

/** Counts the pairs that replace an earlier one of the same source. */
class KeyRepeats {
  readonly #lines = new Map<string, number>();
  #keyLength = 0;
  #count = 0;
  #first = "";

  get count(): number {
    return this.#count;
  }

  get note(): string | undefined {
    if (this.#count === 0) return undefined;
    const count = `${this.#isFull ? "at least " : ""}${formatCount(this.#count)}`;
    return `values that replace an earlier one of the same key: ${count}; the first is ${this.#first}`;
  }

  get #isFull(): boolean {
    return this.#lines.size >= COMPARED_KEYS_MAX || this.#keyLength >= COMPARED_KEY_LENGTH_MAX;
  }

  add(key: string, line: number): void {
    const earlier = this.#lines.get(key);
    if (earlier !== undefined) {
      if (this.#count === 0) this.#first = `${JSON.stringify(key)}, in the lines ${earlier} and ${line}`;
      this.#count += 1;
    } else if (!this.#isFull) {
      this.#lines.set(key, line);
      this.#keyLength += key.length;
    }
  }
}
