/**
 * Recovers from a clock that was ahead. Peers hold back entries that are dated far in the future, so their author signs
 * them again with a corrected time (DE7 of SPEC.md).
 */
import { US_PER_MS } from "../entries/entry-check.ts";
import { compareAge, type EntryHead } from "../entries/entry-head.ts";
import { prefixRange } from "../entries/entry-id.ts";
import { signEntry, type Entry } from "../entries/entry.ts";
import { limits } from "../limits.ts";
import type { Replica } from "./replica.ts";

/**
 * Signs entries of this replica's author again with a corrected time, if they are far ahead of its clock.
 * @param refused entries that a peer holds back. Only these are corrected, because a replica alone cannot tell whether
 * its clock was ahead then or is behind now
 * @param replacedUs the time of the newest entry of this author that the peer has and that this replica has replaced
 * @returns how many entries have a new time. They are durable after `flush`
 */
export function redateEntries(replica: Replica, refused: readonly EntryHead[], replacedUs: number): number {
  const { set, clock, membership } = replica;
  const { author, document } = membership;
  const farUs = clock.acceptedUntilUs + (limits.redatedAheadMsMin - limits.aheadMsMax) * US_PER_MS;
  const own = refused
    .filter(({ timeUs }) => timeUs > farUs)
    .toSorted(compareAge)
    .map((head) => ({ head, signed: set.read(head), hasContent: !set.blobs.isMissing(head.position) }))
    .filter(({ signed }) => signed.entry.author === author.id);
  if (own.length === 0) return 0;
  return replica.change(() => {
    for (const { signed, head } of own) set.withdraw(signed.entry, head);
    let count = 0;
    for (const { signed, head, hasContent } of own) {
      const { entry } = signed;
      const timeUs = correctedTimeUs(replica, entry, head, replacedUs);
      // The entry keeps its old time if it must stay newer than an entry of another author that is far ahead too.
      const isBound = timeUs > farUs;
      set.add(isBound ? signed : signEntry(author, document, { ...entry, timeUs }), hasContent);
      if (!isBound) count += 1;
    }
    return count;
  });
}

/**
 * Chooses the new time for an entry whose true time is unknown. A write to one key gets the current time, so that the
 * key keeps the value that this replica shows. A prefix deletion gets the earliest time that covers what it has
 * deleted, so that it spares what others wrote since.
 */
function correctedTimeUs(
  { set, clock, own }: Replica,
  entry: Entry,
  { position }: EntryHead,
  replacedUs: number,
): number {
  const { key, content } = entry;
  if (content.kind !== "deletePrefix") return clock.next(set.newestTimeOf(key));
  let newestUs = Math.max(replacedUs, set.deletionTimeUs(key), own.erasedUsBelow(key));
  for (const { head } of set.headsIn(prefixRange(key))) {
    if (head.position < position) newestUs = Math.max(newestUs, head.timeUs);
  }
  return newestUs + 1;
}
