/**
 * Checks for the arguments of public functions. A check throws an `AspenError` that names the argument, says what it must
 * be, and says what it was. Checks of arrays and objects are built from the checks of their parts:
 *
 *     const checkOptions = anExactObject({ name: aText(), limit: optional(anInteger({ min: 1 })) });
 *     checkOptions({ name: "a", limit: 0.5 }, "options"); // options.limit must be an integer of at least 1, not 0.5
 *
 * The names of the parts, such as "options.limit", are built in each call. So the methods of a store pass no name. A
 * {@link Check} then allocates nothing, and returns the problem instead of throwing it.
 *
 * Build a check once, at the top of a module, and not in each call.
 */
import { isBytes } from "../collections/is-bytes.ts";
import { utf8ByteLength } from "../collections/utf8-length.ts";
import { isPromise } from "../errors/any-realm.ts";
import { AspenError } from "../errors/aspen-error.ts";
import { withoutOwnSecrets } from "../errors/without-secrets.ts";

const FIELD_NAME_LENGTH_MAX = 40;

/** Throws an `AspenError` unless the value is acceptable. `name` is the argument as the caller knows it. */
export type ArgumentCheck = (value: unknown, name: string) => void;

/**
 * An `ArgumentCheck` that can also be called without a name. It then returns the problem, as the end of a sentence that
 * starts with the value's name: " must be a string, not null".
 */
export type Check = (value: unknown, name?: string) => string | undefined;

export type Fields = Readonly<Record<string, unknown>>;
type FieldChecks = Readonly<Record<string, ArgumentCheck>>;

/** Decides about an undeclared field of an object. It returns the reason to refuse the field, or `undefined` to allow it. */
export type ExtraField = (name: string, holder: Fields) => string | undefined;

interface SizeLimit {
  readonly bytesMax?: number;
  /** The code for a value above `bytesMax`. Default: `value_too_large`. */
  readonly code?: "key_too_large" | "value_too_large";
}

function refuse(problem: string, name: string | undefined): string {
  if (name === undefined) return problem;
  throw refusal(name + problem);
}

function refusal(message: string): AspenError {
  return new AspenError("invalid_request", message, { details: { outcome: "not_applied" } });
}

/** The problem of a wrong value. It never shows a text or bytes, because they may be secret. */
export function mismatch(expected: string, value: unknown, describe = describeValue): string {
  return value === undefined ? ` is missing: it must be ${expected}` : ` must be ${expected}, not ${describe(value)}`;
}

/** The error for a wrong argument. */
export function invalidArgument(name: string, expected: string, value: unknown): AspenError {
  return refusal(name + mismatch(expected, value));
}

/** Accepts each value for which `accepts` is true. `expected` continues the sentence "… must be". */
export function matching(expected: string, accepts: (value: unknown) => boolean, describe = describeValue): Check {
  return (value, name) => (accepts(value) ? undefined : refuse(mismatch(expected, value, describe), name));
}

/** Also accepts `undefined`. */
export function optional(check: ArgumentCheck): Check {
  return (value, name) => (value === undefined ? undefined : (check as Check)(value, name));
}

/** Accepts a `Uint8Array` or a `Buffer`, of exactly `byteLength` bytes if that is given. */
export function someBytes(limits: SizeLimit & { readonly byteLength?: number } = {}): ArgumentCheck {
  return (value, name) => {
    if (!isBytes(value)) throw invalidArgument(name, "a Uint8Array", value);
    if (limits.byteLength !== undefined && value.byteLength !== limits.byteLength) {
      throw invalidArgument(name, `a Uint8Array of ${limits.byteLength} bytes`, value);
    }
    checkSize(name, value.byteLength, limits);
  };
}

/** Accepts a string without a lone surrogate, which UTF-8 would store as another character. */
export function aText(limits: SizeLimit & { readonly nonEmpty?: boolean } = {}): ArgumentCheck {
  return (value, name) => {
    if (typeof value !== "string") throw invalidArgument(name, "a string", value);
    if (limits.nonEmpty && value === "") throw invalidArgument(name, "a string that is not empty", value);
    if (LONE_SURROGATE.test(value)) throw invalidArgument(name, "a string without a lone surrogate", value);
    if (limits.bytesMax !== undefined) checkSize(name, utf8ByteLength(value), limits);
  };
}

/** With the flag `u`, a pair of surrogates is one character outside of this range. */
const LONE_SURROGATE = /[\uD800-\uDFFF]/u;

/** Accepts a safe integer from `min` (default 0) to `max`. */
export function anInteger({ min = 0, max = Number.MAX_SAFE_INTEGER } = {}): Check {
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  return matching(`an integer ${range}`, (value) => Number.isSafeInteger(value) && isWithin(value, min, max));
}

/** Accepts a number from `min` (default 0) to `max` (default `Infinity`), such as a duration. */
export function aNumber({ min = 0, max = Infinity } = {}): ArgumentCheck {
  const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
  return matching(`a number ${range}`, (value) => isWithin(value, min, max));
}

export const A_BOOLEAN: Check = /* @__PURE__ */ matching("true or false", (value) => typeof value === "boolean");

export const A_FUNCTION: Check = /* @__PURE__ */ matching("a function", (value) => typeof value === "function");

export function oneOf(...choices: readonly unknown[]): Check {
  const problem = ` must be one of ${choices.map((choice) => JSON.stringify(choice)).join(", ")}`;
  return (value, name) => (choices.includes(value) ? undefined : refuse(problem, name));
}

