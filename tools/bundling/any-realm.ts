/**
 * Replacements for some globals, which the build injects into the library's chunks. Jest runs the chunks in a separate
 * realm (a `vm` context), where the errors, dates and promises that Node.js creates are not instances of the global
 * classes. `Uint8Array` needs no replacement, because it is the same in both realms.
 */
const { types } = process.getBuiltinModule("node:util");

const kind = (isInstance: (value: unknown) => boolean): object => ({ [Symbol.hasInstance]: isInstance });
/** Node.js 22 lacks `Error.isError`. */
const isNativeError = (value: unknown): value is Error => Object.prototype.toString.call(value) === "[object Error]";
const errorKind = (own: ErrorConstructor): object =>
  kind((value) => value instanceof own || (isNativeError(value) && value.name === own.name));

/** The build rewrites `instanceof Error` to `instanceof anyRealm.Error`, which accepts objects of every realm. */
export const anyRealm = {
  Error: kind((value) => value instanceof Error || value instanceof DOMException || isNativeError(value)),
  RangeError: errorKind(RangeError),
  SyntaxError: errorKind(SyntaxError),
  TypeError: errorKind(TypeError),
  // The SQLite addon keeps the error class of the first test file that loaded it, so only the name is compared.
  SqliteError: kind((value) => isNativeError(value) && value.name === "SqliteError"),
  Date: kind((value) => value instanceof Date || types.isDate(value)),
  Promise: kind((value) => value instanceof Promise || types.isPromise(value)),
};

// Jest's fake timers also hold back microtasks, `setImmediate` and `nextTick`, so a client would never send a call. The
// chunks therefore use the real functions.
const mainRealm = process.getBuiltinModule("node:vm").runInThisContext("globalThis") as typeof globalThis;
export const queueMicrotask = mainRealm.queueMicrotask.bind(mainRealm);
// Turbopack would take these exports for `undefined` if a destructuring assignment set them.
const timers = process.getBuiltinModule("node:timers");
export const setImmediate = timers.setImmediate;
export const clearImmediate = timers.clearImmediate;
const nextTick = mainRealm.process.nextTick.bind(mainRealm.process);
export { nextTick as "process.nextTick" };
