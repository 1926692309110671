/**
 * Finds out whether another caller of a shared directory will run the node after this caller. The node then only
 * restarts, and need not wait for another instance to take its vote. A connection alone does not show that, because its
 * process may be suspended or about to close. So the node asks on each status stream, and a caller promises to take
 * over by replying with any line.
 *
 * Invariant
 * EN4  A node ends its hand-over early only for a caller that has promised to take over. If that caller closes, it
 *      first waits for the next node, so that the hand-over is repeated, or it warns its application.
 */
import type { Duplex } from "node:stream";
import { waitAtMost } from "@aspenjs/runtime/internal";
import { createSystemClock } from "@aspenjs/runtime/system";
import { writeLine } from "@aspenjs/transport/internal/system";

const RESPONSE_TIMEOUT_MS = 500;

export class Successors {
  readonly #callers = new Map<Duplex, "unasked" | "asked" | "promised">();

  /** Registers a caller that can be asked to run the node next. The caller must have sent `canTakeOver`. */
  add(stream: Duplex): void {
    this.#callers.set(stream, "unasked");
    stream.once("close", () => this.#callers.delete(stream)).resume();
  }

  /** Asks each caller once. A response that comes late counts at the next call. */
  async isAnyWilling(): Promise<boolean> {
    const answers = [...this.#callers].flatMap(([stream, state]) => (state === "unasked" ? this.#ask(stream) : []));
    if (answers.length > 0) await waitAtMost(createSystemClock(), RESPONSE_TIMEOUT_MS, Promise.race(answers));
    return [...this.#callers.values()].includes("promised");
  }

  #ask(stream: Duplex): Promise<void> {
    this.#callers.set(stream, "asked");
    writeLine(stream, { kind: "takeOver" });
    return new Promise((resolve) => {
      stream.once("data", () => {
        this.#callers.set(stream, "promised");
        resolve();
      });
    });
  }
}
