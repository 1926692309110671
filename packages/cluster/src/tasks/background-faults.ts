/**
 * Keeps a node running when a background task meets damage or a failing disk.
 *
 * Invariant
 * KBF1  A storage fault never escapes a background task. It is logged once, and listed until the task succeeds again.
 */
import { AspenError, type Logger } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";

/**
 * Matches the error codes of the operating system and of SQLite. It excludes the `ERR_` codes with which Node.js
 * reports bugs.
 */
const DISK_CODES = /^(E[A-Z0-9]+|SQLITE_\w+)$/;
const STORAGE_CODES: ReadonlySet<string> = new Set(["corrupt", "disk_full", "internal"]);

/**
 * Converts the error of a failed disk operation into an `AspenError`.
 * @throws the error itself if it has any other cause, which means a bug
 */
export function asAspenError(error: unknown): AspenError {
  if (error instanceof AspenError) return error;
  if (!(isError(error) && "code" in error && DISK_CODES.test(String(error.code)))) throw error;
  return new AspenError("internal", `the disk has failed: ${error.message}`, { cause: error });
}

export class BackgroundFaults {
  readonly #logger: Logger;
  /** The latest error message of each failing task, by the name of the task. */
  readonly #reasons = new Map<string, string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get failing(): readonly { readonly task: string; readonly reason: string }[] {
    return Array.from(this.#reasons, ([task, reason]) => ({ task, reason }));
  }

  /** Runs one round of a task. @returns whether it succeeded @throws only for a bug */
  async run(task: string, work: () => Promise<unknown>): Promise<boolean> {
    try {
      await work();
    } catch (error) {
      this.note(task, error);
      return false;
    }
    this.clear(task);
    return true;
  }

  /**
   * Records the failure of a task.
   * @returns whether it is a storage fault, as opposed to a lost quorum or an absent peer
   * @throws only for a bug
   */
  note(task: string, error: unknown): boolean {
    const { code, message: reason } = asAspenError(error);
    if (!STORAGE_CODES.has(code)) {
      this.#logger.log("debug", "a background task runs again later", { task, reason });
      return false;
    }
    if (!this.#reasons.has(task)) this.#logger.log("error", "a background task fails", { task, reason });
    this.#reasons.set(task, reason);
    return true;
  }

  /**
   * Lists a task as failing without logging, for tasks that log their own problems. A reason of `undefined` removes the
   * entry.
   */
  show(task: string, reason: string | undefined): void {
    if (reason === undefined) this.#reasons.delete(task);
    else this.#reasons.set(task, reason);
  }

  clear(task: string): void {
    if (this.#reasons.delete(task)) this.#logger.log("info", "a background task works again", { task });
  }
}
