import { limits } from "@aspenjs/kv";
import { assertKnownOptions } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { A_FUNCTION, mismatch, oneOf } from "@aspenjs/runtime/internal";

export { refusalOfOptions } from "@aspenjs/kv/internal";

/** @throws AspenError `invalid_request` */
export function assertInteger(what: string, value: unknown, min: number, max: number): asserts value is number {
  if (typeof value === "number" && Number.isInteger(value) && value >= min && value <= max) return;
  throw new AspenError("invalid_request", what + mismatch(`a whole number from ${min} to ${max}`, value), {
    details: { min, max },
  });
}

/** @throws AspenError `invalid_request` */
export function assertFunction(what: string, value: unknown): void {
  A_FUNCTION(value, what);
}

/**
 * Rejects options with unknown names. A misspelled option, such as `deadlineMS`, would otherwise be ignored.
 * @throws AspenError `invalid_request`
 */
export function assertOptions(options: unknown, names: readonly string[]): void {
  if (options !== undefined) assertKnownOptions(options, names, `(…, { ${names.join(", ")} })`);
}

/** As `assertOptions`, for a call that takes the `WaitOptions` besides these. */
export function assertWaitOptions(options: unknown, names: readonly string[] = []): void {
  if (options !== undefined) assertOptions(options, [...names, "deadlineMs", "signal"]);
}

/**
 * Rounds a duration up to whole milliseconds and checks its range. A computed duration may have a fraction, or be
 * negative because the moment has passed, which counts as 0.
 * @throws AspenError `invalid_request`
 */
export function wholeMs(what: string, value: unknown, min = 0, max: number = limits.leaseTtlMsMax): number {
  const ms = typeof value === "number" ? Math.max(0, Math.ceil(value)) : Number.NaN;
  if (ms >= min && ms <= max) return ms;
  throw new AspenError("invalid_request", what + mismatch(`a number of milliseconds from ${min} to ${max}`, value), {
    details: { min, max },
  });
}

/** @throws AspenError `invalid_request` */
export function assertOneOf(what: string, value: unknown, allowed: readonly unknown[]): void {
  if (!allowed.includes(value)) oneOf(...allowed)(value, what);
}
