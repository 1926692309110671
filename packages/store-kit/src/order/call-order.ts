/**
 * Makes calls with common keys take effect in the order in which they were made (CO1, CO4 and CO11 in the client's
 * SPEC.md). Clients, documents, queues and adapters all use this algorithm. It is pure: it has no clock, and sends
 * nothing.
 *
 * It works like a fair readers-writer lock on each key and range. A call enters with its `KeySet` and an `Access`, and
 * gets a `QueuePlace`, which holds one `RangeLock` for each key or range. The call may begin once no earlier place
 * holds a conflicting lock. For example, after `put("a")`, a `get("a")` and a scan of all keys wait for the put, but
 * not for each other. A `get("b")` does not wait at all.
 */
import { locksOf, createRules, findConflict, type Access } from "./range-locks.ts";
import type { KeySet } from "./key-set.ts";
import { QueuePlace } from "./queue-place.ts";

/** This span contains all real keys, and the keys of `standInKey`. */
const EVERYTHING = { start: "", end: "\uffff\uffff", after: 0, before: Infinity };

export class CallOrder<Note = unknown> {
  readonly #rules = createRules<QueuePlace<Note>>();
  #lastPosition = 0;

  /** The position of the latest call. Calls are numbered from 1 as they are made, and that number is their position. */
  get lastPosition(): number {
    return this.#lastPosition;
  }

  /** Whether a new call could begin at once, because no unfinished call conflicts with it. Most calls can. */
  isFree(keySet: KeySet, access: Access): boolean {
    for (const lock of locksOf(this.#rules, keySet, access)) if (findConflict(lock, 0, Infinity)) return false;
    return true;
  }

  /** Returns the position of an unfinished call on the key, usually the latest, or `undefined` if there is none. */
  latestOn(key: string): number | undefined {
    return findConflict({ target: key, rule: this.#rules.write }, 0, Infinity, undefined, "latest")?.position;
  }

  isUploading(key: string): boolean {
    const { own } = this.#rules.upload;
    return findConflict({ target: key, rule: { own, follows: [own] } }, 0, Infinity) !== undefined;
  }

  /** Queues a call behind the earlier calls on its keys. The caller must release the returned place. */
  enter(keySet: KeySet, access: Access, note: Note): QueuePlace<Note> {
    this.#lastPosition += 1;
    return new QueuePlace(this.#rules, locksOf(this.#rules, keySet, access), access, this.#lastPosition, note);
  }

  /** Returns the unfinished writes that do not wait for an upload, whether directly or behind other calls. */
  writesBesideUploads(): QueuePlace<Note>[] {
    const held = createRules<QueuePlace<Note>>();
    const accesses = Object.keys(held) as Access[];
    const heldRules = new Map(accesses.map((access) => [this.#rules[access], held[access]]));
    return this.#places().filter((place) => {
      const locks = place.locks.map(({ target, rule }) => ({ target, rule: heldRules.get(rule) ?? rule }));
      const isHeld = place.access === "upload" || locks.some((lock) => findConflict(lock, 0, Infinity));
      if (isHeld) for (const { target, rule } of locks) rule.own.add(target, place);
      return !isHeld && (place.access === "write" || place.access === "touch");
    });
  }

  #places(): QueuePlace<Note>[] {
    const places = new Set<QueuePlace<Note>>();
    for (const { own } of Object.values(this.#rules)) {
      const tree = own.treeFor(EVERYTHING);
      for (let node = tree?.last(EVERYTHING); node; node = tree?.last(EVERYTHING, node)) places.add(node.value);
    }
    return [...places].sort((left, right) => left.position - right.position);
  }
}
