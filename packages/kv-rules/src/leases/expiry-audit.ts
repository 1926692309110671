import { limits, type KeyValueEntry, type LeaseId } from "@aspenjs/kv";
import {
  blockIn,
  blockKey,
  blockOf,
  deadlineIn,
  deadlineKey,
  earliestIn,
  EXPIRY_LAYOUT,
  leasesIn,
  NEXT_NUMBER_KEY,
  nextNumberIn,
} from "./expiry-block.ts";

/**
 * Checks that each lease of the expiry index has exactly one key, and that each block of the index is listed under its
 * earliest deadline (AX1). It takes all entries of a state once, in key order. To need no list of the leases, it adds a
 * hash for each lease or block and subtracts one for its counterpart: the sums must end at 0.
 */
export class ExpiryAudit {
  leaseCount = 0;
  readonly #isInLeaseTable: (leaseId: LeaseId) => boolean;
  #numberSum = 0;
  #deadlineSum = 0;
  #highestNumber = 0;
  #nextNumber = 1;
  #isWellFormed = true;

  constructor(isInLeaseTable: (leaseId: LeaseId) => boolean) {
    this.#isInLeaseTable = isInLeaseTable;
  }

  note({ key, value, leaseId }: KeyValueEntry): void {
    if (leaseId !== undefined && !this.#isInLeaseTable(leaseId)) {
      this.#numberSum = (this.#numberSum - mix(leaseId, 0)) | 0;
    }
    if (!key.startsWith(EXPIRY_LAYOUT.all.lower)) return;
    if (key === NEXT_NUMBER_KEY) this.#nextNumber = nextNumberIn(value);
    else if (key === blockKey(blockIn(key))) this.#noteBlock(blockIn(key), value);
    else {
      this.#deadlineSum = (this.#deadlineSum - mix(blockIn(key), deadlineIn(key))) | 0;
      this.#isWellFormed &&= key === deadlineKey(blockIn(key), deadlineIn(key));
    }
  }

  /** Describes what is wrong, or is `undefined` if the expiry index and the keys agree. */
  get problem(): string | undefined {
    if (this.#numberSum !== 0) return "a key is bound to a lease that does not exist, or a time to live has no key";
    const hasNext = Number.isSafeInteger(this.#nextNumber) && this.#highestNumber < this.#nextNumber;
    return this.#isWellFormed && this.#deadlineSum === 0 && hasNext ? undefined : "the expiry index contradicts itself";
  }

  #noteBlock(block: number, records: Uint8Array): void {
    this.#deadlineSum = (this.#deadlineSum + mix(block, earliestIn(records))) | 0;
    this.#isWellFormed &&= records.length > 0;
    for (const { leaseId, ttlMs, deadlineMs } of leasesIn(block, records)) {
      const hasTimes =
        ttlMs >= limits.leaseTtlMsMin && ttlMs <= limits.leaseTtlMsMax && Number.isSafeInteger(deadlineMs);
      const isInPlace = leaseId > this.#highestNumber && blockOf(leaseId) === block && !this.#isInLeaseTable(leaseId);
      this.#isWellFormed &&= hasTimes && isInPlace;
      this.#numberSum = (this.#numberSum + mix(leaseId, 0)) | 0;
      this.#highestNumber = leaseId;
      this.leaseCount += 1;
    }
  }
}

function mix(number: number, deadlineMs: number): number {
  let hash = 0x811c9dc5;
  for (const word of [number, number / 2 ** 32, deadlineMs, deadlineMs / 2 ** 32]) {
    hash = Math.imul(hash ^ word, 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  return hash;
}
