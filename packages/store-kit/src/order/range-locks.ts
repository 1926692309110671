/** Says which calls must follow which, and finds them. A claim is one key or range of a call, with the access to it. */
import { spanOf, type KeySet } from "./key-set.ts";
import { spanAt, LockIndex, type LockTarget } from "./lock-index.ts";

/**
 * What a call does with its keys.
 * - `write` changes them, and `upload` is a write whose value comes from a stream.
 * - `touch` changes only their lifetimes.
 * - `add` makes a change whose order among other such changes does not matter, such as binding a key to a lease.
 * - `readEntries` reads all about them, and `readValues` ignores revisions and lifetimes.
 * - `wait` waits for a state, however long that takes, so no call follows it.
 */
export type Access = "write" | "upload" | "touch" | "add" | "readEntries" | "readValues" | "wait";

interface Positioned {
  readonly position: number;
}

export interface Rule<Holder extends Positioned> {
  /** The unfinished calls with this access. */
  readonly own: LockIndex<Holder>;
  /** The calls that one with this access follows. */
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
 * Returns a turn between the two positions that the claim conflicts with, at a pseudo-random place.
 * @param choice which turn of that place. The latest usually ends last. With `any`, a call that waits for one after the
 * other of n turns wakes about log n times, in whichever order they end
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

/** Returns the earliest turn that the claim conflicts with, if it lies before the position. */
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
 * Adds earlier turns to `found` that stand for all that the claim must follow, and stops once it has more than `max`.
 *
 * A turn that has been sent takes effect only after those that this function found for it. So the latest turn at a place
 * stands for the earlier ones of the same access, except among additions. To make that true for reads, a read that is sent
 * in this way follows the previous read of its place. The search also ends at that read, or at the latest write of the
 * claim's own place, because either has followed all that came before. A chain of calls thus costs the same for each.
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
