/**
 * What the library's chunks use in place of some globals. Jest runs them in a realm of its own, where the errors, dates and
 * promises that Node.js makes are no instances of the global classes. `Uint8Array` is the same in both realms.
 */
const { types } = process.getBuiltinModule("node:util");

const kind = (isInstance: (value: unknown) => boolean): object => ({ [Symbol.hasInstance]: isInstance });
/** Node.js 22 lacks `Error.isError`. */
const isNativeError = (value: unknown): value is Error => Object.prototype.toString.call(value) === "[object Error]";
const errorKind = (own: ErrorConstructor): object =>
  kind((value) => value instanceof own || (isNativeError(value) && value.name === own.name));

/** For the right side of `instanceof`. */
export const anyRealm = {
  Error: kind((value) => value instanceof Error || value instanceof DOMException || isNativeError(value)),
  RangeError: errorKind(RangeError),
  SyntaxError: errorKind(SyntaxError),
  TypeError: errorKind(TypeError),
  // The addon keeps the class of the first test file that has loaded it.
  SqliteError: kind((value) => isNativeError(value) && value.name === "SqliteError"),
  Date: kind((value) => value instanceof Date || types.isDate(value)),
  Promise: kind((value) => value instanceof Promise || types.isPromise(value)),
};

// Fake timers hold these back too, although they take no time. No call would ever be sent.
const mainRealm = process.getBuiltinModule("node:vm").runInThisContext("globalThis") as typeof globalThis;
export const queueMicrotask = mainRealm.queueMicrotask.bind(mainRealm);
export const { setImmediate, clearImmediate } = process.getBuiltinModule("node:timers");
const nextTick = mainRealm.process.nextTick.bind(mainRealm.process);
export { nextTick as "process.nextTick" };
