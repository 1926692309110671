/**
 * Examines the log of a node that is not running, without LMDB. It only reads the file, takes no lock, and no damage can end
 * the process. It verifies the same as opening the log does: pages, checksums, the hash chain, and the header.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import type { LogIndex, Membership, Term } from "@aspenjs/ports";
import { isError, TermRuns } from "@aspenjs/runtime/internal";
import { DecodeError } from "@aspenjs/codec";
import { isSameHash, loadChainHasher, type ChainHasher } from "../../rows/chain-hasher.ts";
import { ChainWalk } from "../../rows/chain-walk.ts";
import { isLive } from "../../rows/log-change.ts";
import { decodeHeader, type LogHeader } from "../../rows/log-header.ts";
import type { RowRead } from "../../rows/row-disk.ts";
import { PROGRESS_ENTRIES, type ExamineLogOptions, type LogExamination } from "../../store/log-examination.ts";
import { checkExamineOptions } from "../../store/log-options.ts";
import { DATABASE_FILE } from "../database-file.ts";
import { HEADER_KEY } from "../lmdb-environment.ts";
import { auditPages } from "./page-audit.ts";
import { damaged, PageDamage } from "./page-file.ts";

/** Which closed LMDB log to examine, and how to follow the examination. */
export type ExamineLmdbLogOptions = ExamineLogOptions;

/**
 * Verifies the LMDB log of a stopped node, and changes nothing. It blocks the calling thread until the whole file is
 * read.
 */
export async function examineLmdbLog(options: ExamineLmdbLogOptions): Promise<LogExamination> {
  checkExamineOptions(options, "options");
  const { directory, onProgress = () => {} } = options;
  const file = join(directory, DATABASE_FILE);
  const rows = new RowExaminer(await loadChainHasher(), onProgress);
  try {
    if (statSync(file).size === 0) return { kind: "damaged", problem: "the file is empty" };
    auditPages(file, (key, value) => rows.take(key, value));
    return rows.end();
  } catch (error) {
    if (error instanceof PageDamage || error instanceof DecodeError) return { kind: "damaged", problem: error.message };
    if (!(isError(error) && "syscall" in error && "code" in error)) throw error;
    return error.code === "ENOENT" ? { kind: "missing" } : { kind: "unreadable", problem: error.message };
  }
}

interface OpenChain {
  readonly header: LogHeader;
  readonly walk: ChainWalk;
  readonly runs: TermRuns;
  /** The term of the entry before `walk.nextIndex`. */
  term: Term;
}

/**
 * Verifies the rows of an LMDB file, which it takes in key order: the header first, then the entries. The entries
 * within the header's range must form an unbroken hash chain.
 */
class RowExaminer {
  readonly #hasher: ChainHasher;
  readonly #onProgress: (entriesDone: number, entriesTotal: number) => void;
  #row: RowRead = { kind: "missing" };
  #chain: OpenChain | undefined;
  #membership: Membership | undefined;

  constructor(hasher: ChainHasher, onProgress: (entriesDone: number, entriesTotal: number) => void) {
    this.#hasher = hasher;
    this.#onProgress = onProgress;
  }

  take(key: number, value: () => Uint8Array): void {
    if (this.#chain === undefined) {
      this.#chain = this.#begin(key, value);
    } else if (isLive(this.#chain.header, key)) {
      this.#row = { kind: "row", bytes: value() };
      this.#follow(this.#chain, key);
    }
  }

  end(): LogExamination {
    const chain = this.#chain ?? damaged("there is no row, not even the header");
    const { storeId, state, tip } = chain.header;
    const { walk, runs, term } = chain;
    if (walk.nextIndex <= state.last.index) damaged(`entry ${walk.nextIndex}: the row is missing`);
    if (!isSameHash(walk.hash, tip)) {
      damaged(`entry ${state.last.index}: the chain does not end at the hash in the header`);
    }
    if (term !== state.last.term) damaged("the header names another term for the last entry");
    const entryCount = state.last.index - state.purged.index;
    return { kind: "intact", storeId, state, termRuns: runs.list, entryCount, membership: this.#membership };
  }

  #begin(key: number, value: () => Uint8Array): OpenChain {
    if (key !== HEADER_KEY) damaged("there are entries, but the header is missing");
    const header = decodeHeader(this.#hasher, value());
    const { purged } = header.state;
    const walk = new ChainWalk(this.#hasher, { readRow: () => this.#row }, purged.index + 1, header.base);
    return { header, walk, runs: new TermRuns(purged.index), term: purged.term };
  }

  #follow(chain: OpenChain, index: LogIndex): void {
    const { header, walk, runs } = chain;
    if (index !== walk.nextIndex) damaged(`entry ${walk.nextIndex}: the row is missing`);
    const step = walk.step();
    if (step.kind === "fault") damaged(step.fault.message);
    if (step.kind === "broken") damaged(`entry ${step.index}: ${step.reason}`);
    const { purged, last } = header.state;
    const { term, payload } = step.entry;
    if (payload.kind === "membership") this.#membership = payload.membership;
    if (term < chain.term) damaged(`entry ${index}: term ${term} goes back`);
    chain.term = term;
    runs.push(term, index);
    const done = index - purged.index;
    if (done % PROGRESS_ENTRIES === 0) this.#onProgress(done, last.index - purged.index);
  }
}
