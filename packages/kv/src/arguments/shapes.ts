/**
 * Checks that an argument has the type that its declaration names, for callers without a compiler. Ranges and limits
 * are checked later, by the code that knows them. A check allocates nothing unless it fails, and a problem never holds
 * a value, which may be a secret.
 */
import { isPromise, withoutOwnSecrets } from "@aspenjs/runtime/internal";

/**
 * A run-time type check. It returns `undefined` for a valid value, and otherwise the problem, as the end of a sentence
 * that starts with the value's name.
 */
export type Shape = (value: unknown) => string | undefined;

export type Fields = Readonly<Record<string, unknown>>;

/**
 * Decides about an undeclared field of an object. It returns the reason to refuse the field, or `undefined` to allow
 * it.
 */
export type ExtraField = (name: string, holder: Fields) => string | undefined;

const NAME_LENGTH_MAX = 40;

export function mismatch(wanted: string, value: unknown): string {
  return value === undefined ? ` is missing: it must be ${wanted}` : ` must be ${wanted}, not ${typeText(value)}`;
}

export function unsupported(holder: string, name: string, reason: string): string {
  return `${holder}.${withoutOwnSecrets(name).slice(0, NAME_LENGTH_MAX)} is not supported here: ${reason}`;
}

export function onlyFields(names: readonly string[]): string {
  return `the fields are ${names.join(", ") || "none"}`;
}

function typeText(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "an array";
  if (value instanceof Uint8Array) return "bytes";
  if (isPromise(value)) return 'a promise (is an "await" missing?)';
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}

/** Returns a check that accepts the values that pass `test`. Its message names the `wanted` type and the actual one. */
export function where(wanted: string, test: (value: unknown) => boolean): Shape {
  return (value) => (test(value) ? undefined : mismatch(wanted, value));
}

/**
 * Like `where`, but the message does not name the actual type, because a value of the right type can fail this test.
 */
export function satisfying(wanted: string, test: (value: unknown) => boolean): Shape {
  return (value) => (test(value) ? undefined : ` must be ${wanted}`);
}

export const anything: Shape = () => undefined;
export const string: Shape = (value) => (typeof value === "string" ? undefined : mismatch("a string", value));
export const bytes: Shape = (value) => (value instanceof Uint8Array ? undefined : mismatch("a Uint8Array", value));
export const number = where("a number", (value) => typeof value === "number");
export const count = where("an integer of at least 0", (value) => Number.isSafeInteger(value) && Number(value) >= 0);
export const boolean = where("true or false", (value) => typeof value === "boolean");
export const callback = where("a function", (value) => typeof value === "function");
export const present = where("a value", (value) => value !== undefined);

export function optional(shape: Shape): Shape {
  return (value) => (value === undefined ? undefined : shape(value));
}

/** Also accepts `undefined` and `null`. Use it where `null` means that the value is omitted. */
export function nullable(shape: Shape): Shape {
  return (value) => (value === undefined || value === null ? undefined : shape(value));
}

export function oneOf(names: readonly string[]): Shape {
  const problem = ` must be one of ${names.map((name) => `"${name}"`).join(", ")}`;
  return (value) => (names.includes(value as string) ? undefined : problem);
}

export function listOf(shape: Shape): Shape {
  return (value) => {
    if (!Array.isArray(value)) return mismatch("an array", value);
    for (let position = 0; position < value.length; position += 1) {
      const problem = shape(value[position]);
      if (problem !== undefined) return `[${position}]${problem}`;
    }
    return undefined;
  };
}

export function isFields(value: unknown): value is Fields {
  if (typeof value !== "object" || value === null) return false;
  return !Array.isArray(value) && !(value instanceof Uint8Array) && !isPromise(value);
}

/**
 * Checks an object with these fields. Other fields pass unless `extra` refuses them, and always if they are
 * `undefined`. Without `extra`, it suits only an object that implements an interface, such as a logger.
 */
export function object(fields: Readonly<Record<string, Shape>>, extra?: ExtraField): Shape {
  const declared = Object.entries(fields).map(([name, shape]) => ({ name, shape }));
  const names = new Set(Object.keys(fields));
  return (value) => {
    if (!isFields(value)) return mismatch("an object", value);
    // Undeclared fields are checked first, because a misspelled field explains why a declared one is missing.
    if (extra !== undefined) {
      for (const name in value) {
        const reason = names.has(name) || value[name] === undefined ? undefined : extra(name, value);
        if (reason !== undefined) return unsupported("", name, reason);
      }
    }
    for (const { name, shape } of declared) {
      const problem = shape(value[name]);
      if (problem !== undefined) return `.${name}${problem}`;
    }
    return undefined;
  };
}

/** Checks an object and refuses all other fields. Options have this shape, and requests that of `request`. */
export function exactObject(fields: Readonly<Record<string, Shape>>): Shape {
  const reason = onlyFields(Object.keys(fields));
  return object(fields, () => reason);
}

/** Checks a tagged union: the object's field named by `tag` selects which of the shapes applies. */
export function tagged(tag: string, shapes: Readonly<Record<string, Shape>>): Shape {
  const byTag = new Map<unknown, Shape>(Object.entries(shapes));
  const tagShape = oneOf(Object.keys(shapes));
  return (value) => {
    if (!isFields(value)) return mismatch(`an object with a "${tag}"`, value);
    const shape = byTag.get(value[tag]);
    return shape === undefined ? `.${tag}${tagShape(value[tag])}` : shape(value);
  };
}

/** Combines two checks, and returns the first problem that they find. */
export function allOf(first: Shape, second: Shape): Shape {
  return (value) => first(value) ?? second(value);
}
