import type { FileHandle } from "node:fs/promises";

const UNSYNCED_BYTES_MAX = 16 * 1_048_576;

/**
 * Syncs a long file in the background while it is written, so that the disk works meanwhile and the last sync is short.
 * The writer still needs that last sync.
 */
export class EarlySyncs {
  readonly #file: Pick<FileHandle, "datasync">;
  #unsyncedBytes = 0;
  #syncing: Promise<void> | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(file: Pick<FileHandle, "datasync">) {
    this.#file = file;
  }

  /** @throws the error of an earlier sync */
  noteWritten(byteLength: number): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#unsyncedBytes += byteLength;
    if (this.#unsyncedBytes < UNSYNCED_BYTES_MAX || this.#syncing !== undefined) return;
    this.#unsyncedBytes = 0;
    this.#syncing = this.#file
      .datasync()
      .catch((error: unknown) => void (this.#failure = { error }))
      .finally(() => (this.#syncing = undefined));
  }

  /**
   * Waits for the background sync and throws its error. Call it before the last sync, because Linux reports a failed
   * write to only one sync, so the last one would succeed.
   */
  async finish(): Promise<void> {
    await this.#syncing;
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}
