import { runInNewContext, runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { isError, isErrorOf, isPromise } from "./any-realm.ts";

class SqliteError extends Error {}

const CHECKS = {
  Error: isError,
  TypeError: (value: unknown) => isErrorOf(value, TypeError),
  SqliteError: (value: unknown) => isErrorOf(value, SqliteError),
  Promise: isPromise,
};

test.each([
  ["new TypeError()", ["Error", "TypeError"]],
  ["new RangeError()", ["Error"]],
  ['Object.assign(new Error(), { name: "SqliteError" })', ["Error", "SqliteError"]],
  ["new (class { [Symbol.toStringTag] = 'DOMException' })()", ["Error"]],
  ["Promise.resolve()", ["Promise"]],
  ["({ then() {} })", []],
  ['({ name: "TypeError" })', []],
  ["null", []],
  ["undefined", []],
])("%s counts as %j, in this realm and in another", (code, expected) => {
  for (const value of [runInThisContext(code), runInNewContext(code)]) {
    expect(Object.entries(CHECKS).flatMap(([name, check]) => (check(value) ? [name] : []))).toEqual(expected);
  }
});
