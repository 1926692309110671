import { AspenError, type Logger } from "@aspenjs/runtime";
import { isPresent } from "@aspenjs/runtime/internal/fs";
import type { FileLock } from "@aspenjs/state-machine/internal/sqlite";
import { dataPaths } from "../../data-paths.ts";
import { lockDataDirectory } from "./data-directory.ts";
import { discardStaged, upgradeDirectory } from "../upgrade/directory-upgrade.ts";
import { FileOwners } from "./file-owners.ts";
import { parseIdentityRecord, type IdentityRecord } from "./identity-record.ts";
import { readPrivateFile } from "./private-file.ts";

/** A data directory that an offline command has locked. Every such command ends with `close`, even when it fails. */
export class StoppedDirectory {
  readonly #path: string;
  readonly #owners: FileOwners;
  #lock: FileLock | undefined;
  #isIdentityLost = false;

  private constructor(path: string, owners: FileOwners, lock: FileLock) {
    this.#path = path;
    this.#owners = owners;
    this.#lock = lock;
  }

  /**
   * Locks a node's directory, and completes an interrupted upgrade, restore or recovery.
   * @throws AspenError `not_found`, and as `lock`
   */
  static async ofNode(path: string, logger: Logger): Promise<StoppedDirectory> {
    // This is checked first, because taking the lock would create a missing directory.
    if (!(await isPresent(dataPaths(path).identity))) throw noNodeError(path);
    const directory = await StoppedDirectory.lock(path);
    await upgradeDirectory(path, logger).catch((error: unknown) => directory.closeAfter(error));
    return directory;
  }

  /**
   * Like `ofNode`, but also succeeds if the identity is damaged or missing. The returned `record` is then `undefined`.
   */
  static async forRecovery(path: string, logger: Logger) {
    const { identity, state } = dataPaths(path);
    if (!(await isPresent(identity)) && !(await isPresent(state))) throw noNodeError(path);
    const stopped = await StoppedDirectory.lock(path);
    try {
      await upgradeDirectory(path, logger);
      return { stopped, record: await stopped.readIdentity() };
    } catch (error) {
      stopped.#isIdentityLost = AspenError.isCode(error, "corrupt") || AspenError.isCode(error, "not_found");
      return stopped.#isIdentityLost ? { stopped, record: undefined } : stopped.closeAfter(error);
    }
  }

  /** Locks the directory, and creates it if it is missing. @throws AspenError `conflict` if another process uses it */
  static async lock(path: string): Promise<StoppedDirectory> {
    const lock = await lockDataDirectory(path);
    try {
      const owners = await FileOwners.note(path);
      await owners.giveNew(dataPaths(path).lock);
      return new StoppedDirectory(path, owners, lock);
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  /** Reads and validates `identity.json`. @throws AspenError `corrupt`, `forbidden`, `not_found` */
  async readIdentity(): Promise<IdentityRecord> {
    const { identity } = dataPaths(this.#path);
    const text = await readPrivateFile(identity);
    if (text === undefined) throw noNodeError(this.#path);
    return parseIdentityRecord(identity, text);
  }

  restoreOwners(): Promise<void> {
    return this.#owners.restore();
  }

  /** Removes what was staged and not committed, restores the owners, and unlocks. Later calls do nothing. */
  async close(): Promise<void> {
    const lock = this.#lock;
    if (lock === undefined) return;
    this.#lock = undefined;
    try {
      await this.#owners.restore();
      await discardStaged(this.#path, this.#isIdentityLost);
    } finally {
      lock.release();
    }
  }

  /** Closes, and throws the error that has ended the command. */
  async closeAfter(error: unknown): Promise<never> {
    // An error of the cleanup is dropped, so that the caller sees the original one. The next start removes any
    // leftovers.
    await this.close().catch(() => {});
    throw error;
  }
}

function noNodeError(directory: string): AspenError {
  return new AspenError("not_found", `${directory} is not the data directory of a node: it has no identity.json`);
}
