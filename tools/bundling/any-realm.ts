/**
 * What `instanceof` compares with in the library's chunks. Jest runs them in a realm of its own, where the errors, dates and
 * promises that Node.js makes are no instances of the global classes. `Uint8Array` is the same in both realms.
 */
const { types } = process.getBuiltinModule("node:util");

const kind = (isInstance: (value: unknown) => boolean): object => ({ [Symbol.hasInstance]: isInstance });
// oxlint-disable-next-line typescript/no-deprecated -- Node.js 22 lacks `Error.isError`.
const { isNativeError } = types;
const errorKind = (own: ErrorConstructor): object =>
  kind((value) => value instanceof own || (isNativeError(value) && value.name === own.name));

export const anyRealm = {
  Error: kind((value) => value instanceof Error || value instanceof DOMException || isNativeError(value)),
  RangeError: errorKind(RangeError),
  SyntaxError: errorKind(SyntaxError),
  TypeError: errorKind(TypeError),
  Date: kind((value) => value instanceof Date || types.isDate(value)),
  Promise: kind((value) => value instanceof Promise || types.isPromise(value)),
};
