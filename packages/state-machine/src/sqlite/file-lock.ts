import { lockFile, lockFileForReading } from "@aspenjs/runtime/internal/locks";
import { openLockFile } from "./database/open-database.ts";

/** A kernel lock on an empty file, for one writer or many readers. No other code may open the file while it is locked. */
export class FileLock {
  readonly release: () => void;

  private constructor(release: () => void) {
    this.release = release;
  }

  /**
   * Takes the lock exclusively. Creates the file when it is missing.
   * @returns `undefined` when it is still locked after `timeoutMs`
   */
  static async forWriting(path: string, timeoutMs: number): Promise<FileLock | undefined> {
    const release = await lockFile(path, openLockFile, timeoutMs);
    return release && new FileLock(release);
  }

  /** Locks out writers. The file must exist. @returns `undefined` when a writer has locked it */
  static forReading(path: string): FileLock | undefined {
    const release = lockFileForReading(path, openLockFile);
    return release && new FileLock(release);
  }
}
