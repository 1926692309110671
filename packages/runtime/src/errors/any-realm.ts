/**
 * What the packages use in place of `instanceof` with a built-in class. Jest runs a program in a separate realm (a `vm`
 * context), where the errors and promises that Node.js creates are not instances of the global classes. `Uint8Array`
 * needs no such check, because it is the same in both realms.
 */

/**
 * Whether the value is an `Error` or a `DOMException`, of any realm. It does not call `Error.isError`, because some
 * supported browsers lack that function.
 */
export function isError(value: unknown): value is Error {
  if (value instanceof Error) return true;
  const tag = Object.prototype.toString.call(value);
  return tag === "[object Error]" || tag === "[object DOMException]";
}

/**
 * Whether the value is an error of this class, or of the class with the same name in another realm. That covers
 * `SqliteError` too, whose addon keeps the class of the first test file that has loaded it.
 */
export function isErrorOf<Kind extends Error>(value: unknown, kind: new (...given: never[]) => Kind): value is Kind {
  return value instanceof kind || (isError(value) && value.name === kind.name);
}

/** Whether the value is a promise of any realm. Other objects with a method `then` are not. */
export function isPromise(value: unknown): value is Promise<unknown> {
  return typeof value === "object" && value !== null && Reflect.get(value, Symbol.toStringTag) === "Promise";
}
