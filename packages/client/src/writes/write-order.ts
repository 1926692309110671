/**
 * Knows which unfinished writes of a client have keys in common, so that they take effect in the order of their calls.
 * SPEC.md has the invariants CO1 to CO3.
 */
import { AspenError, type KeyRange } from "@aspenjs/api";
import { isKeyInRange } from "@aspenjs/api/internal";
import type { PendingCall, SharedCall } from "../calls/pending-call.ts";

/** The keys that a write reads or changes. */
export interface Reach {
  readonly keys: readonly string[];
  readonly ranges: readonly KeyRange[];
}

/** The place of one write among the others. `Sent` is what later writes need to know about its latest attempt. */
export class Turn<Sent> implements SharedCall {
  call: PendingCall | undefined;
  sent: Sent | undefined;
  #earlier: readonly Turn<Sent>[];
  #isOver = false;
  #change: PromiseWithResolvers<void> | undefined;
  readonly reach: Reach;
  readonly #onOver: (turn: Turn<Sent>) => void;

  constructor(reach: Reach, earlier: readonly Turn<Sent>[], onOver: (turn: Turn<Sent>) => void) {
    this.reach = reach;
    this.#earlier = earlier;
    this.#onOver = onOver;
  }

  /** The writes directly before this one that may still take effect. */
  get earlier(): readonly Turn<Sent>[] {
    if (this.#earlier.length > 0) this.#earlier = this.#earlier.filter((turn) => !turn.#isOver);
    return this.#earlier;
  }

  /** Resolves when the write is sent the next time, or its turn is over. */
  changed(): Promise<void> {
    return (this.#change ??= Promise.withResolvers()).promise;
  }

  noteSent(sent: Sent): void {
    this.sent = sent;
    this.#change?.resolve();
    this.#change = undefined;
  }

  /** The write can no longer take effect. Later ones know only this turn, so it lasts as long as the earlier ones. */
  end(): void {
    const earlier = this.earlier.at(-1);
    if (earlier !== undefined) return this.#endAfter(earlier);
    this.#isOver = true;
    this.#onOver(this);
    this.#change?.resolve();
  }

  /** A method of its own, because a closure in `end` would allocate on every call. */
  #endAfter(earlier: Turn<Sent>): void {
    void earlier.changed().then(() => this.end());
  }

  lastError(): AspenError | undefined {
    if (this.earlier.length === 0) return undefined;
    const error = this.#firstCall()?.policy.lastError;
    return error ?? new AspenError("timeout", "an earlier write of this client to the same key is still under way");
  }

  lastRefusal(): AspenError | undefined {
    return this.#firstCall()?.policy.lastRefusal;
  }

  #firstCall(): PendingCall | undefined {
    let [first] = this.#earlier;
    while (first !== undefined && first.#earlier.length > 0) [first] = first.#earlier;
    return first?.call;
  }
}

/** A `Map` that has become old keeps all its former values alive, as `NumberMap` describes. So it is copied while it is young. */
const WRITES_PER_MAP = 256;

const NO_TURNS: readonly never[] = [];

export class WriteOrder<Sent> {
  /** The latest write to each key and range. */
  #keys = new Map<string, Turn<Sent>>();
  readonly #ranges = new Map<KeyRange, Turn<Sent>>();
  #writesLeft = WRITES_PER_MAP;

  /** Places a write behind all that have entered. The caller must end the turn. */
  enter(given: Reach): Turn<Sent> {
    this.#writesLeft -= 1;
    if (this.#writesLeft === 0) {
      this.#keys = new Map(this.#keys);
      this.#writesLeft = WRITES_PER_MAP + 4 * this.#keys.size;
    }
    // Copies, because a program may use one object for several ranges.
    const reach = given.ranges.length === 0 ? given : { ...given, ranges: given.ranges.map((range) => ({ ...range })) };
    const turn = new Turn(reach, this.#isFree(reach) ? NO_TURNS : this.#takeEarlier(reach), this.#forget);
    for (const key of reach.keys) this.#keys.set(key, turn);
    for (const range of reach.ranges) this.#ranges.set(range, turn);
    return turn;
  }

  /** Most writes follow no other one, which this finds out without allocating. */
  #isFree({ keys, ranges }: Reach): boolean {
    if (ranges.length + this.#ranges.size > 0) return false;
    for (const key of keys) if (this.#keys.has(key)) return false;
    return true;
  }

  /** The latest writes that have a key in common with a new one. Those whose keys it covers are found through it from now on. */
  #takeEarlier({ keys, ranges }: Reach): readonly Turn<Sent>[] {
    const earlier = new Set<Turn<Sent>>();
    for (const key of keys) {
      const last = this.#keys.get(key);
      if (last !== undefined) earlier.add(last);
    }
    for (const [held, last] of this.#ranges) {
      if (!keys.some((key) => isKeyInRange(key, held)) && !ranges.some((range) => overlap(range, held))) continue;
      earlier.add(last);
      if (ranges.some((range) => isSameRange(range, held))) this.#ranges.delete(held);
    }
    for (const range of ranges) {
      for (const [key, last] of this.#keys) {
        if (!isKeyInRange(key, range)) continue;
        earlier.add(last);
        this.#keys.delete(key);
      }
    }
    return [...earlier];
  }

  readonly #forget = (turn: Turn<Sent>): void => {
    for (const key of turn.reach.keys) if (this.#keys.get(key) === turn) this.#keys.delete(key);
    for (const range of turn.reach.ranges) this.#ranges.delete(range);
  };
}

function startOf(range: KeyRange): string {
  return range.kind === "prefix" ? range.prefix : range.start;
}

function overlap(left: KeyRange, right: KeyRange): boolean {
  return isKeyInRange(startOf(left), right) || isKeyInRange(startOf(right), left);
}

function isSameRange(left: KeyRange, right: KeyRange): boolean {
  if (startOf(left) !== startOf(right)) return false;
  return left.kind === "prefix" ? right.kind === "prefix" : right.kind === "range" && left.end === right.end;
}
