/** Does to a value what a careless caller could do. */
import { hasParts, isWhole } from "./parts.ts";

/** Inverts all bytes in the value. With `"all data"`, it also changes numbers and texts, and empties arrays and maps. */
export function overwrite(value: unknown, what: "bytes" | "all data", seen = new Set<object>()): void {
  if (typeof value !== "object" || value === null || seen.has(value) || isWhole(value)) return;
  seen.add(value);
  if (value instanceof Uint8Array) {
    for (const [index, byte] of value.entries()) value[index] = ~byte;
  } else if (value instanceof Map || value instanceof Set) {
    for (const item of value) overwrite(item, what, seen);
    if (what === "all data") value.clear();
  } else if (hasParts(value) && !Object.values(value).some((part) => typeof part === "function")) {
    for (const [name, part] of Object.entries(value)) {
      overwrite(part, what, seen);
      // `Reflect.set` leaves a frozen object as it is, and freezing is a valid defence.
      if (what === "all data" && typeof part === "number") Reflect.set(value, name, part + 1);
      if (what === "all data" && typeof part === "string") Reflect.set(value, name, `${part}!`);
    }
    if (what === "all data" && Array.isArray(value)) Reflect.set(value, "length", 0);
  }
}
