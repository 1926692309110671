/**
 * The option `keep` is stored with its queue, so that all clients and the command line apply the same one.
 *
 * QT5  A stored limit takes precedence over that of any queue object or job. Workers store theirs when they start.
 */
import type { Compare } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { WaitOptions } from "@aspenjs/store-kit";
import { jsonOrNothing, transaction } from "@aspenjs/store-kit/internal/primitives";
import { isFull } from "../full-store.ts";
import type { KeepOptions, Retention } from "../job-options.ts";
import { isUnchanged } from "../queue-keys.ts";
import { type AnyQueue, JSON_CODEC, type NewJob } from "../queue-parts.ts";
import type { JobHeader } from "../stored-job.ts";
import { emptyMove } from "./job-steps.ts";

/** The settings as they are stored. Other releases read them, so a field must never change its meaning. */
interface Stored {
  readonly keep?: KeepOptions;
  /** When the settings were last changed, by the wall clock. */
  readonly at?: number;
}

export class QueueSettings {
  readonly #queue: AnyQueue;
  readonly #key: string;
  #stored: Stored = {};
  #revision = 0;
  /** The `keep` limits that this worker still has to write to the store. */
  #proposed: KeepOptions;

  constructor(queue: AnyQueue, proposed: KeepOptions = queue.defaults.keep ?? {}) {
    this.#queue = queue;
    this.#key = `${queue.keys.prefix}settings`;
    this.#proposed = proposed;
  }

  /** A transaction condition that holds while the stored settings are as they were last read. */
  get guard(): Compare {
    return isUnchanged(this.#key, this.#revision);
  }

  boundOf(state: keyof KeepOptions): Retention | undefined {
    return this.#proposed[state] ?? this.#stored.keep?.[state] ?? this.#queue.defaults.keep?.[state];
  }

  /**
   * A worker without `keep` adopts the `keep` in a job's header, unless the stored settings are newer than that job.
   */
  noteJob({ keep, at, addedAt = at }: JobHeader, state: keyof KeepOptions): void {
    const wanted = keep?.[state];
    if (wanted === undefined || this.#queue.defaults.keep?.[state] !== undefined) return;
    const known = this.boundOf(state);
    if (isSame(known, wanted) || (known !== undefined && addedAt < (this.#stored.at ?? 0))) return;
    this.#proposed = { ...this.#proposed, [state]: wanted };
  }

  async read(options?: WaitOptions): Promise<void> {
    const { entry } = await this.#queue.context.store.get({ key: this.#key }, options);
    this.#stored = { ...(entry && (jsonOrNothing(entry.value) as Stored | undefined)) };
    this.#revision = entry?.modRevision ?? 0;
  }

  /**
   * Reads the settings, and writes this worker's `keep` limits if they differ. If the store is full, a later call
   * writes them.
   */
  async define(options: WaitOptions): Promise<void> {
    const { context, keys } = this.#queue;
    for (;;) {
      await this.read(options);
      const { keep = {} } = this.#stored;
      const merged = { ...keep, ...this.#proposed };
      if (isSame(keep.completed, merged.completed) && isSame(keep.dead, merged.dead)) break;
      const value = JSON_CODEC.encode({ ...this.#stored, keep: merged, at: Math.floor(context.clock.wallMs()) });
      try {
        await context.store.write(
          transaction([{ kind: "set", key: this.#key, value }, emptyMove(keys)], [this.guard]),
          options,
        );
      } catch (error) {
        if (isFull(error)) return;
        throw error;
      }
    }
    this.#proposed = {};
  }
}

/**
 * Checks that the queues of the jobs with `once` keep their completed jobs, without which that option would do nothing.
 * @throws AspenError `invalid_request`
 */
export async function assertKeptForOnce(jobs: readonly NewJob[], options: WaitOptions): Promise<void> {
  for (const queue of new Set(jobs.flatMap((job) => (job.isOnce ? job.queue : [])))) {
    const settings = new QueueSettings(queue, {});
    await settings.read(options);
    const kept = settings.boundOf("completed");
    if (kept !== undefined && kept.count !== 0) continue;
    const remedy =
      kept === undefined
        ? "give the queue an option such as"
        : "its keep.completed.count is 0, so start its workers with an option such as";
    throw new AspenError(
      "invalid_request",
      `once needs the completed job, but the queue ${JSON.stringify(queue.name)} keeps none; ${remedy} ` +
        "keep: { completed: { ageMs: 86_400_000 } }",
      { details: { outcome: "not_applied" } },
    );
  }
}

function isSame(left: Retention | undefined, right: Retention | undefined): boolean {
  return left?.ageMs === right?.ageMs && left?.count === right?.count;
}
