/**
 * What a worker has to write, in order. An item stays here until it is known to be stored or rejected.
 *
 * The store rejects a transaction as a whole. To find the item, the permits or the claim that caused a rejection, the
 * worker sends the parts of that transaction one by one. If a full store has no room for an outcome, that outcome is
 * postponed, so that the other outcomes can free space.
 */
import type { Item } from "./messages.ts";

export class Outbox<Job> {
  #items: Item<Job>[] = [];
  #postponed: Item<Job>[] = [];
  #singleCount = 0;

  get items(): readonly Item<Job>[] {
    return this.#items;
  }

  /** Whether the next transaction must have only one part, so that a rejection identifies the part that caused it. */
  get isSingle(): boolean {
    return this.#singleCount > 0;
  }

  add(item: Item<Job>): void {
    this.#items.push(item);
  }

  /** Puts a rejected item back, to be sent alone at once. */
  repeat(item: Item<Job>): void {
    this.#items.unshift(item);
    this.#singleCount += 1;
  }

  replaceFirst(item: Item<Job>): void {
    this.#items[0] = item;
  }

  noteSent(items: readonly Item<Job>[], sequence: number): void {
    if (this.#singleCount > 0) this.#singleCount -= 1;
    for (const item of items) item.sentWithSequence = sequence;
  }

  sendSingly(partCount: number): void {
    this.#singleCount = partCount;
  }

  removeFirst(count: number): void {
    this.#items.splice(0, count);
  }

  /**
   * Sets an item aside until the store has space.
   * @returns whether it is the only such item, so that a wait must be started
   */
  postpone(item: Item<Job>): boolean {
    return this.#postponed.push(item) === 1;
  }

  resumePostponed(): void {
    this.#items.push(...this.#postponed.splice(0));
  }

  /**
   * Returns the jobs whose outcomes were sent in a transaction with this sequence number. Several may have been sent
   * with it, and any one of them may have taken effect.
   */
  outcomesSentIn(sequence: number): Job[] {
    const sent = [...this.#items, ...this.#postponed].filter(({ sentWithSequence }) => sentWithSequence === sequence);
    return sent.flatMap(({ job, write }) => (write === undefined ? [job] : []));
  }

  /**
   * Removes the items of the jobs that the worker no longer has.
   * @returns the removed items
   */
  keepOnly(isHeld: (job: Job) => boolean): Item<Job>[] {
    this.resumePostponed();
    const dropped = this.#items.filter(({ job }) => !isHeld(job));
    this.#items = this.#items.filter(({ job }) => isHeld(job));
    return dropped;
  }
}
