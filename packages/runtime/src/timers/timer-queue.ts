import { PriorityQueue } from "../collections/priority-queue.ts";

export interface VirtualTimer {
  readonly dueAtMs: number;
  readonly sequence: number;
  readonly callback: () => void;
}

/** The pending timers of a virtual clock, which fire by due time and then in the order in which they were set. */
export class TimerQueue extends PriorityQueue<VirtualTimer> {
  constructor() {
    super((left, right) =>
      left.dueAtMs === right.dueAtMs ? left.sequence < right.sequence : left.dueAtMs < right.dueAtMs,
    );
  }

  get nextDueAtMs(): number {
    return this.first?.dueAtMs ?? Infinity;
  }

  takeDue(untilMs: number): VirtualTimer | undefined {
    return this.nextDueAtMs > untilMs ? undefined : this.take();
  }
}
