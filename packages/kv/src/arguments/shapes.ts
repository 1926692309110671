/**
 * The shared argument checks, as the methods of a store use them: without a name, so that a check allocates nothing
 * unless it fails. They check only that an argument has the type that its declaration names. Ranges and limits are
 * checked later, by the code that knows them.
 */
import {
  anArray,
  anExactObject,
  anInteger,
  anObject,
  describeType,
  matching,
  mismatch,
  oneOf as oneOfChoices,
  optional as optionalCheck,
  tagged as taggedCheck,
  type ExtraField,
} from "@aspenjs/runtime/internal";

export { isFields, mismatch, onlyFields, type Fields } from "@aspenjs/runtime/internal";

/** Returns `undefined` for a valid value, and otherwise the problem, as the end of a sentence that starts with its name. */
export type Shape = (value: unknown) => string | undefined;
type Shapes = Readonly<Record<string, Shape>>;

/** Accepts the values that pass `test`. Its message names the `wanted` type and the actual one, but never the value. */
export const where = (wanted: string, test: (value: unknown) => boolean): Shape => matching(wanted, test, describeType);

/** Like `where`, but the message does not name the actual type, because a value of the right type can fail this test. */
export function satisfying(wanted: string, test: (value: unknown) => boolean): Shape {
  return (value) => (test(value) ? undefined : ` must be ${wanted}`);
}

export const anything: Shape = () => undefined;
export const string: Shape = (value) =>
  typeof value === "string" ? undefined : mismatch("a string", value, describeType);
export const bytes: Shape = (value) =>
  value instanceof Uint8Array ? undefined : mismatch("a Uint8Array", value, describeType);
export const number = where("a number", (value) => typeof value === "number");
export const count: Shape = anInteger();
export const boolean = where("true or false", (value) => typeof value === "boolean");
export const callback = where("a function", (value) => typeof value === "function");
export const present = where("a value", (value) => value !== undefined);

export const optional: (shape: Shape) => Shape = optionalCheck;
export const listOf: (shape: Shape) => Shape = anArray;
export const object: (fields: Shapes, extra?: ExtraField) => Shape = anObject;
export const exactObject: (fields: Shapes) => Shape = anExactObject;
export const tagged: (tag: string, shapes: Shapes) => Shape = taggedCheck;
export const oneOf = (names: readonly string[]): Shape => oneOfChoices(...names);

/** Also accepts `undefined` and `null`. Use it where `null` means that the value is omitted. */
export function nullable(shape: Shape): Shape {
  return (value) => (value === undefined || value === null ? undefined : shape(value));
}

/** Combines two checks, and returns the first problem that they find. */
export function allOf(first: Shape, second: Shape): Shape {
  return (value) => first(value) ?? second(value);
}
