import {
  collectPredecessors,
  findConflict,
  findEarliest,
  type Access,
  type RangeLock,
  type Rules,
} from "./range-locks.ts";
import { spanOf } from "./key-set.ts";
import { spanAt } from "./lock-index.ts";

interface Wait<Note> {
  readonly waiter: QueuePlace<Note>;
  readonly blocker: QueuePlace<Note>;
  readonly until: "sent" | "ended";
  readonly resolve: () => void;
}

const NO_PLACES: readonly never[] = [];

/**
 * The place of one call in the queue of a `CallOrder`. The call may begin when `blocker()` returns `undefined`.
 *
 * A place keeps no list of the earlier calls that block it. It waits for one of those calls, and then searches again.
 * It therefore needs constant memory, and it never waits for a call just because a cancelled call in between did.
 */
export class QueuePlace<Note = unknown> {
  readonly position: number;
  readonly access: Access;
  readonly locks: RangeLock<QueuePlace<Note>>[];
  /** Data that the user of `CallOrder` attaches to the call. The client keeps the state of its attempts here. */
  readonly note: Note;
  /**
   * Whether this call has been sent to a receiver that keeps the order. Later calls may then be sent before it has
   * ended.
   */
  isSent = false;
  readonly #rules: Rules<QueuePlace<Note>>;
  /** No earlier call conflicts with the locks from this index on. */
  #clearFrom: number;
  /** The earlier call that `blocker()` last found. It is reused until that call ends or uses `releaseThrough`. */
  #blocker: QueuePlace<Note> | undefined;
  #hasReleasedKeys = false;
  #holderCount = 1;
  #outer: QueuePlace | undefined;
  /** The waits of this call for earlier calls, and the waits of later calls for this call. */
  #waits: Set<Wait<Note>> | undefined;

  constructor(
    rules: Rules<QueuePlace<Note>>,
    locks: RangeLock<QueuePlace<Note>>[],
    access: Access,
    position: number,
    note: Note,
  ) {
    this.#rules = rules;
    this.locks = locks;
    this.access = access;
    this.position = position;
    this.note = note;
    this.#clearFrom = locks.length;
    // The search runs before the locks are added, so that the call's ranges do not move its own keys into a tree.
    this.blocker();
    for (const { target, rule } of locks) rule.own.add(target, this);
  }

  get isEnded(): boolean {
    return this.#holderCount === 0;
  }

