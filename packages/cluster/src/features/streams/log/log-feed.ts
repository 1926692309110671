import type { LogRecord } from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";
import type { CommittedRead } from "@aspenjs/raft";
import { limits } from "../../../limits.ts";
import { recordsOf } from "./log-filter.ts";

/** The part of consensus that reads committed entries. */
export interface CommittedSource {
  readCommitted(fromIndex: LogIndex, bytesMax: number): CommittedRead;
}

export type RecordPage =
  | { readonly kind: "records"; readonly records: readonly LogRecord[] }
  | { readonly kind: "compacted"; readonly firstIndex: LogIndex };

/**
 * Reads this node's committed entries for all log subscribers. Subscribers at the same index share one decoded page;
 * one that has read everything waits, and then reads again.
 */
export class LogFeed {
  readonly #source: CommittedSource;
  readonly #waiting = new Set<() => void>();
  /** The page that was read last. Committed entries never change, so it stays correct. */
  #page: { readonly fromIndex: LogIndex; readonly records: readonly LogRecord[] } = { fromIndex: 0, records: [] };

  constructor(source: CommittedSource) {
    this.#source = source;
  }

  /**
   * Reads a page of records, which is empty if no entry from this index on is committed yet.
   * @throws AspenError `shutting_down`, `internal`
   */
  read(fromIndex: LogIndex): RecordPage {
    if (this.#page.fromIndex === fromIndex) return { kind: "records", records: this.#page.records };
    const read = this.#source.readCommitted(fromIndex, limits.logPageBytes);
    if (read.kind === "compacted") return read;
    const records = read.entries.flatMap(recordsOf);
    if (records.length > 0) this.#page = { fromIndex, records };
    return { kind: "records", records };
  }

  /** Calls back once, when there may be more to read. @returns a function that cancels the wait */
  wait(callback: () => void): () => void {
    this.#waiting.add(callback);
    return () => this.#waiting.delete(callback);
  }

  noteApplied(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const callback of waiting) callback();
  }
}
