/** Says which calls must follow which, and finds them. A claim is one key or range of a call, with the access to it. */
import { spanOf, type Reach } from "./reach.ts";
import { spanAt, TurnIndex, type Place } from "./turn-index.ts";

/**
 * What a call does with its keys.
 * - `write` changes them, and `upload` is a write whose value comes from a stream.
 * - `touch` changes only their lifetimes.
 * - `add` makes a change whose order among other such changes does not matter, such as binding a key to a lease.
 * - `readEntries` reads all about them, and `readValues` ignores revisions and lifetimes.
 * - `wait` waits for a state, however long that takes, so no call follows it.
 */
export type Access = "write" | "upload" | "touch" | "add" | "readEntries" | "readValues" | "wait";

interface Placed {
  readonly position: number;
}

export interface Rule<Turn extends Placed> {
  /** The unfinished calls with this access. */
  readonly own: TurnIndex<Turn>;
  /** The calls that one with this access follows. */
  readonly follows: readonly TurnIndex<Turn>[];
}

export type Rules<Turn extends Placed> = Readonly<Record<Access, Rule<Turn>>>;

export interface Claim<Turn extends Placed> {
  readonly place: Place;
  readonly rule: Rule<Turn>;
}

export function createRules<Turn extends Placed>(): Rules<Turn> {
  const index = (): TurnIndex<Turn> => new TurnIndex();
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

export function claimsOf<Turn extends Placed>(rules: Rules<Turn>, reach: Reach, access: Access): Claim<Turn>[] {
  const rule = rules[access];
  const claims = reach.keys.map((place): Claim<Turn> => ({ place, rule }));
  if (reach.addedTo !== undefined) for (const place of reach.addedTo) claims.push({ place, rule: rules.add });
  if (reach.ranges === undefined) return claims;
  for (const place of reach.ranges.map(spanOf)) if (place.start < place.end) claims.push({ place, rule });
  return claims;
}

/**
 * Returns a turn between the two positions that the claim conflicts with, at a pseudo-random place.
 * @param choice which turn of that place. The latest usually ends last. With `any`, a call that waits for one after the
 * other of n turns wakes about log n times, in whichever order they end
 */
export function findConflict<Turn extends Placed>(
  { place, rule }: Claim<Turn>,
  after: number,
  before: number,
  own?: Turn,
  choice: "latest" | "any" = "any",
): Turn | undefined {
  let latest: Turn | undefined;
  for (const index of rule.follows) {
    const tree = index.treeFor(place, own);
    if (tree === undefined) continue;
    const { start, end } = spanAt(place);
    const found = tree.any({ start, end, after: latest?.position ?? after, before });
    if (found !== undefined && choice === "any") return found.value;
    if (found !== undefined) latest = tree.previous(found, before)?.value;
  }
  return latest;
}

/** Returns the earliest turn that the claim conflicts with, if it lies before the position. */
export function findEarliest<Turn extends Placed>({ place, rule }: Claim<Turn>, before: number): Turn | undefined {
  const query = { ...spanAt(place), after: 0, before };
  let earliest: Turn | undefined;
  for (const index of rule.follows) {
    const tree = index.treeFor(place);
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
export function collectPredecessors<Turn extends Placed>(
  rules: Rules<Turn>,
  { place, rule }: Claim<Turn>,
  own: Turn,
  found: Set<Turn>,
  max: number,
): void {
  const span = spanAt(place);
  const isRead = rule === rules.readValues || rule === rules.readEntries;
  const write = rules.write.own.treeFor(place, own)?.previous(span, own.position);
  const read = isRead ? rule.own.treeFor(place, own)?.previous(span, own.position) : undefined;
  let oldest = (read?.position ?? 0) > (write?.position ?? 0) ? read : write;
  const query = { start: span.start, end: span.end, after: oldest?.position ?? 0, before: own.position };
  for (const index of rule.follows) {
    const tree = index.treeFor(place, own);
    for (let node = tree?.last(query); node !== undefined && found.size <= max;) {
      found.add(node.value);
      oldest = undefined;
      node = tree?.last(query, index === rules.add.own ? node : { start: node.start, end: node.end, position: 0 });
    }
  }
  if (oldest !== undefined) found.add(oldest.value);
}