/** Checks each item of an array. A hole is checked as `undefined`. */
export function anArray(checkItem: ArgumentCheck, { itemsMax = Infinity } = {}): Check {
  return (value, name) => {
    if (!Array.isArray(value)) return refuse(mismatch("an array", value, describeType), name);
    if (value.length > itemsMax) {
      throw new AspenError("batch_too_large", `${name} has ${value.length} items, more than ${itemsMax}`, {
        details: { size: value.length, max: itemsMax, outcome: "not_applied" },
      });
    }
    for (let index = 0; index < value.length; index++) {
      const problem = (checkItem as Check)(value[index], name === undefined ? name : `${name}[${index}]`);
      if (problem !== undefined && name === undefined) return `[${index}]${problem}`;
    }
    return undefined;
  };
}

/**
 * Checks the fields of an object, and refuses every other field that is not `undefined`. A misspelled option would
 * otherwise be ignored.
 * @param unchecked further fields that pass: internal options, and those of an object that callers spread into the
 * options, such as `PORT_NAMES`
 */
export function anExactObject(fields: FieldChecks, unchecked: readonly string[] = []): Check {
  const reason = onlyFields(Object.keys(fields));
  return anObject(fields, (field) => (unchecked.includes(field) ? undefined : reason));
}

export function onlyFields(names: readonly string[]): string {
  return `the fields are ${names.join(", ") || "none"}`;
}

/** The problem of a field that an object must not have. */
export function unsupportedField(field: string, reason: string): string {
  return `.${withoutOwnSecrets(field).slice(0, FIELD_NAME_LENGTH_MAX)} is not supported here: ${reason}`;
}

/**
 * Checks the named fields of an object. Other fields pass unless `extra` refuses them, and always if they are `undefined`.
 * Without `extra`, it suits an object that implements an interface, and the check of a part of an object.
 */
export function anObject(fields: FieldChecks = {}, extra?: ExtraField): Check {
  const declared = Object.entries(fields).map(([field, check]) => ({ field, check: check as Check }));
  const names = new Set(Object.keys(fields));
  return (value, name) => {
    if (!isFields(value)) return refuse(mismatch("an object", value, describeType), name);
    // Undeclared fields are checked first, because a misspelled field explains why a declared one is missing.
    if (extra !== undefined) {
      for (const field in value) {
        const reason = names.has(field) || value[field] === undefined ? undefined : extra(field, value);
        if (reason !== undefined) return refuse(unsupportedField(field, reason), name);
      }
    }
    for (const { field, check } of declared) {
      const problem = check(value[field], name === undefined ? name : `${name}.${field}`);
      if (problem !== undefined && name === undefined) return `.${field}${problem}`;
    }
    return undefined;
  };
}

/** Checks a tagged union: the object's field named by `tag` selects which of the checks applies. */
export function tagged(tag: string, checks: FieldChecks): Check {
  const byTag = new Map<unknown, ArgumentCheck>(Object.entries(checks));
  const checkTag = anObject({ [tag]: oneOf(...Object.keys(checks)) });
  return (value, name) => {
    if (!isFields(value)) return refuse(mismatch(`an object with a "${tag}"`, value, describeType), name);
    return ((byTag.get(value[tag]) ?? checkTag) as Check)(value, name);
  };
}

/** Accepts an object that has these methods. `expected` names its interface, such as "a LogStore". */
export function withMethods(expected: string, ...methods: readonly string[]): ArgumentCheck {
  return (value, name) => {
    if (typeof value !== "object" || value === null) throw invalidArgument(name, expected, value);
    const missing = methods.find((method) => typeof (value as Record<string, unknown>)[method] !== "function");
    if (missing !== undefined) throw invalidArgument(name, `${expected}, with a method ${missing}`, value);
  };
}

/** A program may spread one object with these ports into the options of several building blocks. */
export const PORT_NAMES: readonly string[] = ["clock", "random", "logger"];

export const A_SIGNAL: ArgumentCheck = /* @__PURE__ */ withMethods("an AbortSignal", "addEventListener");
export const A_CLOCK: ArgumentCheck = /* @__PURE__ */ withMethods("a Clock", "nowMs", "setTimer");
export const A_RANDOM: ArgumentCheck = /* @__PURE__ */ withMethods("a Random", "below", "bytes");
export const A_LOGGER: ArgumentCheck = /* @__PURE__ */ withMethods("a Logger", "log", "child");

export function isFields(value: unknown): value is Fields {
  if (typeof value !== "object" || value === null) return false;
  return !Array.isArray(value) && !ArrayBuffer.isView(value) && !isPromise(value);
}

function isWithin(value: unknown, min: number, max: number): boolean {
  return typeof value === "number" && value >= min && value <= max;
}

function checkSize(name: string, size: number, { bytesMax = Infinity, code = "value_too_large" }: SizeLimit): void {
  if (size <= bytesMax) return;
  throw new AspenError(code, `${name} has ${size} bytes, more than ${bytesMax}`, {
    details: { size, max: bytesMax, outcome: "not_applied" },
  });
}

function describeValue(value: unknown): string {
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  if (value === "") return "an empty string";
  return isBytes(value) ? `${value.byteLength} bytes` : describeType(value);
}

/** Names only the type. It suits an argument that may be a secret even if it is a number. */
export function describeType(value: unknown): string {
  if (value === null) return "null";
  if (typeof value !== "object") return `a ${typeof value}`;
  if (isBytes(value)) return "bytes";
  if (Array.isArray(value)) return "an array";
  if (isPromise(value)) return 'a promise (is an "await" missing?)';
  const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
  return type === "Object" ? "an object" : `an object of the type ${type}`;
}
