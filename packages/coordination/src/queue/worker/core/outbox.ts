/**
 * What a worker has to write, in order. An item stays here until its fate is known.
 *
 * The store refuses a transaction as a whole. To find the part that has caused a refusal, the worker sends the parts of that
 * transaction one by one. An outcome for which a full store has no room then steps aside, so that the others can free space.
 */
import type { Item } from "./messages.ts";

export class Outbox<Job> {
  #items: Item<Job>[] = [];
  #postponed: Item<Job>[] = [];
  #singleCount = 0;

  get items(): readonly Item<Job>[] {
    return this.#items;
  }

  /** Whether the next transaction must have one part only. */
  get isSingle(): boolean {
    return this.#singleCount > 0;
  }

  add(item: Item<Job>): void {
    this.#items.push(item);
  }

  /** Puts a refused item back, to be sent alone at once. */
  repeat(item: Item<Job>): void {
    this.#items.unshift(item);
    this.#singleCount += 1;
  }

  noteSent(items: readonly Item<Job>[], turn: number): void {
    if (this.#singleCount > 0) this.#singleCount -= 1;
    for (const item of items) item.sentInTurn = turn;
  }

  sendSingly(partCount: number): void {
    this.#singleCount = partCount;
  }

  removeFirst(count: number): void {
    this.#items.splice(0, count);
  }

  /** @returns whether it is the first that waits for space */
  postpone(item: Item<Job>): boolean {
    return this.#postponed.push(item) === 1;
  }

  resumePostponed(): void {
    this.#items.push(...this.#postponed.splice(0));
  }

  /** The jobs whose outcomes were in a transaction of this turn. Any copy of it may have taken effect. */
  outcomesSentIn(turn: number): Job[] {
    const sent = [...this.#items, ...this.#postponed].filter(({ sentInTurn }) => sentInTurn === turn);
    return sent.flatMap(({ job, write }) => (write === undefined ? [job] : []));
  }

  /** @returns the other items */
  keepOnly(isHeld: (job: Job) => boolean): Item<Job>[] {
    this.resumePostponed();
    const dropped = this.#items.filter(({ job }) => !isHeld(job));
    this.#items = this.#items.filter(({ job }) => isHeld(job));
    return dropped;
  }
}
