/** The log knows only durations, so a store turns the dates of a command into durations just before it writes. */
import { AspenError } from "@aspenjs/runtime";
import type { LeaseBinding } from "../leases/lease.ts";
import { limits } from "../limits.ts";
import type { AppendStep } from "./coordination-steps.ts";
import type { TransactionOperation } from "./transaction.ts";
import type { WriteCommand } from "./write-command.ts";

type Item = WriteCommand | TransactionOperation;

/**
 * Smaller dates are probably seconds given by mistake: this number is in 1973 as milliseconds, and after the year 5000
 * as seconds.
 */
const SECONDS_MAX = 1e11;

/** Whether the value is a number or a `Date`, including a `Date` of another realm, as under Jest. */
export function isDate(value: unknown): boolean {
  return typeof value === "number" || Object.prototype.toString.call(value) === "[object Date]";
}

/** @returns whole milliseconds since 1970 @throws AspenError `invalid_request` */
export function epochMsOf(name: string, date: Date | number): number {
  const epochMs = Math.ceil(isDate(date) ? Number(date) : Number.NaN);
  if (!Number.isSafeInteger(epochMs)) {
    throw new AspenError("invalid_request", `${name} must be a valid Date, or milliseconds since 1970`);
  }
  return epochMs;
}

/**
 * @returns the milliseconds from `nowMs` to the date, which are negative for the past
 * @throws AspenError `invalid_request`
 */
export function durationUntil(name: string, date: Date | number, nowMs: number): number {
  const epochMs = epochMsOf(name, date);
  const durationMs = Math.ceil(epochMs - nowMs);
  if (epochMs > 0 && epochMs < SECONDS_MAX && nowMs > SECONDS_MAX) {
    throw new AspenError(
      "invalid_request",
      `${name} is ${epochMs}. Give milliseconds since 1970, not seconds or a duration`,
    );
  }
  if (durationMs > limits.leaseTtlMsMax) throw new AspenError("invalid_request", `${name} is more than ten years away`);
  return durationMs;
}

export function hasDates(item: Item): boolean {
  if (item.kind === "transaction") return item.success.some(hasDates) || item.failure.some(hasDates);
  if (item.kind === "append") return item.dueAt !== undefined;
  return (item.kind === "set" || item.kind === "compareAndSwap") && (item.expiresAt ?? undefined) !== undefined;
}

/** @throws AspenError `invalid_request` */
export function withDurations<Given extends Item>(given: Given, nowMs: number): Given {
  const item: Item = given;
  if (!hasDates(item)) return given;
  if (item.kind === "transaction") {
    const convert = (step: TransactionOperation) => withDurations(step, nowMs);
    return { ...given, success: item.success.map(convert), failure: item.failure.map(convert) };
  }
  const { dueAt, expiresAt = 0, ...rest } = given as Given & Pick<AppendStep, "dueAt"> & LeaseBinding;
  const duration =
    item.kind === "append"
      ? { delayMs: Math.max(0, durationUntil("dueAt", dueAt ?? 0, nowMs)) }
      : { ttlMs: ttlUntil(expiresAt, nowMs) };
  return { ...(rest as Given), ...duration };
}

/** @throws AspenError `invalid_request` */
export function ttlUntil(expiresAt: Date | number, nowMs: number): number {
  const ttlMs = durationUntil("expiresAt", expiresAt, nowMs);
  if (ttlMs > 0) return Math.max(ttlMs, limits.leaseTtlMsMin);
  throw new AspenError("invalid_request", `expiresAt passed ${-ttlMs} ms ago, so nothing was written`, {
    details: { outcome: "not_applied", reason: "expiresAtPassed" },
  });
}
