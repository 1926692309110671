import { limits, type LeaseId } from "@aspenjs/kv";
import { parseDuration, UsageError } from "@aspenjs/operator/internal";

const TTL_DAYS_MAX = Math.floor(limits.leaseTtlMsMax / 86_400_000);

/**
 * Parses the decimal ID of a lease.
 * @throws UsageError if the text is not a valid ID
 */
export function parseLeaseId(text: string): LeaseId {
  const leaseId = Number(text);
  if (/^\d+$/.test(text) && leaseId >= 1 && leaseId <= limits.leaseIdMax) return leaseId;
  throw new UsageError(`"${text}" is not a lease ID; use an integer from 1 to 2^53 - 1`);
}

/**
 * Parses a time to live into milliseconds. A number without a unit is in seconds, as in etcd, Consul and Redis.
 * @throws UsageError if it is invalid or out of range
 */
export function parseTimeToLive(text: string): number {
  const ttlMs = parseDuration(/^\d+$/.test(text) ? `${text}s` : text);
  if (ttlMs >= limits.leaseTtlMsMin && ttlMs <= limits.leaseTtlMsMax) return ttlMs;
  throw new UsageError(`a time to live must be from ${limits.leaseTtlMsMin}ms to ${TTL_DAYS_MAX}d`);
}
