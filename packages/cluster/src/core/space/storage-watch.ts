import type { StorageFault } from "@aspenjs/ports";
import type { RaftFailure } from "@aspenjs/raft";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { RepeatingTask } from "../../tasks/repeating-task.ts";
import type { Service } from "../../tasks/service.ts";

/** Returns a fault once the node's files are no longer where its next start would look for them. */
export interface StorageGuard {
  readonly findLoss: () => StorageFault | undefined;
  /** A check that is cheap enough for each write. It may miss the loss of files other than the log. */
  readonly findLossQuickly: () => StorageFault | undefined;
}

const PERIOD_MS = 1_000;

/** Fails a node whose data directory is gone, in the cases in which no write to the log would show that. */
export class StorageWatch {
  readonly #guard: StorageGuard | undefined;
  readonly #onFailed: (failure: RaftFailure) => void;
  #hasFailed = false;

  constructor(guard: StorageGuard | undefined, onFailed: (failure: RaftFailure) => void) {
    this.#guard = guard;
    this.#onFailed = onFailed;
  }

  /**
   * Reports the node's first failure. A missing directory is reported as such, because the error of the component
   * that fails first would hide that cause.
   */
  fail(noticed: RaftFailure): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    const fault = this.#guard?.findLoss();
    this.#onFailed(fault === undefined ? noticed : { kind: "storage", fault });
  }

  /** Call it before storing what bypasses the log. @throws AspenError `shutting_down`, so that a client tries another node */
  assertPresent(): void {
    const fault = this.#guard?.findLossQuickly();
    if (fault === undefined) return;
    this.fail({ kind: "storage", fault });
    throw new AspenError("shutting_down", fault.message);
  }

  /** Starts and stops the periodic check, for a node without writes. */
  polling(timers: Pick<Clock, "setTimer">): Pick<Service, "start" | "stop"> {
    const rounds = new RepeatingTask();
    const check = async (): Promise<void> => {
      const fault = this.#guard?.findLoss();
      if (fault !== undefined) this.fail({ kind: "storage", fault });
    };
    return {
      start: () => this.#guard && rounds.start(timers, PERIOD_MS, check),
      stop: () => void rounds.stop(),
    };
  }
}
