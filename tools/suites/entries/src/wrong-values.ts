/** The values that take the place of a valid argument, and the places where they go. */
import * as fc from "fast-check";
import { hasParts } from "./parts.ts";

const VALUES = {
  undefined: fc.constant(undefined),
  null: fc.constant(null),
  boolean: fc.boolean(),
  number: fc.integer({ min: 1, max: 1_000 }),
  bigint: fc.bigInt({ min: 0n, max: 1_000n }),
  string: fc.oneof(fc.string({ minLength: 1 }), fc.nat().map(String)),
  bytes: fc.uint8Array({ minLength: 1 }),
  otherView: fc.oneof(fc.uint16Array({ minLength: 1 }), fc.float64Array({ minLength: 1 })),
  array: fc.array(fc.nat(255), { minLength: 1 }),
  object: fc.nat(64).map((length) => ({ length, byteLength: length })),
  function: fc.constant(() => {}),
  // These are tried only in place of a number.
  nan: fc.constant(Number.NaN),
  negative: fc.integer({ min: -1_000, max: -1 }),
  fraction: fc.nat(3).map((integer) => integer + 0.5),
  infinity: fc.constant(Infinity),
  // This is tried only in place of a string.
  surrogate: fc.string().map((text) => `${text}\uD83C`),
};

export type Kind = keyof typeof VALUES;

const ODD_KINDS: Partial<Record<Kind, readonly Kind[]>> = {
  number: ["nan", "negative", "fraction", "infinity"],
  string: ["surrogate"],
};
const TYPES = (Object.keys(VALUES) as Kind[]).filter((kind) => !Object.values(ODD_KINDS).flat().includes(kind));

/** The kinds that are wrong in place of this valid value. */
export function wrongKinds(valid: unknown): Kind[] {
  const kind = kindOf(valid);
  // An object that is only valid as a whole, such as a clock, is also replaced by an object that lacks its methods.
  const isOwnKindWrong = kind === "object" && !hasParts(valid);
  return [...TYPES.filter((other) => other !== kind || isOwnKindWrong), ...(ODD_KINDS[kind] ?? [])];
}

export async function sampleOf(kind: Kind, seed: number, count: number): Promise<unknown[]> {
  return [...new Set(await fc.sample<unknown>(VALUES[kind], { seed, numRuns: count }))];
}

/** Lists each argument and each part of one, with its path. Of an array, it lists the first and the last item. */
export function* placesIn(parts: object, path: readonly string[] = []): Generator<[readonly string[], unknown]> {
  const entries: [string, unknown][] = Object.entries(parts);
  const isInnerArray = Array.isArray(parts) && path.length > 0;
  for (const [position, [name, value]] of entries.entries()) {
    if (isInnerArray && position > 0 && position < entries.length - 1) continue;
    yield [[...path, name], value];
    if (hasParts(value)) yield* placesIn(value, [...path, name]);
  }
}

/** Returns a copy in which the part at `path` is `value`. */
export function replaced(original: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  const parts = original as Record<string, unknown>;
  return Object.assign(Array.isArray(original) ? [] : {}, parts, { [name]: replaced(parts[name], rest, value) });
}

function kindOf(value: unknown): Kind {
  if (value === null) return "null";
  if (value instanceof Uint8Array) return "bytes";
  if (Array.isArray(value)) return "array";
  return typeof value as Kind;
}
