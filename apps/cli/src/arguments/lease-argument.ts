import { limits, type LeaseId } from "@aspenjs/api";
import { parseDuration, UsageError } from "@aspenjs/operator/internal";

const TTL_DAYS_MAX = Math.floor(limits.leaseTtlMsMax / 86_400_000);

/** @throws UsageError */
export function parseLeaseId(text: string): LeaseId {
  const leaseId = Number(text);
  if (/^\d+$/.test(text) && leaseId >= 1 && leaseId <= limits.leaseIdMax) return leaseId;
  throw new UsageError(`"${text}" is not a lease ID; use an integer from 1 to 2^53 - 1`);
}

/** Whole milliseconds. A bare number is in seconds, as in etcd, Consul and Redis. @throws UsageError */
export function parseTimeToLive(text: string): number {
  const ttlMs = parseDuration(/^\d+$/.test(text) ? `${text}s` : text);
  if (ttlMs >= limits.leaseTtlMsMin && ttlMs <= limits.leaseTtlMsMax) return ttlMs;
  throw new UsageError(`a time to live must be from ${limits.leaseTtlMsMin}ms to ${TTL_DAYS_MAX}d`);
}

/** Needs a time zone, so that a script means the same on every machine. @returns milliseconds since 1970 */
export function parseDate(text: string): number {
  const day = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d)$/.exec(text)?.[1];
  const epochMs = Date.parse(text);
  // `Date` would take February 30 for a day in March.
  if (day !== undefined && !Number.isNaN(epochMs) && new Date(day).toISOString().startsWith(day)) return epochMs;
  throw new UsageError(`"${text}" is not a date with a time zone, such as 2030-01-31T09:00Z or 2030-01-31T10:00+01:00`);
}
