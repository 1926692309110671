import type { FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import type { SnapshotMeta, SnapshotReader, SnapshotReadOutcome, SnapshotSource } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { isPresent, open, outlastShortage } from "@aspenjs/runtime/internal/fs";
import { stateMachineLimits } from "../../limits.ts";
import { storageFaultError } from "../../storage-fault-error.ts";
import { MaintenanceThread } from "../maintenance/maintenance-thread.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import { storageFaultOf } from "../state-fault.ts";
import { ExportReader } from "./export-reader.ts";
import type { StoredSnapshot } from "./snapshot-inventory.ts";

/** Reads through one open handle, so the snapshot stays readable after its file was removed. */
export class SnapshotFileSource implements SnapshotSource {
  readonly meta: SnapshotMeta;
  readonly #path: string;
  readonly #handle: FileHandle;
  #isOpen = true;

  private constructor({ meta, path }: StoredSnapshot, handle: FileHandle) {
    this.meta = meta;
    this.#path = path;
    this.#handle = handle;
  }

  static async open(snapshot: StoredSnapshot): Promise<SnapshotFileSource> {
    return new SnapshotFileSource(snapshot, await outlastShortage(() => open(snapshot.path, "r")));
  }

  async read(offset: number, length: number): Promise<SnapshotReadOutcome> {
    assert(offset >= 0 && offset <= this.meta.byteLength, "a read starts inside the snapshot");
    assert(length >= 0 && length <= stateMachineLimits.snapshotReadBytesMax, "a read is within its bound");
    if (!this.#isOpen) return { kind: "fault", fault: { code: "closed", message: "the snapshot is closed" } };
    const bytes = new Uint8Array(Math.min(length, this.meta.byteLength - offset));
    try {
      await this.#fill(bytes, offset);
      return { kind: "bytes", bytes };
    } catch (error) {
      return { kind: "fault", fault: storageFaultOf(error) };
    }
  }

  openReader(): Promise<SnapshotReader> {
    return ExportReader.open(dirname(this.#path), async (path) => {
      const thread = new MaintenanceThread("maintenance-worker");
      try {
        const pinned = await thread.run({ kind: "pin", databasePath: this.#path });
        const stop = new Int32Array(1);
        const outcome = pinned.kind === "fault" ? pinned : await thread.run({ kind: "export", path, stop });
        if (outcome.kind === "done") return outcome.result;
        if (await isPresent(this.#path)) throw storageFaultError(outcome.fault);
        throw new AspenError("unavailable", "a newer snapshot has replaced this one");
      } finally {
        await thread.close();
      }
    });
  }

  async close(): Promise<void> {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    await this.#handle.close();
  }

  /** Fills `bytes` from the file. It loops, because a read may return fewer bytes than requested. */
  async #fill(bytes: Uint8Array, offset: number): Promise<void> {
    let filled = 0;
    while (filled < bytes.byteLength) {
      const { bytesRead } = await this.#handle.read(bytes, filled, bytes.byteLength - filled, offset + filled);
      if (bytesRead === 0) throw new CorruptStateError("the snapshot file has become shorter");
      filled += bytesRead;
    }
  }
}
