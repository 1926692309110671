/**
 * Notices that a data directory was removed, renamed or replaced while it is in use. Open files hide that: writes to
 * them still succeed, although the next start will not find them. And a file that is opened later by its path may belong
 * to another store.
 */
import { statSync, type Stats } from "node:fs";
import { resolve } from "node:path";
import { AspenError } from "../errors/aspen-error.ts";
import { systemErrorCode } from "./file-access.ts";

/** The fault of storage for a directory that is gone. Its `cause` is the error for the user. */
interface DirectoryLoss {
  readonly code: "io_failed";
  readonly message: string;
  readonly cause: AspenError;
}

interface Mark {
  readonly path: string;
  readonly stats: Stats;
}

const MISSING_CODES = ["ENOENT", "ENOTDIR", "ESTALE"];

export class DirectoryGuard {
  readonly #directory: string;
  readonly #marks: Mark[] = [];
  #witness: Mark | undefined;
  #loss: DirectoryLoss | undefined;

  constructor(directory: string) {
    this.#directory = resolve(directory);
  }

  /**
   * Begins to guard the directory, and those of the named parts that it has now. A folder must stay the same one. A file
   * need only exist, because stores replace their files by renaming.
   * @param witness a file that stays open, so that no other file can get its inode number
   */
  watch(parts: readonly string[], witness?: string): void {
    this.#marks.push(...["", ...parts].flatMap((name) => this.#markOf(name) ?? []));
    this.#witness = witness === undefined ? undefined : this.#markOf(witness);
  }

  /** Checks all parts. A loss is final, because a new directory may get the inode numbers of the removed one. */
  readonly findLoss = (): DirectoryLoss | undefined => {
    const lost = this.#marks.find((mark) => hasChanged(mark, mark.stats.isDirectory()));
    return lost === undefined ? this.#loss : this.noteLoss(lost.path);
  };

  /**
   * The check before each write. It costs one `stat` while the witness (the open file given to `watch`) is still at
   * its path.
   */
  readonly findLossQuickly = (): DirectoryLoss | undefined =>
    this.#witness === undefined || hasChanged(this.#witness, true) ? this.findLoss() : this.#loss;

  noteLoss(path = this.#directory): DirectoryLoss {
    const what = path === this.#directory ? "is gone: it" : `is gone or incomplete: ${path}`;
    const message =
      `the data directory ${this.#directory} ${what} was removed, renamed or replaced while it was in use. ` +
      "Put it back if you need its data, and restart the program";
    const cause = new AspenError("conflict", message, { retryable: false, details: { reason: "directoryGone" } });
    return (this.#loss ??= { code: "io_failed", message, cause });
  }

  #markOf(name: string): Mark | undefined {
    const path = resolve(this.#directory, name);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined && name === "") this.noteLoss();
    return stats && { path, stats };
  }
}

function hasChanged({ path, stats }: Mark, mustKeepInode: boolean): boolean {
  try {
    const { dev, ino } = statSync(path);
    return mustKeepInode && (dev !== stats.dev || ino !== stats.ino);
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === "") throw error;
    // Other errors, such as a missing permission, show no loss. The stores report them if they affect their files.
    return MISSING_CODES.includes(code);
  }
}
