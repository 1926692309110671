import type { KeepOptions, Retention } from "@aspenjs/coordination";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { ModelTools } from "../../model.ts";
import type { Life, State } from "./life.ts";

const ENDS = ["completed", "cancelled", "dead"] as const;
const RETENTIONS: readonly Retention[] = [{ count: 2 }, { ageMs: 1_000 }, { count: 3, ageMs: 1_500 }];

export function drawKeep(random: SeededRandom): KeepOptions {
  return { completed: random.pick(RETENTIONS), dead: random.pick(RETENTIONS) };
}

/** Checks the option `keep`: an ended job stays until it exceeds the age or count limit, and is then deleted. */
export class RetentionCheck {
  readonly situations: readonly string[];
  readonly #tools: ModelTools;
  readonly #keep: KeepOptions;
  readonly #trimmed = new Set<Life>();

  constructor(tools: ModelTools, keep: KeepOptions) {
    this.#tools = tools;
    this.#keep = keep;
    const bounded = ENDS.filter((state) => this.#of(state) !== undefined);
    this.situations = bounded.flatMap((state) => [`${state} job deleted by age`, `${state} job deleted by count`]);
  }

  stateAfter(end: "completed" | "cancelled"): State {
    return this.#keep.completed === undefined ? "gone" : end;
  }

  checkEnd(life: Life, state: State, lives: ReadonlyMap<number, Life>): void {
    const { expect, count, ledger } = this.#tools;
    const { name, end, claims } = life;
    const { ageMs = Infinity, count: countMax = Infinity } = this.#of(state) ?? {};
    const isOld = ledger.logTimeMs >= (end?.atMs ?? 0) + ageMs;
    count(`${state} job deleted by ${isOld ? "age" : "count"}`, name);
    if (isOld) return;
    this.#trimmed.add(life);
    // The count limit is checked against all jobs that were in this state at any time since this job ended, because
    // some may have expired or been removed by hand after the queue counted them.
    const others = [...lives.values()].filter(
      (other) => !this.#trimmed.has(other) && ledger.heldSince(end?.revision ?? 0, (at) => other.stateAt(at) === state),
    );
    expect(others.length >= countMax, `${name} is ${state}, and is deleted too early`);
    // Older jobs must be deleted first. But jobs that ran at the same time have no order, and cancelled jobs are not
    // compared, because a cancellation is dated from the start of its call.
    const since = state === "completed" ? claims.at(-1)?.revision : state === "dead" ? end?.revision : 0;
    const left = [...lives.values()].filter((other) => other.state === state);
    const older = left.find((other) => (other.end?.revision ?? 0) < (since ?? 0));
    expect(older === undefined, `${name} is ${state}, and is deleted before ${older?.name}, which is older`);
  }

  /** Returns a final state in which jobs are kept that have yet to be deleted, or `undefined` if there is none. */
  excess(lives: ReadonlyMap<number, Life>): State | undefined {
    return ENDS.find((state) => {
      const { ageMs, count = Infinity } = this.#of(state) ?? {};
      return [...lives.values()].filter((life) => life.state === state).length > (ageMs === undefined ? count : 0);
    });
  }

  #of(state: State): Retention | undefined {
    return this.#keep[state === "dead" ? "dead" : "completed"];
  }
}
