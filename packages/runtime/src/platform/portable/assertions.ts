/** The functions of `assertions/assertions.ts` in plain JavaScript, for values without cycles. */
import { isError } from "../../errors/any-realm.ts";
import { AssertionFailure } from "../../errors/assert.ts";
import { compareBytes } from "./bytes.ts";

const SHOWN_ITEMS_MAX = 10;
const SHOWN_CHARACTERS_MAX = 200;
const SHOWN_DEPTH_MAX = 4;

export function fail(message: string): never {
  throw new AssertionFailure(message);
}

export function ok(value: unknown, message?: string): asserts value {
  if (!value) fail(message ?? `expected a truthy value, got ${show(value)}`);
}

export function equal<Value>(actual: unknown, expected: Value, message?: string): asserts actual is Value {
  if (!Object.is(actual, expected)) failWithBoth(actual, expected, message);
}

export function notEqual(actual: unknown, expected: unknown, message?: string): void {
  if (Object.is(actual, expected)) fail(message ?? `expected another value than ${show(actual)}`);
}

export function deepEqual<Value>(actual: unknown, expected: Value, message?: string): asserts actual is Value {
  if (!isDeepEqual(actual, expected)) failWithBoth(actual, expected, message);
}

function failWithBoth(actual: unknown, expected: unknown, message: string | undefined): never {
  fail(`${message === undefined ? "" : `${message}: `}expected ${show(expected)}, got ${show(actual)}`);
}

export async function rejects(
  call: Promise<unknown>,
  isExpected: (error: unknown) => boolean,
  message = "expected an error",
): Promise<void> {
  try {
    await call;
  } catch (error) {
    return ok(isExpected(error), `${message}, got ${show(error)}`);
  }
  fail(`${message}, but the call succeeded`);
}

export function isDeepEqual(left: unknown, right: unknown): boolean {
  if (Object.is(left, right)) return true;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null) return false;
  if (Object.getPrototypeOf(left) !== Object.getPrototypeOf(right)) return false;
  if (ArrayBuffer.isView(left) && ArrayBuffer.isView(right)) return compareBytes(bytesOf(left), bytesOf(right)) === 0;
  return hasEqualProperties(left, right) && hasEqualContent(left, right);
}

function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

function hasEqualProperties(left: object, right: object): boolean {
  const isListed = (value: object, key: PropertyKey): boolean => Object.prototype.propertyIsEnumerable.call(value, key);
  const keysOf = (value: object): PropertyKey[] => Reflect.ownKeys(value).filter((key) => isListed(value, key));
  const keys = keysOf(left);
  if (keys.length !== keysOf(right).length) return false;
  return keys.every((key) => isListed(right, key) && isDeepEqual(Reflect.get(left, key), Reflect.get(right, key)));
}

/**
 * Compares the content that is not in enumerable properties, such as the items of a `Set`. It throws for an unknown
 * kind of object, so that a difference cannot go unnoticed.
 */
function hasEqualContent(left: object, right: object): boolean {
  if (Array.isArray(left) && Array.isArray(right)) return left.length === right.length;
  if (left instanceof Set && right instanceof Set) return hasEqualItems([...left], [...right]);
  if (left instanceof Map && right instanceof Map) return hasEqualItems([...left], [...right]);
  if (isError(left) && isError(right)) {
    return isDeepEqual([left.name, left.message, left.cause], [right.name, right.message, right.cause]);
  }
  const kind = Object.prototype.toString.call(left);
  return kind === "[object Object]" || fail(`cannot compare values of the kind ${kind}`);
}

/** Whether both lists have deeply equal items, in any order. It removes each match from `unmatched`. */
function hasEqualItems(left: readonly unknown[], unmatched: unknown[]): boolean {
  for (const item of left) {
    const index = unmatched.findIndex((other) => isDeepEqual(item, other));
    if (index === -1) return false;
    unmatched.splice(index, 1);
  }
  return unmatched.length === 0;
}

export function show(value: unknown, depth = 0): string {
  if (typeof value === "string") return JSON.stringify(value.slice(0, SHOWN_CHARACTERS_MAX));
  if (isError(value)) return `${value.name}: ${value.message}`;
  if (typeof value !== "object" || value === null) return String(value);
  if (depth === SHOWN_DEPTH_MAX) return "…";
  const isList = Symbol.iterator in value;
  const items: string[] = [];
  for (const item of isList ? (value as Iterable<unknown>) : Object.keys(value)) {
    if (items.length === SHOWN_ITEMS_MAX) {
      items.push("…");
      break;
    }
    items.push(
      isList ? show(item, depth + 1) : `${String(item)}: ${show(Reflect.get(value, String(item)), depth + 1)}`,
    );
  }
  return isList ? `[${items.join(", ")}]` : `{ ${items.join(", ")} }`;
}
