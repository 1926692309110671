import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { assertKeyRange, isKeyInRange } from "../entries/key-range.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import { assertUserKey } from "../entries/key.ts";
import { assertItemCount } from "../entries/value-validation.ts";
import type { LeaseId } from "../leases/lease.ts";
import { limits } from "../limits.ts";
import { decodeContinuation } from "./continuation.ts";
import { READ_CONSISTENCIES, READ_FALLBACKS, type ReadOptions, type ScanQuery, type ScanRequest } from "./read.ts";

/**
 * Checks a scan request and turns it into the query that a state machine answers.
 * @throws AspenError `invalid_request`
 */
export function scanQuery(request: ScanRequest): ScanQuery {
  assertReadOptions(request);
  assertKeyRange(request.range);
  const limit = request.limit ?? limits.scanLimitDefault;
  assertScanLimit(limit);
  const reverse = request.reverse ?? false;
  const after = continuationKey(request, reverse);
  return { range: request.range, limit, reverse, keysOnly: request.keysOnly ?? false, after };
}

/** @throws AspenError `invalid_request` */
export function assertReadOptions({ consistency, fallback }: ReadOptions): void {
  if (consistency !== undefined && !READ_CONSISTENCIES.includes(consistency)) {
    throw new AspenError("invalid_request", `a consistency is one of ${READ_CONSISTENCIES.join(", ")}`);
  }
  if (fallback !== undefined && !READ_FALLBACKS.includes(fallback)) {
    throw new AspenError("invalid_request", `a fallback is one of ${READ_FALLBACKS.join(", ")}`);
  }
}

/** @throws AspenError `invalid_request` */
export function assertScanLimit(limit: number): void {
  if (Number.isSafeInteger(limit) && limit >= 0 && limit <= limits.scanLimitMax) return;
  throw new AspenError("invalid_request", `a scan limit is an integer from 0 to ${limits.scanLimitMax}`, {
    details: { limit, max: limits.scanLimitMax },
  });
}

/** @throws AspenError `invalid_request`, `key_too_large`, `batch_too_large` */
export function assertReadKeys(keys: readonly string[]): void {
  if (keys.length === 0) throw new AspenError("invalid_request", "a read of several keys needs at least one key");
  assertItemCount(keys.length, limits.batchItemsMax);
  for (const key of keys) assertUserKey(key);
}

/** Checks that the entries fit into one answer. @throws AspenError `batch_too_large` */
export function assertReadEntries(entries: readonly (KeyValueEntry | undefined)[]): void {
  let size = 0;
  for (const entry of entries) if (entry !== undefined) size += utf8ByteLength(entry.key) + entry.value.byteLength;
  if (size <= limits.scanPageBytesMax) return;
  throw new AspenError("batch_too_large", `entries of ${size} bytes exceed ${limits.scanPageBytesMax}`, {
    details: { size, max: limits.scanPageBytesMax },
  });
}

/** Checks the lease id after which a page of leases starts. @throws AspenError `invalid_request` */
export function assertLeasePosition(after: LeaseId): void {
  if (Number.isSafeInteger(after) && after >= 0) return;
  throw new AspenError("invalid_request", "leases are listed after a lease id, or after 0 for all");
}

function continuationKey({ continuation, range }: ScanRequest, reverse: boolean): string | undefined {
  if (continuation === undefined) return undefined;
  const decoded = decodeContinuation(continuation);
  if (decoded.reverse === reverse && isKeyInRange(decoded.after, range)) return decoded.after;
  throw new AspenError("invalid_request", "the continuation belongs to another scan");
}
