import type { FileHandle } from "node:fs/promises";
import type { SnapshotInstallOutcome, SnapshotMeta, SnapshotSink, StorageFault, StorageOutcome } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { SerialQueue } from "@aspenjs/runtime/internal";
import { open, outlastShortage } from "@aspenjs/runtime/internal/fs";
import { EarlySyncs } from "@aspenjs/runtime/internal/output";

/** What the sink of an incoming snapshot needs of the state machine that receives it. */
export interface SnapshotInstaller {
  /** Installs the snapshot. The sink calls it when all bytes are received and synced, and the file is closed. */
  install(): Promise<SnapshotInstallOutcome>;
  /** Deletes the received bytes. */
  discard(): Promise<void>;
  /** Returns the fault for which the state machine accepts no more snapshots, if there is one. */
  fault(): StorageFault | undefined;
  /** Stops the machine, because its disk has failed. */
  fail(error: unknown): { readonly kind: "fault"; readonly fault: StorageFault };
}

const CLOSED: StorageFault = { code: "closed", message: "the snapshot sink is closed" };

/** Appends to the file of the incoming snapshot. */
export class SnapshotFileSink implements SnapshotSink {
  readonly meta: SnapshotMeta;
  readonly #handle: FileHandle;
  readonly #syncs: EarlySyncs;
  readonly #installer: SnapshotInstaller;
  readonly #calls = new SerialQueue();
  #receivedBytes: number;
  #isOpen = true;

  private constructor(meta: SnapshotMeta, handle: FileHandle, receivedBytes: number, installer: SnapshotInstaller) {
    this.meta = meta;
    this.#handle = handle;
    this.#syncs = new EarlySyncs(handle);
    this.#receivedBytes = receivedBytes;
    this.#installer = installer;
  }

  static async open(
    meta: SnapshotMeta,
    path: string,
    receivedBytes: number,
    installer: SnapshotInstaller,
  ): Promise<SnapshotFileSink> {
    return new SnapshotFileSink(meta, await outlastShortage(() => open(path, "r+")), receivedBytes, installer);
  }

  get receivedBytes(): number {
    return this.#receivedBytes;
  }

  write(bytes: Uint8Array): Promise<StorageOutcome> {
    return this.#calls.run(async () => {
      const fault = this.#fault();
      if (fault !== undefined) return { kind: "fault", fault };
      try {
        await this.#append(bytes);
        return STORAGE_DONE;
      } catch (error) {
        return this.#installer.fail(error);
      }
    });
  }

  install(): Promise<SnapshotInstallOutcome> {
    return this.#calls.run(async () => {
      const fault = this.#fault();
      if (fault !== undefined) return { kind: "fault", fault };
      this.#isOpen = false;
      try {
        await this.#finish();
        if (this.#receivedBytes === this.meta.byteLength) return await this.#installer.install();
        await this.#installer.discard();
        return { kind: "rejected", reason: `${this.#receivedBytes} of ${this.meta.byteLength} bytes were received` };
      } catch (error) {
        return this.#installer.fail(error);
      }
    });
  }

  close(): Promise<void> {
    return this.#calls.run(async () => {
      if (!this.#isOpen) return;
      this.#isOpen = false;
      await this.#syncs.finish().catch((error: unknown) => this.#installer.fail(error));
      await this.#handle.close();
    });
  }

  async #finish(): Promise<void> {
    try {
      await this.#syncs.finish();
      await this.#handle.sync();
    } finally {
      await this.#handle.close();
    }
  }

  /** Bytes beyond the announced length are counted, not written: `install` rejects the snapshot. */
  async #append(bytes: Uint8Array): Promise<void> {
    const offset = this.#receivedBytes;
    let written = 0;
    while (offset + bytes.byteLength <= this.meta.byteLength && written < bytes.byteLength) {
      const { bytesWritten } = await this.#handle.write(bytes, written, bytes.byteLength - written, offset + written);
      written += bytesWritten;
    }
    this.#receivedBytes += bytes.byteLength;
    this.#syncs.noteWritten(written);
  }

  #fault(): StorageFault | undefined {
    return this.#isOpen ? this.#installer.fault() : CLOSED;
  }
}
