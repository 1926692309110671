/**
 * Stores the log's rows in segment files. Each commit is one "frame", which a single system call writes and syncs.
 *
 * Invariant:
 *   LS6  A segment is removed when the header that no longer names its rows is durable, and after all older ones.
 */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { LogIndex, StorageFault, StorageOutcome } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import type { Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { isMissingFile, readFile, rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import type { ChainHasher } from "../rows/chain-hasher.ts";
import { isLive, type LogChange } from "../rows/log-change.ts";
import { encodeHeader } from "../rows/log-header.ts";
import type { RowDisk, RowRead } from "../rows/row-disk.ts";
import type { StoredRow } from "../rows/stored-row.ts";
import { corruptFault } from "../store/storage-faults.ts";
import { DurableEnd } from "./durable-end.ts";
import { placeStandIn } from "./lmdb-stand-in.ts";
import { RowIndex, type RowLocation } from "./row-index.ts";
import { segmentFault } from "./segment-fault.ts";
import type { SegmentFile } from "./segment-file.ts";
import { DURABLE_END_OFFSET, encodeDurableEnd, FRAME_HEAD_BYTES, ROW_HEAD_BYTES, writeSeal } from "./segment-format.ts";
import { STAGED_SUFFIX, type SegmentLog } from "./segment-log.ts";
import { SegmentRows } from "./segment-rows.ts";
import { scanSegment } from "./segment-scan.ts";
import { SegmentWriter } from "./segment-writer.ts";

export interface SegmentDiskOptions {
  readonly directory: string;
  readonly hasher: ChainHasher;
  readonly logger: Logger;
  readonly segmentBytes: number;
  /** The salt for the checksums of frames, if a new log is created. An existing log keeps its own. */
  readonly salt: number;
  readonly onClosed: () => Promise<void>;
}

export class SegmentDisk implements RowDisk {
  /** The store never has to sweep obsolete rows, because whole files are removed in the background. */
  readonly hasDeadRows = false;
  readonly copiesRows = true;
  readonly #options: SegmentDiskOptions;
  readonly #writer: SegmentWriter;
  readonly #files: SegmentRows;
  readonly #rows: RowIndex;
  #header: RowLocation | undefined;
  #removal: Promise<void> = Promise.resolve();
  readonly #durableEnd = new DurableEnd((error) => this.#warn("the end of the log was not recorded", error));
  /** Whether the durable end that is recorded in the newest segment is synced, and covers all commits. */
  #isEndSynced = true;
  #hasFailed = false;

  /** @param log what was read from the directory, or `undefined` for a new log */
  constructor(options: SegmentDiskOptions, log?: SegmentLog, segments: readonly SegmentFile[] = []) {
    this.#options = options;
    this.#writer = new SegmentWriter({ ...options, salt: log?.salt ?? options.salt });
    this.#files = new SegmentRows(segments, log?.endPosition ?? 0);
    this.#rows = log?.rows ?? new RowIndex();
    this.#header = log?.header;
  }

  readHeader(): RowRead {
    return this.#header === undefined ? { kind: "missing" } : this.#files.read(this.#header);
  }

  readRow(index: LogIndex): RowRead {
    const location = this.#rows.at(index);
    return location === undefined ? { kind: "missing" } : this.#files.read(location);
  }

  isEmpty(): boolean {
    return this.#rows.isEmpty;
  }

  /**
   * Removes nothing yet. Until `settle`, the header that makes old segments obsolete may be only in the page cache, and
   * a segment may be removed only when that header is durable (LS6).
   */
  adopt(): void {}

  async commit(changes: readonly LogChange[]): Promise<StorageOutcome> {
    const newest = changes.at(-1);
    if (newest === undefined) return STORAGE_DONE;
    const rows: StoredRow[] = [];
    for (const change of changes) for (const row of change.rows) if (isLive(newest.header, row.index)) rows.push(row);
    const header = encodeHeader(this.#options.hasher, newest.header);
    const { segments, endPosition } = this.#files;
    this.#isEndSynced = false;
    try {
      const mayBlock = newest.isAlone === true && newest.isBusy !== true;
      const written = await this.#writer.append(segments.at(-1), endPosition, header, rows, mayBlock);
      if (written.begun !== undefined) segments.push(written.begun);
      this.#files.endPosition = written.endPosition;
      const segment = segments.at(-1);
      if (segment !== undefined) this.#durableEnd.note(segment.path, written.endPosition - segment.position);
      this.#note(written.position + FRAME_HEAD_BYTES, header, rows);
    } catch (error) {
      this.#hasFailed = true;
      return { kind: "fault", fault: segmentFault("cannot write the log", error) };
    }
    const { purged, last } = newest.header.state;
    this.#rows.keep(purged.index, last.index);
    this.#removeDeadSegments();
    return STORAGE_DONE;
  }

  /**
   * Makes an opened log durable, and removes leftover files. Call it before anything depends on the log.
   * @param log what was read from the directory, or `undefined` for a new log
   */
  async settle(log: SegmentLog | undefined): Promise<StorageFault | undefined> {
    try {
      if (log !== undefined) await this.#settleEnd(log);
      await placeStandIn(this.#options.directory);
      this.#removeDeadSegments();
      return undefined;
    } catch (error) {
      this.#hasFailed = true;
      return segmentFault("cannot sync the log", error);
    }
  }

  /**
   * Writes the log's last frame again and syncs it. A process that died during that write may have left it only in the
   * page cache, where it looks complete. Then it removes the files that interrupted writes have left.
   */
  async #settleEnd({ salt, tail, obsolete }: SegmentLog): Promise<void> {
    const newest = this.#files.segments.at(-1);
    assert(newest !== undefined, "a log that was read has a segment");
    const { directory } = this.#options;
    await newest.write(tail.bytes, tail.offset);
    // Sync the file's length too: the process may have died while the file grew, before the new length was durable.
    await newest.sync();
    // The newest segment's name must be durable before the previous segment gets its seal, which says that a successor
    // exists.
    await syncDirectory(directory);
    const previous = this.#files.segments.at(-2);
    if (previous !== undefined) {
      const offset = newest.position - previous.position;
      await previous.write(writeSeal({ salt, position: previous.position }, offset), offset);
    }
    await this.#syncEnd();
    const staged = (await readdir(directory)).filter((name) => name.endsWith(STAGED_SUFFIX));
    for (const path of [...obsolete.map(({ path }) => path), ...staged.map((name) => join(directory, name))]) {
      await rm(path, { force: true });
    }
  }

  /** Records that all frames are durable, and syncs the record. No commit may be under way. */
  async #syncEnd(): Promise<void> {
    const newest = this.#files.segments.at(-1);
    await newest?.write(encodeDurableEnd(this.#files.endPosition - newest.position), DURABLE_END_OFFSET);
  }

  #note(bodyPosition: number, header: Uint8Array, rows: readonly StoredRow[]): void {
    this.#header = { position: bodyPosition, byteLength: header.byteLength };
    let position = bodyPosition + header.byteLength;
    for (const { index, bytes } of rows) {
      this.#rows.put(index, position + ROW_HEAD_BYTES, bytes.byteLength);
      position += ROW_HEAD_BYTES + bytes.byteLength;
    }
  }

  /** Verifies all segment files by reading their frames again. Frames that are written meanwhile are left out. */
  async inspect(): Promise<StorageFault | undefined> {
    this.#files.forget();
    const { endPosition } = this.#files;
    const segments = [...this.#files.segments];
    for (const [order, { path, position }] of segments.entries()) {
      const end = segments[order + 1]?.position ?? endPosition;
      try {
        const bytes = (await readFile(path)).subarray(0, end - position);
        const scanned = scanSegment(bytes, end, () => {});
        if (scanned?.endOffset !== end - position || scanned.end.kind !== "sealed") {
          const problem = scanned?.end.kind === "damaged" ? scanned.end.problem : "it is incomplete";
          return corruptFault(`the log file ${path} is damaged: ${problem}`);
        }
      } catch (error) {
        const isRemoved = isMissingFile(error) && !this.#files.segments.some((segment) => segment.path === path);
        if (!isRemoved) return segmentFault(`cannot read ${path}`, error);
      }
    }
    return undefined;
  }

  async pause(): Promise<void> {
    await setImmediate();
  }

  async close(): Promise<void> {
    await this.#removal;
    await this.#writer.close();
    await this.#durableEnd.close();
    if (!this.#hasFailed && !this.#isEndSynced) {
      await this.#syncEnd().catch((error: unknown) => this.#warn("the end of the log was not recorded", error));
    }
    for (const segment of this.#files.segments.splice(0)) await segment.close();
    await this.#options.onClosed();
  }

  #removeDeadSegments(): void {
    const { segments } = this.#files;
    const firstLive = this.#rows.firstPosition ?? Infinity;
    const count = segments.findLastIndex((segment, order) => order > 0 && segment.position <= firstLive);
    if (count < 1) return;
    const dead = segments.splice(0, count);
    this.#removal = this.#removal.then(() => this.#remove(dead));
  }

  /** Removes obsolete segments. One that cannot be removed now is removed when the log is opened the next time. */
  async #remove(dead: readonly SegmentFile[]): Promise<void> {
    for (const segment of dead) {
      try {
        await segment.remove();
      } catch (error) {
        this.#warn("an old part of the log cannot be removed", error);
      }
    }
  }

  #warn(problem: string, error: unknown): void {
    this.#options.logger.log("warn", problem, { reason: String(error) });
  }
}
