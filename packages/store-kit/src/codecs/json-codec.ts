import { AspenError, type ErrorCode, type ErrorDetails } from "@aspenjs/runtime";
import { isPromise } from "@aspenjs/runtime/internal";
import { VIEW_SIGNATURES } from "../views/view-signatures.ts";
import type { AsJson, JsonInput, JsonValue } from "./as-json.ts";
import { borrowing } from "./borrowed-values.ts";
import type { Codec } from "./codec.ts";
import type { StandardIssue, StandardSchema, StandardSchemaOutput } from "./standard-schema.ts";
import { decodeText, encodeText } from "./text-codec.ts";

/** Limits on how many schema issues, and how much text, an error includes. */
const ISSUES_SHOWN_MAX = 10;
const ISSUES_LENGTH_MAX = 1_000;
const NAME_LENGTH_MAX = 100;

/**
 * JSON with sorted member names, so that equal values give equal bytes. A schema is any synchronous validator that
 * follows Standard Schema. It must accept a value for the value to be written, and its output is what a read returns. A
 * schema that transforms values must accept the JSON form of its own output.
 */
export function json(): Codec<JsonValue>;
/** Values as JSON text. They are read as {@link AsJson} of the type, which nothing checks. Pass a schema to check them. */
export function json<Value>(): Codec<AsJson<Value>, JsonInput<Value>>;
export function json<Schema extends StandardSchema>(schema: Schema): Codec<StandardSchemaOutput<Schema>>;
export function json(schema?: StandardSchema): Codec<unknown> {
  VIEW_SIGNATURES.json.check(schema);
  const codec = codecOf(schema, inOrder);
  SCHEMAS.set(codec, schema);
  return codec;
}

const SCHEMAS = new WeakMap<object, StandardSchema | undefined>();

/** For a result of `json`, the same codec without the sorting of members. Any other codec is returned as it is. */
export function withoutSorting<Value>(codec: Codec<Value>): Codec<Value> {
  return SCHEMAS.has(codec) ? (codecOf(SCHEMAS.get(codec), checked) as Codec<Value>) : codec;
}

function codecOf(schema: StandardSchema | undefined, replacer: typeof checked): Codec<unknown> {
  return borrowing({
    encode: (value) => {
      const written = stringify(value, replacer);
      if (schema !== undefined) validated(schema, JSON.parse(written), "invalid_request");
      return encodeText(written);
    },
    decode: (bytes) => {
      const value = parse(decodeText(bytes));
      return schema === undefined ? value : validated(schema, value, "unsupported");
    },
  });
}

function stringify(value: unknown, replacer: typeof checked): string {
  let written: string | undefined;
  try {
    written = JSON.stringify(value, replacer) as string | undefined;
  } catch (cause) {
    if (cause instanceof AspenError) throw cause;
    throw new AspenError("invalid_request", "the value cannot be written as JSON", { cause });
  }
  if (written === undefined) throw new AspenError("invalid_request", "the value has no JSON form");
  return written;
}

function checked(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  if (value === null && kindOf(this[name]) === "Date") {
    throw contentError(name, "an invalid Date", "check how it is computed");
  }
  if (typeof value === "number" && !Number.isFinite(value)) {
    throw new AspenError("invalid_request", `${value} has no JSON form`);
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  if (Object.getPrototypeOf(value) !== Object.prototype) assertNoHiddenContent(name, value, Object.keys(value).length);
  return value;
}

function inOrder(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  checked.call(this, name, value);
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const isPlain = Object.getPrototypeOf(value) === Object.prototype;
  if (
    isPlain &&
    Object.keys(value).every((name, position, names) => position === 0 || (names[position - 1] as string) < name)
  ) {
    return value;
  }
  const members = Object.entries(value);
  return Object.fromEntries(members.sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** JSON has only the enumerable members of an object, so most built-in classes would be stored as `{}`. */
function assertNoHiddenContent(name: string, value: object, memberCount: number): void {
  const kind = kindOf(value);
  if (kind === "Promise") throw contentError(name, "a Promise", "await it first");
  if (kind === "Map") throw contentError(name, "a Map", "use Object.fromEntries(map)");
  if (kind === "Set") throw contentError(name, "a Set", "use [...set]");
  if (kind === "Error" && !Object.keys(value).includes("message")) {
    throw contentError(name, "an Error", "use { name: error.name, message: error.message }");
  }
  // A typed array is exempt, because its items are its members, and so an empty one hides nothing.
  if (memberCount === 0 && kind !== "Object" && !("length" in value)) {
    throw contentError(name, `of the class ${kind}`, "convert it to text, an array or a plain object");
  }
}

/** Returns the name of a value's built-in class. Unlike `instanceof`, this also works for objects of another realm. */
function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

function contentError(name: string, what: string, remedy: string): AspenError {
  const place = name === "" ? "the value" : `the member ${JSON.stringify(name.slice(0, NAME_LENGTH_MAX))}`;
  return new AspenError("invalid_request", `${place} is ${what}, which JSON cannot hold: ${remedy}`);
}

function parse(written: string): unknown {
  try {
    return JSON.parse(written);
  } catch (cause) {
    throw new AspenError("unsupported", "the value is not JSON", { cause });
  }
}

function validated(schema: StandardSchema, value: unknown, code: ErrorCode): unknown {
  const result = schema["~standard"].validate(value);
  if (isPromise(result)) {
    // The promise is abandoned because the call fails below, so its rejection must not become an unhandled one.
    result.catch(() => undefined);
    throw new AspenError("invalid_request", "the schema is asynchronous; use one that validates synchronously");
  }
  if (result.issues === undefined) return result.value;
  throw new AspenError(code, "the value does not match the schema", { details: detailsOf(result.issues) });
}

function detailsOf(issues: readonly StandardIssue[]): ErrorDetails {
  const shown = issues.slice(0, ISSUES_SHOWN_MAX).map(issueText).join("; ");
  return { issueCount: issues.length, issues: shown.slice(0, ISSUES_LENGTH_MAX) };
}

function issueText({ message, path = [] }: StandardIssue): string {
  const names = path.map((part) => String(typeof part === "object" ? part.key : part));
  return names.length === 0 ? message : `${names.join(".")}: ${message}`;
}
