/**
 * Finds the overdue keys among those that a call touches.
 *
 * A single key needs one lookup. For a range there are two ways: read the keys of the range and look up their deadlines,
 * or list all overdue leases and look up their keys. Either can take seconds. A count of a million live sessions needs
 * the second way, and a scan of ten keys beside a million expired ones needs the first. Nothing tells in advance which is
 * shorter, so the search takes steps on both in turn, and ends with the first that ends. It therefore costs at most a few
 * times as much as the shorter way.
 *
 * The state may change between two steps. That loses nothing, because the log time of a search is fixed, and a key that
 * was overdue at that time can only be deleted: each write first ends the overdue keys that it touches. But a
 * range with a limit reaches further once keys that the search has passed are deleted, so a scan checks its page again.
 */
import type { KeyValueStateMachine, LeaseId } from "@aspenjs/kv";
import { BEHIND_STAMPS, isKeyInRange, STAMP_LENGTH, stampOf } from "@aspenjs/kv/internal";
import { deadlinesOf, isKeyDue } from "./due-leases.ts";
import type { TouchedKeys, TouchedRange } from "./touched-keys.ts";

/** How many keys one slice of work looks at or deletes. Deleting them takes about 10 ms among a million keys. */
export const SLICE_KEYS = 128;
const FIRST_STEP_KEYS = 16;
/** Reading the next key of a range is about this many times as fast as finding the key of a lease. */
const KEYS_PER_LEASE = 4;

/** Takes a step whose work grows with `count`, adds the leases of overdue ones to `found`, and returns whether it has ended. */
type Walk = (count: number, found: Set<LeaseId>) => boolean;

/** Returns the leases of the overdue keys that a call names, directly or by their leases. */
export function namedOverdue(machine: KeyValueStateMachine, touched: TouchedKeys, logTimeMs: number): LeaseId[] {
  const found = (touched.leaseIds ?? []).filter((leaseId) => isKeyDue(machine, leaseId, logTimeMs));
  for (const key of touched.keys ?? []) {
    const leaseId = machine.get(key)?.leaseId;
    if (leaseId !== undefined && isKeyDue(machine, leaseId, logTimeMs)) found.push(leaseId);
  }
  return found;
}

/**
 * Yields the leases of the overdue keys in these ranges, one slice of work at a time. A slice may be empty. A search that
 * finds nothing within its first slice yields nothing.
 */
export function* overdueInRanges(
  machine: KeyValueStateMachine,
  ranges: readonly TouchedRange[],
  logTimeMs: number,
): Generator<readonly LeaseId[], void> {
  let found = new Set<LeaseId>();
  let stepKeys = 0;
  for (const touched of ranges) {
    const walks = [walkKeys(machine, touched, logTimeMs), walkDeadlines(machine, touched, logTimeMs)] as const;
    for (let step = 0, hasEnded = false; !hasEnded; step += 1) {
      if (stepKeys >= SLICE_KEYS || found.size >= SLICE_KEYS) {
        yield [...found];
        found = new Set();
        stepKeys = 0;
      }
      const count = Math.min(SLICE_KEYS, FIRST_STEP_KEYS * 2 ** Math.floor(step / 2));
      hasEnded = walks[step % 2 === 0 ? 0 : 1](count, found);
      stepKeys += count;
    }
  }
  if (found.size > 0) yield [...found];
}

/** Walks through the keys of the range, until it has passed as many live ones as the call can reach. */
function walkKeys(machine: KeyValueStateMachine, touched: TouchedRange, logTimeMs: number): Walk {
  const { range, reverse, isDueOnly, skipsLeased } = touched;
  let { after, limit: liveLeft } = touched;
  return (count, found) => {
    const limit = Math.min(KEYS_PER_LEASE * count, Math.max(liveLeft, FIRST_STEP_KEYS));
    const page = machine.scan({ range, limit, reverse: reverse === true, keysOnly: true, after });
    for (const { key, leaseId } of page.entries) {
      after = key;
      if (leaseId !== undefined && isKeyDue(machine, leaseId, logTimeMs)) found.add(leaseId);
      else if (isDueOnly === true && (stampOf(key)?.dueMs ?? 0) > logTimeMs) {
        // As a `move` does, skip the keys that differ from this one only in a later stamp.
        after = key.slice(0, -STAMP_LENGTH) + BEHIND_STAMPS;
        return false;
      } else if (leaseId === undefined || skipsLeased !== true) liveLeft -= 1;
      if (liveLeft <= 0) return true;
      if (found.size >= SLICE_KEYS) return false;
    }
    return !page.isTruncated;
  };
}

/** Walks through all overdue leases, and picks those whose keys are in the range. */
function walkDeadlines(machine: KeyValueStateMachine, { range }: TouchedRange, logTimeMs: number): Walk {
  let page: { readonly leaseIds: readonly LeaseId[]; readonly next: string | undefined } | undefined;
  let position = 0;
  return (count, found) => {
    for (let left = count; left > 0; left -= 1) {
      if (page === undefined || position === page.leaseIds.length) {
        if (page !== undefined && page.next === undefined) return true;
        page = deadlinesOf(machine).keysDueBy(logTimeMs, page?.next);
        position = 0;
        continue;
      }
      const leaseId = page.leaseIds[position++] as LeaseId;
      const [key] = machine.leaseKeys(leaseId, 1).keys;
      if (key !== undefined && isKeyInRange(key, range)) found.add(leaseId);
    }
    return false;
  };
}
