/**
 * The functions of `node:assert/strict` and `node:util` that the acceptance suites use. On Node.js these are the
 * originals; browsers get replacements.
 */
import * as platform from "#platform/assertions";

export const ok: (value: unknown, message?: string) => asserts value = platform.ok;
export const fail: (message: string) => never = platform.fail;
export const equal: <Value>(actual: unknown, expected: Value, message?: string) => asserts actual is Value =
  platform.equal;
export const notEqual: (actual: unknown, expected: unknown, message?: string) => void = platform.notEqual;
export const deepEqual: <Value>(actual: unknown, expected: Value, message?: string) => asserts actual is Value =
  platform.deepEqual;
export const rejects: (
  call: Promise<unknown>,
  isExpected: (error: unknown) => boolean,
  message?: string,
) => Promise<void> = platform.rejects;
export const isDeepEqual: (left: unknown, right: unknown) => boolean = platform.isDeepEqual;
/** A value as text for a message, which stays short when the value holds megabytes. */
export const show: (value: unknown) => string = platform.show;
