import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { compareKeys } from "@aspenjs/kv";
import type { SnapshotContents, SnapshotReader } from "@aspenjs/ports";
import { decodeBackupEntries, encodeBackupEntries } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { firstWhere, freeBytes } from "@aspenjs/runtime/internal";
import {
  heldFileError,
  isHeldFile,
  isShortage,
  open,
  PRIVATE_FILE_MODE,
  rm,
  shortageError,
} from "@aspenjs/runtime/internal/fs";
import { storageFaultError } from "../../storage-fault-error.ts";
import { contentCrc } from "../database/checksums.ts";
import type { ExportedPart, StateExport } from "../maintenance/export-state.ts";
import { storageFaultOf } from "../state-fault.ts";

let readerCount = 0;

/**
 * Reads what `exportState` has written. The file has no name, so its space is free again when the reader is closed or the
 * process ends. The reader does not need the machine any more.
 */
export class ExportReader implements SnapshotReader {
  readonly contents: SnapshotContents;
  readonly #file: FileHandle;
  readonly #exported: StateExport;

  private constructor(file: FileHandle, exported: StateExport) {
    this.#file = file;
    this.#exported = exported;
    this.contents = exported.contents;
  }

  /**
   * Creates the temporary file, has `fill` write it, and returns its reader.
   * @param folder the folder of snapshots, in which the next start removes any such file that is left
   * @param fill writes the file in another thread. It gets a path, because the threads of Deno share no descriptors.
   * @throws AspenError
   */
  static async open(folder: string, fill: (path: string) => Promise<StateExport>): Promise<ExportReader> {
    readerCount += 1;
    const path = join(folder, `reading-${readerCount}`);
    const file = await open(path, "w+", PRIVATE_FILE_MODE).catch((error: unknown) => {
      if (isShortage(error)) throw shortageError(error);
      if (isHeldFile(error)) throw heldFileError(error);
      return throwDiskError(error);
    });
    try {
      return new ExportReader(file, await fill(path));
    } catch (error) {
      await file.close();
      // The writing thread unlinks the file as soon as it has opened it, but it may have failed before that.
      await rm(path, { force: true }).catch(throwDiskError);
      throw error;
    }
  }

  async entriesAfter(key: string): ReturnType<SnapshotReader["entriesAfter"]> {
    const { entryParts } = this.#exported;
    const next = entryParts[firstWhere(entryParts, ({ last }) => compareKeys(last, key) > 0)];
    if (next === undefined) return undefined;
    const whole = await this.#read(next);
    if (compareKeys(next.first, key) > 0) return { part: whole, lastKey: next.last, release: () => freeBytes(whole) };
    const rest = decodeBackupEntries(whole).filter((entry) => compareKeys(entry.key, key) > 0);
    return { part: encodeBackupEntries(rest), lastKey: next.last };
  }

  /** Closes the file, after any read that is still running. */
  close(): Promise<void> {
    return this.#file.close();
  }

  async #read({ offset, byteLength, crc }: ExportedPart): Promise<Uint8Array> {
    const bytes = new Uint8Array(byteLength);
    // The system may return fewer bytes than requested.
    for (let filled = 0, bytesRead = 1; filled < byteLength && bytesRead > 0; filled += bytesRead) {
      ({ bytesRead } = await this.#file
        .read(bytes, filled, byteLength - filled, offset + filled)
        .catch(throwDiskError));
    }
    if (contentCrc(bytes) === crc) return bytes;
    throw new AspenError("corrupt", "the temporary copy of the state has changed on the disk");
  }
}

function throwDiskError(error: unknown): never {
  throw storageFaultError(storageFaultOf(error));
}
