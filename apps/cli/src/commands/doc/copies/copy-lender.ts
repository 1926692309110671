import { setTimeout as delay } from "node:timers/promises";
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { limits } from "../../../limits.ts";
import { withCopy, type CopyValues } from "./copy-file.ts";

interface Step {
  /** @returns whether it has succeeded */
  readonly run: (copy: SharedDocument, values: CopyValues) => Promise<boolean>;
  readonly reject: (error: unknown) => void;
}

/**
 * Opens a copy for the steps of a synchronization, one after another. Steps that follow each other closely share one
 * opening, but other commands get their turn.
 */
export class CopyLender {
  readonly #path: string;
  readonly #steps: Step[] = [];
  #running: Promise<void> | undefined;
  #wake: (() => void) | undefined;
  /** The last error of the file, as opposed to one of a peer. */
  #fault: unknown;
  /** A failure to close the file that no caller has seen yet. */
  #unreported: { readonly error: unknown } | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** @param work must not wait for the network, or for another step */
  async borrow<Result>(work: (copy: SharedDocument, values: CopyValues) => Promise<Result>): Promise<Result> {
    this.#report();
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const run = async (copy: SharedDocument, values: CopyValues): Promise<boolean> => {
      try {
        resolve(await work(copy, values));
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
        const isTurnOver = await withCopy(this.#path, (copy, values) => this.#runSteps(copy, values));
        if (isTurnOver) await delay(2 * limits.copyRetryMs);
      } catch (error) {
        this.#fault = error;
        if (this.#steps.length === 0) this.#unreported = { error };
        for (const { reject } of this.#steps.splice(0)) reject(error);
      }
    }
    this.#running = undefined;
  }

  /** @returns whether the time of this turn is over */
  async #runSteps(copy: SharedDocument, values: CopyValues): Promise<boolean> {
    for (const endMs = performance.now() + limits.copyTurnMs; performance.now() < endMs;) {
      if (this.#steps.length === 0) await this.#linger();
      // After a failed step, the copy may have to be opened again.
      if ((await this.#steps.shift()?.run(copy, values)) !== true) return false;
    }
    return true;
  }

  async #linger(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, limits.copyLingerMs);
    this.#wake = resolve;
    await promise;
    clearTimeout(timer);
  }
}
