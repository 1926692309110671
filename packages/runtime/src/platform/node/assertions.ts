/** The functions of `assertions/assertions.ts` on Node.js, Bun and Deno. */
import { AssertionError } from "node:assert";
import { inspect } from "node:util";

export { deepEqual, equal, notEqual, ok, rejects } from "node:assert/strict";
export { isDeepStrictEqual as isDeepEqual } from "node:util";

export function fail(message: string): never {
  throw new AssertionError({ message, operator: "fail", stackStartFn: fail });
}

export function show(value: unknown): string {
  return inspect(value, { maxArrayLength: 10, maxStringLength: 200 });
}
