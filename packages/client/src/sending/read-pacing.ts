/** Limits the reads in flight by the expected size of their responses (CG3 in SPEC.md). */
import type { AspenError } from "@aspenjs/runtime";
import type { PendingCall } from "../calls/pending-call.ts";
import type { SharedCall } from "../connections/connection-gate.ts";
import { limits } from "../limits.ts";
import { ResponseBudget } from "./response-budget.ts";

/**
 * How many reads are sent at a time after a sign of overload, which tells nothing about the size of their responses.
 */
const OVERLOADED_READS_MAX = 16;

export class ReadPacing implements SharedCall {
  readonly #budget = new ResponseBudget(limits.largeRequestsBytesMax);
  #lastError: AspenError | undefined;

  get responseBytes(): number {
    return this.#budget.responseBytes;
  }

  /** Begins an attempt if it need not wait. `end` must then follow. */
  tryBegin(): boolean {
    const { hasRoom } = this.#budget;
    if (hasRoom) this.#budget.noteSent();
    return hasRoom;
  }

  /** Returns a promise if the attempt has to wait, which never settles if the call ends first. `end` must follow. */
  begin(call: PendingCall): Promise<void> | undefined {
    if (this.tryBegin()) return undefined;
    call.blockedBy = this;
    return new Promise((resolve) => {
      this.#budget.wait(call.expiresAtMs, () => {
        if (call.isEnded) return;
        this.#budget.noteSent();
        resolve();
      });
    });
  }

  end(
    outcome: { readonly kind: string; readonly responseBytes?: number; readonly error?: AspenError } | undefined,
  ): void {
    const { responseBytes, error } = outcome ?? {};
    this.#lastError = error;
    if (responseBytes !== undefined) this.#budget.noteBytes(responseBytes);
    if (error?.code === "timeout" || error?.code === "resource_exhausted") this.#budget.narrowTo(OVERLOADED_READS_MAX);
    this.#budget.noteEnded(1);
  }

  lastError(): AspenError | undefined {
    return this.#lastError;
  }

  lastRefusal(): undefined {
    return undefined;
  }
}
