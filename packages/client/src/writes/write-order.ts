/**
 * Tracks which unfinished writes of a client have keys in common, so that they take effect in the order of their calls
 * (CO1 to CO3 in SPEC.md).
 *
 * Sending in order is not enough, because an earlier write may be retried, or may still be uploading a large value.
 * Waiting for every answer would cost a round trip per write. So each write gets a `Turn`, which links to the latest
 * earlier writes to its keys. `WriteSession` names those writes in the request, and the state machine refuses a write
 * that has overtaken them.
 */
import { AspenError, type KeyRange } from "@aspenjs/api";
import { isKeyInRange } from "@aspenjs/api/internal";
import type { PendingCall, SharedCall } from "../calls/pending-call.ts";

/** The keys that a write reads or changes. */
export interface Reach {
  readonly keys: readonly string[];
  readonly ranges: readonly KeyRange[];
}

/**
 * The place of one write in the order of a client's writes. `Sent` is what later writes need to know about its latest
 * attempt.
 */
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

  /** The direct predecessors of this write (earlier writes to the same keys) that may still take effect. */
  get earlier(): readonly Turn<Sent>[] {
    if (this.#earlier.length > 0) this.#earlier = this.#earlier.filter((turn) => !turn.#isOver);
    return this.#earlier;
  }

  /** Resolves when the write is sent the next time, or its turn is over. */
  changed(): Promise<void> {
    return (this.#change ??= Promise.withResolvers()).promise;
  }

  /** Resolves when the turns of all predecessors are over. */
  async reached(): Promise<void> {
    for (const turn of this.#earlier) while (!turn.#isOver) await turn.changed();
  }

  noteSent(sent: Sent): void {
    this.sent = sent;
    this.#change?.resolve();
    this.#change = undefined;
  }

  /**
   * Notes that the write can no longer take effect. The turn ends only after those of its predecessors, because later
   * writes link only to this turn, and must still wait for those.
   */
  end(): void {
    const earlier = this.earlier.at(-1);
    if (earlier !== undefined) return this.#endAfter(earlier);
    this.#isOver = true;
    this.#onOver(this);
    this.#change?.resolve();
  }

  /** This is a separate method, because a closure in `end` would allocate on every call. */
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

/**
 * The map of keys is replaced by a copy after about this many writes. Once V8 has moved a `Map` to the old generation,
 * its deleted values survive minor collections, as `NumberMap` describes.
 */
const WRITES_PER_MAP = 256;

const NO_TURNS: readonly never[] = [];

export class WriteOrder<Sent> {
  /** The latest write to each key and range. */
  #keys = new Map<string, Turn<Sent>>();
  readonly #ranges = new Map<KeyRange, Turn<Sent>>();
  #writesLeft = WRITES_PER_MAP;

  /** Places a write behind all earlier writes to its keys. The caller must call `end` on the returned turn. */
  enter(given: Reach): Turn<Sent> {
    this.#writesLeft -= 1;
    if (this.#writesLeft === 0) {
      this.#keys = new Map(this.#keys);
      this.#writesLeft = WRITES_PER_MAP + 4 * this.#keys.size;
    }
    // The ranges are copied, because they are keys of a `Map`, and a program may pass the same object to several
    // writes.
    const reach = given.ranges.length === 0 ? given : { ...given, ranges: given.ranges.map((range) => ({ ...range })) };
    const turn = new Turn(reach, this.#isFree(reach) ? NO_TURNS : this.#takeEarlier(reach), this.#forget);
    for (const key of reach.keys) this.#keys.set(key, turn);
    for (const range of reach.ranges) this.#ranges.set(range, turn);
    return turn;
  }

  /**
   * A fast check, without allocation, that no unfinished write touches these keys. That is the case for most writes.
   */
  #isFree({ keys, ranges }: Reach): boolean {
    if (ranges.length + this.#ranges.size > 0) return false;
    for (const key of keys) if (this.#keys.has(key)) return false;
    return true;
  }

  /**
   * Returns the latest unfinished writes that have a key in common with a new write. Entries that the new write's
   * ranges cover are removed from the maps, because later writes reach them through the new write.
   */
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
