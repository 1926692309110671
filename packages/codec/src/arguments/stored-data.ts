/** Checks and copies that the public functions of the packages for storage share. */
import { aText, invalidArgument, isBytes, type ArgumentCheck } from "@aspenjs/runtime/internal";

/** Accepts the path of a file or directory. */
export function aPath(): ArgumentCheck {
  const checkText = aText({ nonEmpty: true });
  return (value, name) => {
    checkText(value, name);
    if ((value as string).includes("\0")) throw invalidArgument(name, "a path without the character U+0000", value);
  };
}

/**
 * Copies bytes, arrays and plain objects, with everything in them. Functions and instances of classes, such as the cause
 * of a fault, are shared. Unlike `structuredClone`, it copies only the part of a buffer that a view shows.
 */
export function copyData<Value>(value: Value): Value {
  if (typeof value !== "object" || value === null) return value;
  // `Uint8Array.prototype.slice` copies a `Buffer` as a `Buffer`, whose own `slice` would only return a view.
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value) as Value;
  if (isBytes(value)) return new Uint8Array(value) as Value;
  if (Array.isArray(value)) return value.map((item: unknown) => copyData(item)) as Value;
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  const copy = { ...value } as Record<string, unknown>;
  for (const field of Object.keys(copy)) copy[field] = copyData(copy[field]);
  return copy as Value;
}
