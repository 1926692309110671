import { firstWhere } from "../collections/first-where.ts";

export interface VirtualTimer {
  readonly dueAtMs: number;
  readonly sequence: number;
  readonly callback: () => void;
}

/**
 * The pending timers of a virtual clock, which fire by due time and then in the order in which they were set. The array
 * is sorted in reverse, so the next timer is last.
 */
export class TimerQueue {
  readonly #timers: VirtualTimer[] = [];

  get size(): number {
    return this.#timers.length;
  }

  get nextDueAtMs(): number {
    return this.#timers.at(-1)?.dueAtMs ?? Infinity;
  }

  add(timer: VirtualTimer): void {
    this.#timers.splice(this.#positionOf(timer), 0, timer);
  }

  remove(timer: VirtualTimer): void {
    const position = this.#positionOf(timer);
    if (this.#timers[position] === timer) this.#timers.splice(position, 1);
  }

  takeDue(untilMs: number): VirtualTimer | undefined {
    const next = this.#timers.at(-1);
    if (next === undefined || next.dueAtMs > untilMs) return undefined;
    return this.#timers.pop();
  }

  /** The first position whose timer is not later than this one. */
  #positionOf(timer: VirtualTimer): number {
    return firstWhere(this.#timers, (other) => !isLater(other, timer));
  }
}

function isLater(left: VirtualTimer, right: VirtualTimer): boolean {
  return left.dueAtMs === right.dueAtMs ? left.sequence > right.sequence : left.dueAtMs > right.dueAtMs;
}
