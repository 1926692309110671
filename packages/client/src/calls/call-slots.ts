/**
 * Limits the number of calls that run at the same time. Further calls wait in a bounded queue.
 *
 * CQ1  At most `inFlightMax` calls run and `queuedMax` wait. The next call is refused.
 * CQ2  Calls start in the order in which they asked, and every slot is released once.
 */
import { AspenError } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";

export interface Slot {
  state: "waiting" | "running" | "released";
  readonly start: () => void;
}

export class CallSlots {
  readonly #inFlightMax: number;
  readonly #queuedMax: number;
  /**
   * The waiting slots in order. A slot that is released while it waits stays here until it reaches the head, or until
   * `#compact`.
   */
  #queue: Slot[] = [];
  #head = 0;
  #running = 0;
  #waiting = 0;
  #isStarting = false;

  constructor(inFlightMax: number, queuedMax: number) {
    this.#inFlightMax = inFlightMax;
    this.#queuedMax = queuedMax;
  }

  get running(): number {
    return this.#running;
  }

  get waiting(): number {
    return this.#waiting;
  }

  /**
   * Calls `start` now, or when a running call has released its slot.
   * @throws AspenError `resource_exhausted`
   */
  take(start: () => void): Slot {
    if (this.#running < this.#inFlightMax) {
      const slot: Slot = { state: "running", start };
      this.#running += 1;
      start();
      return slot;
    }
    if (this.#waiting >= this.#queuedMax) {
      throw new AspenError("resource_exhausted", "the client has too many calls in flight; wait for some to end", {
        details: { max: this.#queuedMax },
      });
    }
    const slot: Slot = { state: "waiting", start };
    this.#queue.push(slot);
    this.#waiting += 1;
    return slot;
  }

  release(slot: Slot): void {
    const { state } = slot;
    assert(state !== "released", "a slot is released once");
    slot.state = "released";
    if (state === "waiting") this.#waiting -= 1;
    else this.#running -= 1;
    this.#startNext();
    if (!this.#isStarting) this.#compact();
  }

  /**
   * Starts waiting calls while there is room. A call that ends synchronously re-enters this method through `release`.
   * The nested invocation returns at once and the outer loop continues, so that the stack does not grow.
   */
  #startNext(): void {
    if (this.#isStarting) return;
    this.#isStarting = true;
    while (this.#running < this.#inFlightMax && this.#head < this.#queue.length) {
      const slot = this.#queue[this.#head];
      this.#head += 1;
      if (slot?.state !== "waiting") continue;
      slot.state = "running";
      this.#waiting -= 1;
      this.#running += 1;
      slot.start();
    }
    this.#isStarting = false;
  }

  /**
   * Drops used and released slots from the queue. The amortised cost is constant, because at least half of the queue is
   * removed.
   */
  #compact(): void {
    if (this.#queue.length <= 2 * (this.#waiting + this.#inFlightMax)) return;
    this.#queue = this.#queue.slice(this.#head).filter((slot) => slot.state === "waiting");
    this.#head = 0;
  }
}
