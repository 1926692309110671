/**
 * The folder `snapshots/`: the latest snapshot, and at most one that is being received.
 *
 *   snapshot-<n>.sqlite, snapshot-<n>.meta   finished; the highest number is the latest
 *   taking.sqlite                            being written
 *   incoming.sqlite, incoming.meta           being received
 *
 * A snapshot exists as soon as its `.meta` does. That file is written last, as a whole, with a checksum. The next start
 * removes all other files that a crash has left, except a partly received snapshot.
 */
import { join } from "node:path";
import type { LogIndex, SnapshotMeta } from "@aspenjs/ports";
import type { Logger } from "@aspenjs/runtime";
import {
  fileLength,
  makeDirectory,
  outlastShortage,
  renameOver,
  replaceFile,
  rm,
  syncDirectory,
} from "@aspenjs/runtime/internal/fs";
import { isSameSnapshot } from "../../snapshots/snapshot-meta.ts";
import { createPrivateFile } from "../database/open-database.ts";
import { removeDatabase } from "../database/state-files.ts";
import {
  INCOMING_FILE,
  INCOMING_META_FILE,
  snapshotMetaPath,
  snapshotPath,
  takeSnapshotInventory,
  type StoredSnapshot,
} from "./snapshot-inventory.ts";
import { readSnapshotMeta, sealSnapshotMeta } from "./snapshot-meta-file.ts";

export class SnapshotDirectory {
  readonly takingPath: string;
  readonly incomingPath: string;
  readonly #path: string;
  readonly #incomingMetaPath: string;
  readonly #logger: Logger;
  #latest: StoredSnapshot | undefined;
  /**
   * The highest number in the name of a snapshot so far. The next snapshot gets a higher one, so no number is reused.
   */
  #highestNumber = 0;

  private constructor(path: string, logger: Logger) {
    this.#path = path;
    this.#logger = logger;
    this.takingPath = join(path, "taking.sqlite");
    this.incomingPath = join(path, INCOMING_FILE);
    this.#incomingMetaPath = join(path, INCOMING_META_FILE);
  }

  static async open(path: string, logger: Logger): Promise<SnapshotDirectory> {
    await makeDirectory(path);
    const directory = new SnapshotDirectory(path, logger);
    await directory.#recover();
    return directory;
  }

  get latest(): StoredSnapshot | undefined {
    return this.#latest;
  }

  /** Makes a finished and synced file of this folder the latest snapshot. */
  async promote(path: string, meta: SnapshotMeta): Promise<void> {
    this.#highestNumber += 1;
    const finalPath = snapshotPath(this.#path, this.#highestNumber);
    await renameOver(path, finalPath);
    await this.#withRetries(() => syncDirectory(this.#path));
    await this.#withRetries(() => replaceFile(snapshotMetaPath(finalPath), sealSnapshotMeta(meta)));
    const replaced = this.#latest;
    this.#latest = { meta, path: finalPath, isVerified: true };
    if (replaced !== undefined) await removeSnapshot(replaced.path);
  }

  markVerified(): void {
    if (this.#latest !== undefined) this.#latest = { ...this.#latest, isVerified: true };
  }

  /** Removes a damaged snapshot. */
  async dropLatest(): Promise<void> {
    const dropped = this.#latest;
    this.#latest = undefined;
    if (dropped !== undefined) await removeSnapshot(dropped.path);
  }

  /**
   * Removes the latest snapshot if it is older than the state. Only a follower would need it, and can get a new one. A
   * snapshot of the current state stays, because the next start needs it as proof that the state may be ahead of the
   * log.
   */
  async dropOlderThan(applied: LogIndex): Promise<void> {
    if (this.#latest !== undefined && this.#latest.meta.lastIncluded.index < applied) await this.dropLatest();
  }

  /** Prepares to receive a snapshot. @returns how many bytes of it were received earlier */
  async beginIncoming(meta: SnapshotMeta): Promise<number> {
    const earlier = await this.#withRetries(() => readSnapshotMeta(this.#incomingMetaPath));
    if (earlier !== undefined && isSameSnapshot(earlier, meta)) {
      const byteLength = await fileLength(this.incomingPath);
      if (byteLength !== undefined && byteLength <= meta.byteLength) return byteLength;
    }
    await this.dropIncoming();
    await this.#withRetries(() => replaceFile(this.#incomingMetaPath, sealSnapshotMeta(meta)));
    await this.#withRetries(() => createPrivateFile(this.incomingPath));
    return 0;
  }

  /**
   * Removes a partly received snapshot that is older than the state, because it will never be installed. One at the
   * same index stays: a crash may have come right after its installation, which is then repeated (MQ5).
   */
  async dropPassedIncoming(applied: LogIndex): Promise<void> {
    const meta = await readSnapshotMeta(this.#incomingMetaPath);
    if (meta !== undefined && meta.lastIncluded.index < applied) await this.dropIncoming();
  }

  async dropIncoming(): Promise<void> {
    await rm(this.#incomingMetaPath, { force: true });
    await removeDatabase(this.incomingPath);
  }

  #withRetries<Result>(work: () => Promise<Result>): Promise<Result> {
    return outlastShortage(work, { logger: this.#logger });
  }

  async #recover(): Promise<void> {
    const { latest, highestNumber, damagedPaths, leftoverPaths } = await takeSnapshotInventory(this.#path);
    this.#latest = latest;
    this.#highestNumber = highestNumber;
    for (const path of damagedPaths) this.#logger.log("warn", "a damaged snapshot was removed", { path });
    for (const path of leftoverPaths) await rm(path, { force: true });
  }
}

/** Removes a snapshot. Its `.meta` file goes first, because a snapshot counts as existing as long as that file does. */
async function removeSnapshot(dataPath: string): Promise<void> {
  await rm(snapshotMetaPath(dataPath), { force: true });
  await removeDatabase(dataPath);
}
