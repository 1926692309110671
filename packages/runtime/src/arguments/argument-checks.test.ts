import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import {
  A_BOOLEAN,
  A_CLOCK,
  A_FUNCTION,
  A_LOGGER,
  A_RANDOM,
  A_SIGNAL,
  anArray,
  anExactObject,
  anInteger,
  anObject,
  aNumber,
  aText,
  oneOf,
  optional,
  someBytes,
} from "./argument-checks.ts";

test.each([
  [someBytes(), Buffer.from("a")],
  [someBytes({ byteLength: 2, bytesMax: 2 }), runInNewContext("new Uint8Array(2)")],
  [aText({ bytesMax: 4, nonEmpty: true }), "🌲"],
  [anInteger({ min: 1, max: 1 }), 1],
  [aNumber(), Infinity],
  [optional(A_BOOLEAN), undefined],
  [oneOf("a", "b"), "b"],
  [anArray(anInteger(), { itemsMax: 1 }), [0]],
  [anObject({ a: A_FUNCTION }), { a() {}, other: 1 }],
  [A_SIGNAL, new AbortController().signal],
])("accepts the value of row %#", (check, value) => {
  expect(() => check(value, "x")).not.toThrow();
});

test.each([
  [someBytes(), "secret", "x must be a Uint8Array, not a string"],
  [someBytes(), new Uint16Array(1), "x must be a Uint8Array, not an object of the type Uint16Array"],
  [someBytes({ byteLength: 32 }), new Uint8Array(3), "x must be a Uint8Array of 32 bytes, not 3 bytes"],
  [aText(), "\uD83C", "x must be a string without a lone surrogate, not a string"],
  [aText({ nonEmpty: true }), "", "x must be a string that is not empty, not an empty string"],
  [anInteger(), 0.5, "x must be an integer of at least 0, not 0.5"],
  [anInteger({ max: 3 }), 1n, "x must be an integer from 0 to 3, not a bigint"],
  [aNumber(), Number.NaN, "x must be a number of at least 0, not NaN"],
  [optional(A_BOOLEAN), null, "x must be true or false, not null"],
  [oneOf("a", "b"), ["a"], 'x must be one of "a", "b"'],
  [anArray(A_FUNCTION), Object.assign([], { length: 1 }), "x[0] is missing: it must be a function"],
  [anObject({ clock: A_CLOCK }), { clock: {} }, "x.clock must be a Clock, with a method nowMs, not an object"],
  [A_RANDOM, () => 0, "x must be a Random, not a function"],
  [A_LOGGER, Promise.resolve(), 'x must be a Logger, with a method log, not a promise (is an "await" missing?)'],
])("names the argument, the expectation and the value in row %#", (check, value, message) => {
  expect(() => check(value, "x")).toThrow(expect.objectContaining({ code: "invalid_request", message }));
});

test.each([
  [someBytes({ bytesMax: 2 }), new Uint8Array(3), "value_too_large"],
  [aText({ bytesMax: 2, code: "key_too_large" }), "€", "key_too_large"],
  [anArray(anInteger(), { itemsMax: 2 }), [1, 2, 3], "batch_too_large"],
])("reports the size and the limit in row %#", (check, value, code) => {
  const details = { size: 3, max: 2, outcome: "not_applied" };
  expect(() => check(value, "x")).toThrow(expect.objectContaining({ code, details }));
});

test("without a name, a check returns the problem with its path, and does not throw", () => {
  const check = anExactObject({ items: anArray(optional(anInteger())) });
  expect(check({ items: [1, undefined] })).toBeUndefined();
  expect(check({ items: [1, -1] })).toBe(".items[1] must be an integer of at least 0, not -1");
  expect(check({ item: [] })).toBe(".item is not supported here: the fields are items");
});
