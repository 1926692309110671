import type { KeyValueStateMachine, Revision } from "@aspenjs/kv";
import type { RevisionTime } from "@aspenjs/protocol/internal";
import type { Clock } from "@aspenjs/runtime";
import { firstWhere } from "@aspenjs/runtime/internal";

interface Mark extends RevisionTime {
  /** The last revision that was applied at that time. */
  readonly revision: Revision;
}

/** Twice the revisions that the history keeps, so the older half of this many marks is of no use. */
const MARKS_MAX = 131_072;

/** Remembers when this node applied each revision, so that a restore can end at a chosen time. */
export class ApplyTimes {
  readonly #machine: Pick<KeyValueStateMachine, "revision" | "logTimeMs">;
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #marks: Mark[] = [];

  constructor(machine: Pick<KeyValueStateMachine, "revision" | "logTimeMs">, clock: Pick<Clock, "wallMs">) {
    this.#machine = machine;
    this.#clock = clock;
  }

  /** Call it after entries were applied. @returns whether they have made a new revision */
  note(): boolean {
    if (this.#marks.at(-1)?.revision === this.#machine.revision) return false;
    const mark = this.#now();
    if (this.#marks.at(-1)?.wallMs === mark.wallMs) this.#marks.pop();
    if (this.#marks.push(mark) > MARKS_MAX) this.#marks.splice(0, MARKS_MAX / 2);
    return true;
  }

  /** A revision from before the start of this process gets a later time than its own, never an earlier one. */
  timeOf(revision: Revision): RevisionTime {
    return this.#marks[firstWhere(this.#marks, (mark) => mark.revision >= revision)] ?? this.#now();
  }

  forgetBefore(revision: Revision): void {
    this.#marks.splice(
      0,
      firstWhere(this.#marks, (mark) => mark.revision >= revision),
    );
  }

  #now(): Mark {
    const { revision, logTimeMs } = this.#machine;
    return { revision, logTimeMs: Math.floor(logTimeMs), wallMs: Math.floor(this.#clock.wallMs()) };
  }
}
