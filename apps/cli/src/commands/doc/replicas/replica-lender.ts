import { setTimeout as delay } from "node:timers/promises";
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { limits } from "../../../limits.ts";
import { withReplica, type ReplicaValues } from "./replica-file.ts";

interface Step {
  /** Runs the step and settles its caller's promise. Resolves with whether the step has succeeded. */
  readonly run: (document: SharedDocument, values: ReplicaValues) => Promise<boolean>;
  readonly reject: (error: unknown) => void;
}

/**
 * Lends the open file of a replica to the steps of a synchronization, one step at a time.
 *
 * Only one process can have the file open. Keeping it open for a whole synchronization would block other commands, and
 * opening it for each step would be slow. So steps that follow each other closely share one opening, and the file is
 * closed when no step is waiting, and briefly after `replicaHoldMsMax`, so that other commands can open it.
 */
export class ReplicaLender {
  readonly #path: string;
  readonly #steps: Step[] = [];
  #running: Promise<void> | undefined;
  #wake: (() => void) | undefined;
  /** The last error from opening or closing the file, which `isOwnFault` tells apart from the errors of peers. */
  #fault: unknown;
  /** A failure to close the file that no caller has seen yet. */
  #unreported: { readonly error: unknown } | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Runs `work` with the open replica, after the steps that are already queued.
   * @param work must not wait for the network or for another step, because it keeps the file open
   */
  async borrow<Result>(work: (document: SharedDocument, values: ReplicaValues) => Promise<Result>): Promise<Result> {
    this.#report();
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const run = async (document: SharedDocument, values: ReplicaValues): Promise<boolean> => {
      try {
        resolve(await work(document, values));
        return true;
      } catch (error) {
        reject(error);
        return false;
      }
    };
    this.#steps.push({ run, reject });
    this.#wake?.();
    this.#running ??= this.#run();
    return await promise;
  }

  isOwnFault(error: unknown): boolean {
    return error === this.#fault;
  }

  /** Resolves when the file is closed. */
  async close(): Promise<void> {
    await this.#running;
    this.#report();
  }

  #report(): void {
    const unreported = this.#unreported;
    this.#unreported = undefined;
    if (unreported !== undefined) throw unreported.error;
  }

  async #run(): Promise<void> {
    while (this.#steps.length > 0) {
      try {
        const isHeldTooLong = await withReplica(this.#path, (document, values) => this.#runSteps(document, values));
        if (isHeldTooLong) await delay(2 * limits.replicaRetryMs);
      } catch (error) {
        this.#fault = error;
        if (this.#steps.length === 0) this.#unreported = { error };
        for (const { reject } of this.#steps.splice(0)) reject(error);
      }
    }
    this.#running = undefined;
  }

  /**
   * Runs the queued operations on the document (the steps), while this process has the replica's file open.
   * @returns true if it stopped because the file has been open for `replicaHoldMsMax`; false if no step was left, or one
   * has failed
   */
  async #runSteps(document: SharedDocument, values: ReplicaValues): Promise<boolean> {
    for (const endMs = performance.now() + limits.replicaHoldMsMax; performance.now() < endMs;) {
      if (this.#steps.length === 0) await this.#linger();
      // A failed step may have left the replica unusable, so the file is closed and opened again for the next step.
      if ((await this.#steps.shift()?.run(document, values)) !== true) return false;
    }
    return true;
  }

  async #linger(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, limits.replicaLingerMs);
    this.#wake = resolve;
    await promise;
    clearTimeout(timer);
  }
}
