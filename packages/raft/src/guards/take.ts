/**
 * The files in this folder are the public edge of the package. They check what a user passes in, and copy what goes in
 * or out (RS10). The rest of the package trusts its arguments and shares memory freely, and so do the other packages of Aspen,
 * which use `@aspenjs/raft/internal`.
 */
import { AspenError } from "@aspenjs/runtime";
import {
  anArray,
  anExactObject,
  anObject,
  isBytes,
  oneOf,
  someBytes,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";

/** Checks an argument, and returns a copy that the caller cannot change. @throws AspenError */
export type Take<Value = unknown> = (value: unknown, name: string) => Value;

type Fields = Readonly<Record<string, Take>>;

const AN_OBJECT = /* @__PURE__ */ anObject();

/** Takes a value that needs no copy, such as a number or a port. */
export function checked<Value>(check: ArgumentCheck): Take<Value> {
  return (value, name) => {
    check(value, name);
    return value as Value;
  };
}

/** Also takes `undefined` and `null`, and returns `undefined` for both. */
export function maybe<Value>(take: Take<Value>): Take<Value | undefined> {
  return (value, name) => (value === undefined || value === null ? undefined : take(value, name));
}

export function bytesOf(limits: Parameters<typeof someBytes>[0]): Take<Uint8Array> {
  const check = someBytes(limits);
  return (value, name) => {
    check(value, name);
    return new Uint8Array(value as Uint8Array);
  };
}

export function listOf<Item>(take: Take<Item>, itemsMax = Infinity): Take<Item[]> {
  const check = anArray(() => {}, { itemsMax });
  return (value, name) => {
    check(value, name);
    return Array.from(value as unknown[], (item, index) => take(item, `${name}[${index}]`));
  };
}

/** Takes the named fields of an object, and leaves out its other fields. */
export function recordOf<Value>(fields: Fields): Take<Value> {
  const takes = Object.entries(fields);
  return (value, name) => {
    AN_OBJECT(value, name);
    const given = value as Record<string, unknown>;
    const copy: Record<string, unknown> = {};
    for (const [field, take] of takes) {
      const taken = take(given[field], `${name}.${field}`);
      if (field in given) copy[field] = taken;
    }
    return copy as Value;
  };
}

/** Like `recordOf`, but refuses other fields, as options must. */
export function optionsOf<Value>(fields: Fields): Take<Value> {
  const checkNames = anExactObject(Object.fromEntries(Object.keys(fields).map((field) => [field, () => {}])));
  const take = recordOf<Value>(fields);
  return (value, name) => {
    checkNames(value, name);
    return take(value, name);
  };
}

/** Takes a union of objects, whose `kind` decides which other fields they have. */
export function unionOf<Value extends { readonly kind: string }>(kinds: Record<Value["kind"], Fields>): Take<Value> {
  const takeKind = recordOf<Value>({ kind: checked(oneOf(...Object.keys(kinds))) });
  const takes = Object.fromEntries(
    Object.entries<Fields>(kinds).map(([kind, fields]) => [kind, recordOf({ kind: () => kind, ...fields })]),
  ) as Record<Value["kind"], Take<Value>>;
  return (value, name) => takes[takeKind(value, name).kind as Value["kind"]](value, name);
}

/** Copies a result, which must consist of plain objects, arrays and bytes. */
export function copyOf<Value>(value: Value): Value {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf) as Value;
  if (isBytes(value)) return new Uint8Array(value) as Value;
  const copy = { ...value };
  for (const field in copy) copy[field] = copyOf(copy[field]);
  return copy;
}

/** Returns the error for arguments that have the right types, but do not fit together. */
export function misfitError(message: string, cause?: unknown): AspenError {
  return new AspenError("invalid_request", message, { cause, details: { outcome: "not_applied" } });
}
