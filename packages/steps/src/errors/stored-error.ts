/**
 * Stores what a step has thrown, and rebuilds it for a later run, whose `catch` must take the same path. A class cannot
 * be stored, so the process remembers the classes of the errors that it has stored. `thrown-json.ts` decides what is
 * kept of each field.
 */
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { messageOf } from "./message.ts";
import { addHeaderMethods, thrownJson } from "./thrown-json.ts";

const VALUE_LENGTH_MAX = 16_384;
const FIELDS_MAX = 32;
const CAUSES_MAX = 4;
const CLASSES_MAX = 1_000;
const STORED_APART = new Set(["message", "stack", "cause"]);

export type StoredError =
  | { readonly kind: "value"; readonly value: unknown }
  | {
      readonly kind: "error";
      readonly className: string;
      readonly name: string;
      readonly message: string;
      readonly stack: string;
      /** The error's properties and getters that have a JSON form, such as `code` and `status`. */
      readonly fields: Readonly<Record<string, unknown>>;
      readonly cause?: StoredError | undefined;
      /** The first members of an `AggregateError`. */
      readonly errors?: readonly StoredError[] | undefined;
    };

const BUILT_IN = [Error, TypeError, RangeError, SyntaxError, ReferenceError, URIError, AggregateError, AspenError];
/** The prototypes of the stored errors, by the names of their class and of the error. */
const prototypes = new Map<string, object>();
const withoutClass = new WeakSet<object>();

export function storedErrorOf(thrown: unknown, depth = 0): StoredError {
  if (!isError(thrown)) return { kind: "value", value: jsonOf(() => thrown) };
  const field = (key: string): unknown => jsonOf(() => Reflect.get(thrown, key), key);
  const className = messageOf(thrown.constructor?.name);
  const name = messageOf(field("name"));
  if (prototypes.size < CLASSES_MAX) prototypes.set(`${className} ${name}`, Object.getPrototypeOf(thrown) as object);
  const keys = ["code", ...Object.getOwnPropertyNames(thrown), ...gettersOf(thrown)]
    .filter((key) => !STORED_APART.has(key))
    .slice(0, FIELDS_MAX);
  const members: unknown = thrown instanceof AggregateError && depth < CAUSES_MAX && thrown.errors;
  return {
    kind: "error",
    className,
    name,
    message: messageOf(thrown),
    stack: messageOf(field("stack") ?? ""),
    fields: Object.fromEntries(keys.map((key) => [key, field(key)])),
    cause: thrown.cause === undefined || depth === CAUSES_MAX ? undefined : storedErrorOf(thrown.cause, depth + 1),
    errors: Array.isArray(members)
      ? members.slice(0, FIELDS_MAX).map((each) => storedErrorOf(each, CAUSES_MAX))
      : undefined,
  };
}

/**
 * Returns the names of the getters in an object's classes. They may read private fields, which a rebuilt error lacks.
 */
function gettersOf(object: object): string[] {
  const prototype = Object.getPrototypeOf(object) as object | null;
  if (prototype === null) return [];
  const properties = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  return [
    ...properties.flatMap(([key, property]) => ("get" in property && key !== "__proto__" ? key : [])),
    ...gettersOf(prototype),
  ];
}

export function rebuiltError(stored: StoredError): unknown {
  addHeaderMethods(stored);
  if (stored.kind === "value") return stored.value;
  const { className, name, message, stack, fields, cause, errors } = stored;
  const members = errors && { errors: errors.map(rebuiltError) };
  const error = new Error(message, cause && { cause: rebuiltError(cause) });
  for (const [key, value] of Object.entries({ name, stack, ...fields, ...members })) {
    Object.defineProperty(error, key, { value, writable: true, configurable: true, enumerable: key in fields });
  }
  const prototype =
    prototypes.get(`${className} ${name}`) ?? BUILT_IN.find((each) => each.name === className)?.prototype;
  if (prototype === undefined) withoutClass.add(error);
  else Object.setPrototypeOf(error, prototype);
  for (const key of gettersOf(error)) {
    try {
      Reflect.get(error, key);
    } catch {
      // The getter's value was not stored, and it reads a field that the rebuilt error lacks.
      Object.defineProperty(error, key, { value: undefined });
    }
  }
  return error;
}

/** Whether this is a rebuilt error whose class this process does not know, so that `instanceof` fails for it. */
export function lacksItsClass(error: unknown): boolean {
  return isError(error) && withoutClass.has(error);
}

/** Returns the error and its causes. */
export function causesOf(error: unknown, depth = 0): unknown[] {
  const hasCause = isError(error) && error.cause !== undefined && depth < CAUSES_MAX;
  return hasCause ? [error, ...causesOf(error.cause, depth + 1)] : [error];
}

/** Returns a value after a round trip through JSON, or `undefined` if it is too long or has no JSON form. */
function jsonOf(read: () => unknown, name?: string): unknown {
  try {
    const text = thrownJson(read(), VALUE_LENGTH_MAX, name);
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    // A getter has thrown, which must not hide the error itself.
    return undefined;
  }
}
