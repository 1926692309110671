/**
 * Converts between entries with an `expiry` and the expiry index, in which 0.8.0 and earlier releases store the leases of
 * keys with a time to live. Their files have the index, and so must checksums and snapshots below write level 7.
 *
 * | key after U+0000                      | value                  |
 * | ------------------------------------- | ---------------------- |
 * | `ttl/b`, block                        | its records, by number |
 * | `ttl/d`, its earliest deadline, block | empty                  |
 *
 * A block has 32 neighbouring lease numbers. A record is a letter for its place in the block, the time to live and the
 * deadline. All numbers are decimal digits of a fixed width.
 */
import { compareKeys, type KeyExpiry, type KeyValueEntry, type LeaseId, type StoredLease } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { systemEntry } from "../keys/system-entry.ts";

const BLOCKS = `${SYSTEM_KEY_PREFIX}ttl/b`;
const DEADLINES = `${SYSTEM_KEY_PREFIX}ttl/d`;
const BLOCK_LEASES = 32;
const FIRST_LETTER = 0x41;
const RECORD = /([A-`])(\d{12})(\d{16})/g;

export const EXPIRY_INDEX: Readonly<Record<"lower" | "upper", string>> = {
  lower: BLOCKS,
  upper: `${SYSTEM_KEY_PREFIX}ttl/e`,
};

const digits = (number: number, width = 16): string => String(number).padStart(width, "0");

/** Returns the leases that an entry of the index holds. */
export function leasesIn({ key, value }: KeyValueEntry): StoredLease[] {
  const firstId = Number(key.slice(-16)) * BLOCK_LEASES - FIRST_LETTER;
  return Array.from(new TextDecoder().decode(value).matchAll(RECORD), ([, letter = "", ttlMs, deadlineMs]) => ({
    leaseId: firstId + letter.charCodeAt(0),
    ttlMs: Number(ttlMs),
    deadlineMs: Number(deadlineMs),
  }));
}

/** Returns the entries of the index for these leases, in key order. */
export function expiryIndexOf(leases: readonly StoredLease[]): KeyValueEntry[] {
  const sorted = leases.toSorted((left, right) => left.leaseId - right.leaseId);
  const blocks = Map.groupBy(sorted, ({ leaseId }) => digits(Math.floor(leaseId / BLOCK_LEASES)));
  const recordOf = ({ leaseId, ttlMs, deadlineMs }: StoredLease): string =>
    String.fromCharCode(FIRST_LETTER + (leaseId % BLOCK_LEASES)) + digits(ttlMs, 12) + digits(deadlineMs);
  return [...blocks]
    .flatMap(([block, held]) => [
      systemEntry(BLOCKS + block, new TextEncoder().encode(held.map(recordOf).join(""))),
      systemEntry(DEADLINES + digits(Math.min(...held.map(({ deadlineMs }) => deadlineMs))) + block, new Uint8Array()),
    ])
    .sort((left, right) => compareKeys(left.key, right.key));
}

/** Yields entries in key order, with the index for these leases in its place among them. */
export function* withExpiryIndex(
  entries: Iterable<KeyValueEntry>,
  leases: readonly StoredLease[],
): Generator<KeyValueEntry> {
  const index = expiryIndexOf(leases);
  for (const entry of entries) {
    if (index.length > 0 && compareKeys(entry.key, BLOCKS) > 0) yield* index.splice(0);
    yield entry;
  }
}

/** Gives each key the deadline that the expiry index has for it. Pass it all entries in key order: the index comes first. */
export class IndexReader {
  readonly #expiries = new Map<LeaseId, KeyExpiry>();

  /** Adds the `expiry` that the index has for this key. Returns `undefined` for the system entries that store the index. */
  resolve(entry: KeyValueEntry): KeyValueEntry | undefined {
    const { key, leaseId = 0 } = entry;
    if (key >= EXPIRY_INDEX.lower && key < EXPIRY_INDEX.upper) {
      for (const { leaseId: id, ...expiry } of leasesIn(entry)) this.#expiries.set(id, expiry);
      return undefined;
    }
    const expiry = this.#expiries.get(leaseId);
    this.#expiries.delete(leaseId);
    return expiry === undefined ? entry : { ...entry, expiry };
  }
}
