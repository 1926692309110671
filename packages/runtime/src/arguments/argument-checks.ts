/**
 * Checks for the arguments of public functions. A check throws an `AspenError` that names the argument, says what it must
 * be, and says what it was. Checks of arrays and objects are built from the checks of their parts:
 *
 *     const checkOptions = anExactObject({ name: aText(), limit: optional(anInteger({ min: 1 })) });
 *     checkOptions({ name: "a", limit: 0.5 }, "options"); // options.limit must be an integer of at least 1, and was 0.5
 *
 * Build a check once, at the top of a module, and not in each call.
 */
import { isBytes } from "../collections/is-bytes.ts";
import { utf8ByteLength } from "../collections/utf8-length.ts";
import { AspenError } from "../errors/aspen-error.ts";
import { withoutOwnSecrets } from "../errors/without-secrets.ts";

const FIELD_NAME_LENGTH_MAX = 40;

/** Throws an `AspenError` unless the value is acceptable. `name` is the argument as the caller knows it. */
export type ArgumentCheck = (value: unknown, name: string) => void;

interface SizeLimit {
  readonly bytesMax?: number;
  /** The code for a value above `bytesMax`. Default: `value_too_large`. */
  readonly code?: "key_too_large" | "value_too_large";
}

/** The error for a wrong argument. It never shows a text or bytes, because they may be secret. */
export function invalidArgument(name: string, expected: string, value: unknown): AspenError {
  return new AspenError("invalid_request", `${name} must be ${expected}, and was ${describeValue(value)}`, {
    details: { outcome: "not_applied" },
  });
}

/** Accepts each value for which `accepts` is true. `expected` continues the sentence "… must be". */
export function matching(expected: string, accepts: (value: unknown) => boolean): ArgumentCheck {
  return (value, name) => {
    if (!accepts(value)) throw invalidArgument(name, expected, value);
  };
}

/** Also accepts `undefined`. */
export function optional(check: ArgumentCheck): ArgumentCheck {
  return (value, name) => {
    if (value !== undefined) check(value, name);
  };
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
export function anInteger({ min = 0, max = Number.MAX_SAFE_INTEGER } = {}): ArgumentCheck {
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  return matching(`an integer ${range}`, (value) => Number.isSafeInteger(value) && isWithin(value, min, max));
}

/** Accepts a number from `min` (default 0) to `max` (default `Infinity`), such as a duration. */
export function aNumber({ min = 0, max = Infinity } = {}): ArgumentCheck {
  const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
  return matching(`a number ${range}`, (value) => isWithin(value, min, max));
}

export const A_BOOLEAN: ArgumentCheck = /* @__PURE__ */ matching(
  "true or false",
  (value) => typeof value === "boolean",
);

export const A_FUNCTION: ArgumentCheck = /* @__PURE__ */ matching("a function", (value) => typeof value === "function");

export function oneOf(...choices: readonly string[]): ArgumentCheck {
  const expected = `one of ${choices.map((choice) => `"${choice}"`).join(", ")}`;
  return matching(expected, (value) => choices.includes(value as string));
}

/** Checks each item of an array. A hole is checked as `undefined`. */
export function anArray(checkItem: ArgumentCheck, { itemsMax = Infinity } = {}): ArgumentCheck {
  return (value, name) => {
    if (!Array.isArray(value)) throw invalidArgument(name, "an array", value);
    if (value.length > itemsMax) {
      throw new AspenError("batch_too_large", `${name} has ${value.length} items, more than ${itemsMax}`, {
        details: { size: value.length, max: itemsMax, outcome: "not_applied" },
      });
    }
    for (let index = 0; index < value.length; index++) checkItem(value[index], `${name}[${index}]`);
  };
}

/**
 * Checks the fields of an object, and refuses every other field that is not `undefined`. A misspelled option would
 * otherwise be ignored.
 * @param unchecked further fields that pass: internal options, and those of an object that callers spread into the
 * options, such as `PORT_NAMES`
 */
export function anExactObject(
  fields: Readonly<Record<string, ArgumentCheck>>,
  unchecked: readonly string[] = [],
): ArgumentCheck {
  const checkFields = anObject(fields);
  const names = new Set([...Object.keys(fields), ...unchecked]);
  return (value, name) => {
    // Unknown fields are checked first, because a misspelled field explains why a declared one is missing.
    if (isObject(value)) {
      for (const field in value) {
        if (!names.has(field) && value[field] !== undefined) throw unknownField(name, field, Object.keys(fields));
      }
    }
    checkFields(value, name);
  };
}

/** The error for a field that the argument `name` must not have. */
function unknownField(name: string, field: string, known: readonly string[]): AspenError {
  const shown = withoutOwnSecrets(field).slice(0, FIELD_NAME_LENGTH_MAX);
  const message = `${name}.${shown} is not supported here: the fields are ${known.join(", ") || "none"}`;
  return new AspenError("invalid_request", message, { details: { outcome: "not_applied" } });
}

/**
 * Checks the named fields of an object, and allows others. It suits an object that implements an interface, and the
 * check of a part of an object. Options take `anExactObject`.
 */
export function anObject(fields: Readonly<Record<string, ArgumentCheck>> = {}): ArgumentCheck {
  const checks = Object.entries(fields);
  return (value, name) => {
    if (!isObject(value)) throw invalidArgument(name, "an object", value);
    for (const [field, check] of checks) check(value[field], `${name}.${field}`);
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

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value);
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
  if (value === undefined || value === null || typeof value === "number" || typeof value === "boolean") {
    return String(value);
  }
  if (typeof value === "string") return value === "" ? "an empty string" : "a string";
  if (typeof value !== "object") return `a ${typeof value}`;
  if (isBytes(value)) return `${value.byteLength} bytes`;
  if (Array.isArray(value)) return "an array";
  const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (type === "Promise") return "a promise; await it first";
  return type === "Object" ? "an object" : `an object of the type ${type}`;
}
