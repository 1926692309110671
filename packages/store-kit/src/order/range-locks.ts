/**
 * Defines which calls conflict, and finds the conflicting calls. A `RangeLock` is one key or range of a call, together
 * with the call's access to it. The call is the lock's holder.
 */
import { spanOf, type KeySet } from "./key-set.ts";
import { spanAt, LockIndex, type LockTarget } from "./lock-index.ts";

/**
 * What a call does with its keys.
 * - `write` changes the keys, and `upload` is a write whose value comes from a stream.
 * - `touch` changes only the lifetimes of the keys.
 * - `add` makes a change that commutes with other such changes, for example binding a key to a lease.
 * - `readEntries` reads whole entries, and `readValues` ignores revisions and lifetimes.
 * - `wait` waits for a state, however long that takes, so no later call waits for it.
 */
export type Access = "write" | "upload" | "touch" | "add" | "readEntries" | "readValues" | "wait";

interface Positioned {
  readonly position: number;
}

export interface Rule<Holder extends Positioned> {
  /** The unfinished calls with this access. */
  readonly own: LockIndex<Holder>;
  /** The calls that a call with this access must wait for. */
  readonly follows: readonly LockIndex<Holder>[];
}

export type Rules<Holder extends Positioned> = Readonly<Record<Access, Rule<Holder>>>;

export interface RangeLock<Holder extends Positioned> {
  readonly target: LockTarget;
  readonly rule: Rule<Holder>;
}

export function createRules<Holder extends Positioned>(): Rules<Holder> {
  const index = (): LockIndex<Holder> => new LockIndex();
  const all = [index(), index(), index(), index(), index(), index()] as const;
  const [writes, uploads, touches, adds, entryReads, valueReads] = all;
  return {
    write: { own: writes, follows: all },
    upload: { own: uploads, follows: all },
    touch: { own: touches, follows: [writes, uploads, touches, entryReads] },
    add: { own: adds, follows: [writes, entryReads] },
    readEntries: { own: entryReads, follows: [writes, touches, adds] },
    readValues: { own: valueReads, follows: [writes] },
    wait: { own: index(), follows: [writes] },
  };
}

export function locksOf<Holder extends Positioned>(
  rules: Rules<Holder>,
  keySet: KeySet,
  access: Access,
): RangeLock<Holder>[] {
  const rule = rules[access];
  const locks = keySet.keys.map((target): RangeLock<Holder> => ({ target, rule }));
  if (keySet.addedTo !== undefined) for (const target of keySet.addedTo) locks.push({ target, rule: rules.add });
  if (keySet.ranges === undefined) return locks;
  for (const target of keySet.ranges.map(spanOf)) if (target.start < target.end) locks.push({ target, rule });
  return locks;
}

/**
 * Returns a holder of a conflicting lock whose position lies between `after` and `before`. If a range conflicts on
 * several keys or ranges, the search picks one of them pseudo-randomly.
 * @param choice which holder of that key or range to return. The `latest` holder usually ends last, so the caller wakes
 * once. With `any`, a call that waits for n holders wakes about log n times, in whichever order they end
 */
export function findConflict<Holder extends Positioned>(
  { target, rule }: RangeLock<Holder>,
  after: number,
  before: number,
  own?: Holder,
  choice: "latest" | "any" = "any",
): Holder | undefined {
  let latest: Holder | undefined;
  for (const index of rule.follows) {
    const tree = index.treeFor(target, own);
    if (tree === undefined) continue;
    const { start, end } = spanAt(target);
    const found = tree.any({ start, end, after: latest?.position ?? after, before });
    if (found !== undefined && choice === "any") return found.value;
    if (found !== undefined) latest = tree.previous(found, before)?.value;
  }
  return latest;
}

/** Returns the earliest holder of a conflicting lock, if its position is below `before`. */
export function findEarliest<Holder extends Positioned>(
  { target, rule }: RangeLock<Holder>,
  before: number,
): Holder | undefined {
  const query = { ...spanAt(target), after: 0, before };
  let earliest: Holder | undefined;
  for (const index of rule.follows) {
    const tree = index.treeFor(target);
    for (let node = tree?.any(query); node !== undefined; node = tree?.any(query)) {
      earliest = node.value;
      query.before = node.position;
    }
  }
  return earliest;
}

/**
 * Adds the direct predecessors of `own` on one lock to `found`. It stops once `found` has more than `max` items.
 *
 * A call that has been sent takes effect only after its own predecessors. So on each key or range, it is enough to
 * collect the latest holder for each access. For example, the third of three writes to a key has only the second as its
 * predecessor. Additions have no order among themselves, so all of them are collected. Reads have none either, so a
 * read through the log takes the previous read of its key or range as a predecessor, which chains the reads.
 *
 * The search goes back only to that previous read, or to the latest write of exactly this key or range, because that
 * call already follows everything before it. Each call in a long chain therefore costs the same.
 */
export function collectPredecessors<Holder extends Positioned>(
  rules: Rules<Holder>,
  { target, rule }: RangeLock<Holder>,
  own: Holder,
  found: Set<Holder>,
  max: number,
): void {
  const span = spanAt(target);
  const isRead = rule === rules.readValues || rule === rules.readEntries;
  const write = rules.write.own.treeFor(target, own)?.previous(span, own.position);
  const read = isRead ? rule.own.treeFor(target, own)?.previous(span, own.position) : undefined;
  let oldest = (read?.position ?? 0) > (write?.position ?? 0) ? read : write;
  const query = { start: span.start, end: span.end, after: oldest?.position ?? 0, before: own.position };
  for (const index of rule.follows) {
    const tree = index.treeFor(target, own);
    for (let node = tree?.last(query); node !== undefined && found.size <= max;) {
      found.add(node.value);
      oldest = undefined;
      node = tree?.last(query, index === rules.add.own ? node : { start: node.start, end: node.end, position: 0 });
    }
  }
  if (oldest !== undefined) found.add(oldest.value);
}
