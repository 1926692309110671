import type { KeepOptions, Retention } from "@aspenjs/coordination";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { ModelTools } from "../../model.ts";
import type { Life, State } from "./life.ts";

const ENDS = ["completed", "cancelled", "dead"] as const;
const RETENTIONS: readonly Retention[] = [{ count: 2 }, { ageMs: 1_000 }, { count: 3, ageMs: 1_500 }];

export function drawKeep(random: SeededRandom): KeepOptions {
  return { completed: random.pick(RETENTIONS), dead: random.pick(RETENTIONS) };
}

/** A job that has ended stays until it is too old or one too many, and not for ever after that. */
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
    // Those that have made it one too many may have expired, or been removed by hand, since they were counted.
    const others = [...lives.values()].filter(
      (other) => !this.#trimmed.has(other) && ledger.heldSince(end?.revision ?? 0, (at) => other.stateAt(at) === state),
    );
    expect(others.length >= countMax, `${name} is ${state}, and is deleted too early`);
    // Jobs that ran at the same time have no order, and a cancellation counts from the start of its call.
    const since = state === "completed" ? claims.at(-1)?.revision : state === "dead" ? end?.revision : 0;
    const left = [...lives.values()].filter((other) => other.state === state);
    const older = left.find((other) => (other.end?.revision ?? 0) < (since ?? 0));
    expect(older === undefined, `${name} is ${state}, and is deleted before ${older?.name}, which is older`);
  }

  /** A state with jobs that have yet to be deleted. */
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
