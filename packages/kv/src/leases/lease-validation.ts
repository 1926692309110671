import { AspenError } from "@aspenjs/runtime";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import { limits } from "../limits.ts";
import { epochMsOf } from "../writes/dates.ts";
import type { LeaseBinding, LeaseId } from "./lease.ts";

/** @throws AspenError `invalid_request` */
export function assertLeaseId(leaseId: LeaseId): void {
  if (Number.isSafeInteger(leaseId) && leaseId >= 1) return;
  throw new AspenError("invalid_request", "a lease id is an integer from 1 to 2^53 - 1");
}

/** @throws AspenError `invalid_request` */
export function assertLeaseTtl(ttlMs: number): void {
  const { leaseTtlMsMin: min, leaseTtlMsMax: max } = limits;
  if (Number.isSafeInteger(ttlMs) && ttlMs >= min && ttlMs <= max) return;
  throw new AspenError("invalid_request", `a time to live is a whole number of milliseconds from ${min} to ${max}`, {
    details: { min, max },
  });
}

/**
 * Converts a time to live that an application has computed into the fields of a write. It is rounded up, and `Infinity`
 * means no expiry.
 * @throws AspenError `invalid_request`
 */
export function computedLifetime(given: number): Pick<LeaseBinding, "ttlMs" | "keepLifetime"> {
  if (given === Infinity) return { keepLifetime: false };
  if (typeof given === "number" && given > 0 && given <= limits.leaseTtlMsMax) {
    return { ttlMs: Math.max(limits.leaseTtlMsMin, Math.ceil(given)) };
  }
  throw new AspenError("invalid_request", "a time to live is more than 0 ms and at most ten years, or Infinity", {
    details: { min: limits.leaseTtlMsMin, max: limits.leaseTtlMsMax },
  });
}

/** @throws AspenError `invalid_request` */
export function assertLeaseBinding(binding: LeaseBinding & Pick<KeyValueEntry, "expiry">): void {
  const { leaseId, ttlMs, expiresAt, keepLifetime, expiry } = binding;
  if (expiry !== undefined && (leaseId ?? ttlMs ?? expiresAt ?? keepLifetime) === undefined) {
    const remedy = "add ttlMs, keepLifetime: true, or keepLifetime: false for a key that never expires";
    throw new AspenError("invalid_request", `the entry has a time to live, which this write would remove; ${remedy}`);
  }
  // An `expiresAt` of `null` counts as omitted.
  if (expiresAt !== undefined && expiresAt !== null) {
    epochMsOf("expiresAt", expiresAt);
    if (leaseId !== undefined || ttlMs !== undefined || keepLifetime === true) {
      throw new AspenError("invalid_request", "a key with expiresAt takes no other lifetime");
    }
  }
  if (keepLifetime !== undefined && typeof keepLifetime !== "boolean") {
    throw new AspenError("invalid_request", "keepLifetime is true or false");
  }
  if (keepLifetime === true && (leaseId !== undefined || ttlMs !== undefined)) {
    throw new AspenError("invalid_request", "a key either keeps its lifetime or gets a new one, not both");
  }
  if (leaseId !== undefined && ttlMs !== undefined) {
    throw new AspenError("invalid_request", "a key takes either a lease or a time to live of its own, not both");
  }
  if (leaseId !== undefined) assertLeaseId(leaseId);
  if (ttlMs !== undefined) assertLeaseTtl(ttlMs);
}
