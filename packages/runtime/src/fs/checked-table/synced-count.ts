/**
 * A small file next to a database that records how many commits have been synced. SQLite takes a damaged frame of its
 * WAL for the end of the WAL and silently drops the later commits. This count tells that loss from an interrupted
 * write.
 *
 * The file itself is never synced. After a power cut it may be old, empty or zeros, which only proves less.
 */
import { closeSync, constants, openSync, readFileSync, rmSync, writeSync } from "node:fs";
import { crc32 } from "node:zlib";
import { isHeldFile, retryWhileHeldSync } from "../held-files.ts";
import { isShortage } from "../shortage.ts";
import { PRIVATE_FILE_MODE } from "../durable-file.ts";
import { isMissingFile } from "../file-access.ts";

const COUNT_BYTES = 8;
const RECORD_BYTES = COUNT_BYTES + 4;

export class SyncedCount {
  readonly #path: string;
  #descriptor: number | undefined;

  constructor(databasePath: string) {
    this.#path = `${databasePath}-synced`;
  }

  /** @returns the recorded number of synced commits, or 0 if the file is missing or damaged */
  read(): number {
    try {
      const record = retryWhileHeldSync(() => readFileSync(this.#path));
      if (record.byteLength !== RECORD_BYTES) return 0;
      return crc32(record.subarray(0, COUNT_BYTES)) === record.readUInt32LE(COUNT_BYTES) ? record.readDoubleLE(0) : 0;
    } catch (error) {
      if (isMissingFile(error)) return 0;
      throw error;
    }
  }

  write(count: number): void {
    const record = Buffer.alloc(RECORD_BYTES);
    record.writeDoubleLE(count);
    record.writeUInt32LE(crc32(record.subarray(0, COUNT_BYTES)), COUNT_BYTES);
    try {
      this.#descriptor ??= openSync(this.#path, constants.O_WRONLY | constants.O_CREAT, PRIVATE_FILE_MODE);
    } catch (error) {
      // The write is skipped during a shortage of descriptors or memory, and while another program holds the file.
      // The older count is still true, and the next sync records a new one.
      if (isShortage(error) || isHeldFile(error)) return;
      throw error;
    }
    writeSync(this.#descriptor, record, 0, RECORD_BYTES, 0);
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  remove(): void {
    retryWhileHeldSync(() => rmSync(this.#path, { force: true }));
  }
}