  /** Returns one of the unfinished earlier calls that conflict with this call, or `undefined` if none is left. */
  blocker(): QueuePlace<Note> | undefined {
    if (this.#blocker?.isEnded === false && !this.#blocker.#hasReleasedKeys) return this.#blocker;
    const choice = this.#blocker === undefined ? "latest" : "any";
    for (this.#blocker = undefined; this.#clearFrom > 0; this.#clearFrom -= 1) {
      this.#blocker = findConflict(
        this.locks[this.#clearFrom - 1] as RangeLock<QueuePlace<Note>>,
        0,
        this.position,
        this,
        choice,
      );
      if (this.#blocker !== undefined) break;
    }
    return this.#blocker;
  }

  /** Returns the earliest call that conflicts with one of this call's blocked locks. */
  firstBlocker(): QueuePlace<Note> | undefined {
    return (
      this.blocker() && findEarliest(this.locks[this.#clearFrom - 1] as RangeLock<QueuePlace<Note>>, this.position)
    );
  }

  /**
   * Returns the direct predecessors, which must be sent before this call. Every other call that this call must follow
   * precedes one of them. A list with more than `max` items is incomplete.
   */
  predecessors(max = Infinity): readonly QueuePlace<Note>[] {
    // A read may have a predecessor although nothing blocks it, as `collectPredecessors` explains.
    const isRead = this.access === "readValues" || this.access === "readEntries";
    if (this.isEnded || (!isRead && this.blocker() === undefined)) return NO_PLACES;
    const found = new Set<QueuePlace<Note>>();
    for (const lock of this.locks) {
      if (found.size <= max) collectPredecessors(this.#rules, lock, this, found, max);
    }
    return [...found];
  }

  /**
   * Whether a later call conflicts with this call. With `key`, whether a later call would conflict if that key were
   * added.
   */
  isFollowed(key?: string): boolean {
    const locks = key === undefined ? this.locks : [{ target: key, rule: this.#rules[this.access] }];
    return locks.some((lock) => findConflict(lock, this.position, Infinity, this) !== undefined);
  }

  /** Adds a key to the call. The call must not have begun, and `isFollowed(key)` must be false. */
  extend(key: string): void {
    const rule = this.#rules[this.access];
    this.#clearFrom = this.locks.push({ target: key, rule });
    this.#blocker = undefined;
    rule.own.add(key, this);
  }

  /**
   * Releases the start of the range that contains the key, up to and including that key, so that later calls on those
   * keys can begin. The call must have begun, and must no longer be able to change them.
   */
  releaseThrough(key: string): void {
    const start = spanOf(key).end;
    const index = this.locks.findIndex(({ target }) => spanAt(target).start < start && start < spanAt(target).end);
    const lock = this.locks[index];
    if (lock === undefined || this.isEnded) return;
    const { target, rule } = lock;
    const rest = { start, end: spanAt(target).end };
    rule.own.delete(target, this);
    rule.own.add(rest, this);
    this.locks[index] = { target: rest, rule };
    this.#hasReleasedKeys = true;
    for (const wait of this.#waits ?? []) if (!this.#sharesKeysWith(wait.waiter)) this.#resume(wait);
  }

  /**
   * Resolves when `blocker` has ended, when it has released the keys that this call needs, or when this call has ended.
   * With `until` set to `sent`, it also resolves the next time that `blocker` is sent.
   */
  waitFor(blocker: QueuePlace<Note>, until: "sent" | "ended"): Promise<void> {
    return new Promise((resolve) => {
      if (this.isEnded || blocker.isEnded) return resolve();
      const wait = { waiter: this, blocker, until, resolve };
      (this.#waits ??= new Set()).add(wait);
      (blocker.#waits ??= new Set()).add(wait);
    });
  }

  /** Resolves when the call has reached the front of the queue on all its keys, or when the call has ended. */
  async reached(): Promise<void> {
    for (let blocker = this.blocker(); blocker !== undefined; blocker = this.blocker()) {
      await this.waitFor(blocker, "ended");
    }
  }

  ended(): Promise<void> {
    return this.waitFor(this, "ended");
  }

  noteSent(): void {
    this.isSent = true;
    if (this.#waits === undefined) return;
    for (const wait of this.#waits) if (wait.blocker === this && wait.until === "sent") this.#resume(wait);
  }

  /** Adds a holder, so that the place lasts until one more call of `release`. */
  retain(): void {
    if (!this.isEnded) this.#holderCount += 1;
  }

  /** Keeps the place of a parent call, `outer`, until this place of one of its sub-requests has been released. */
  prolong(outer: QueuePlace): void {
    outer.retain();
    this.#outer = outer;
  }

  /**
   * Removes a holder. After the last holder, it frees the locks and wakes the waiting calls. The call must no longer be
   * able to take effect.
   */
  release(): void {
    if (this.isEnded || (this.#holderCount -= 1) > 0) return;
    this.#clearFrom = 0;
    this.#blocker = undefined;
    for (const { target, rule } of this.locks) rule.own.delete(target, this);
    if (this.#waits !== undefined) for (const wait of this.#waits) this.#resume(wait);
    this.#outer?.release();
  }

  #sharesKeysWith(other: QueuePlace<Note>): boolean {
    return other.locks.some(({ target }) => {
      const { start, end } = spanAt(target);
      return this.locks.some((own) => spanAt(own.target).start < end && start < spanAt(own.target).end);
    });
  }

  #resume(wait: Wait<Note>): void {
    wait.waiter.#waits?.delete(wait);
    wait.blocker.#waits?.delete(wait);
    wait.resolve();
  }
}
