/**
 * Keeps the order of a replay when a handler does untracked work beside a sleep (QW3).
 *
 * Suppose that `fetch` wins `Promise.race([fetch(url), sleep("limit", 5_000)])`, and the handler then calls a step. The
 * sleep continues, and its end is stored at some time. A later run repeats the `fetch`, and would receive the stored
 * end of the sleep first. To prevent that, the first call after untracked work is recorded as a late call. A replay
 * delivers no later journal entry until the handler has made that call again.
 */
import { AspenError } from "@aspenjs/runtime";
import { type Context, settledWithin } from "@aspenjs/store-kit/internal/primitives";
import type { Journal } from "./journal.ts";
import type { OpenCalls } from "./core/open-calls.ts";
import type { Note } from "./records.ts";
import type { DurableHost } from "./run-host.ts";
import type { Sequencer } from "./sequencer.ts";

/** How long a replay waits for a late call. The wait is limited, because a deploy may have removed the call. */
const WAIT_MS_MAX = 10_000;
/** The wait is counted in slices, so that a jump of the clock, as by `advance` of `openMemory`, uses up only one. */
const SLICE_MS = 100;

interface Parts {
  readonly context: Context;
  readonly open: OpenCalls;
  readonly sequencer: Sequencer;
  readonly host: Pick<DurableHost, "report">;
}

export class LateCalls {
  readonly #parts: Parts;
  /**
   * The late calls of earlier runs that this run has not made yet, each with the function that ends the wait for it.
   */
  #expected: Map<string, () => void> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Registers a call of the handler, and must precede `OpenCalls.begin`. @returns whether the call is late */
  noteCall(name: string): boolean {
    const { open, sequencer } = this.#parts;
    const { isQuiet } = sequencer;
    sequencer.isQuiet = false;
    this.#expected?.get(name)?.();
    this.#expected?.delete(name);
    return isQuiet && !open.some(({ state }) => state === "running") && open.some(({ kind }) => kind === "sleep");
  }

  /** Makes the replay wait for the late calls of earlier runs. */
  expect(journal: Journal): void {
    if (this.#expected !== undefined) return;
    this.#expected = new Map();
    for (const note of journal.lateCalls) {
      if (this.#parts.open.hasBegun(note.name)) continue;
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#expected.set(note.name, resolve);
      void this.#parts.sequencer.inOrder(note.order, true, () => this.#await(journal, note, promise));
    }
  }

  /** Stops waiting for the late calls that this run has not made. */
  close(): void {
    for (const resolve of this.#expected?.values() ?? []) resolve();
    this.#expected = new Map();
  }

  async #await(journal: Journal, note: Note, made: Promise<void>): Promise<void> {
    for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += SLICE_MS) {
      await settledWithin(this.#parts.context.retryClock, SLICE_MS, made);
      if (this.#expected?.has(note.name) !== true) return;
    }
    journal.dropNote(note);
    const problem = `the handler has not reached "${note.name}" again within ${WAIT_MS_MAX} ms, so a race may get another winner`;
    this.#parts.host.report(new AspenError("timeout", `${problem}; put the work that runs beside a sleep into a step`));
  }
}
