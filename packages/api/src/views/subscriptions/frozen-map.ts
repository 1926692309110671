import { AspenError } from "@aspenjs/runtime";

class FrozenMap<Value> extends Map<string, Value> {
  constructor(entries: Iterable<readonly [string, Value]>) {
    super();
    for (const [key, value] of entries) super.set(key, value);
  }

  override set(): never {
    throw readOnly();
  }

  override delete(): never {
    throw readOnly();
  }

  override clear(): never {
    throw readOnly();
  }
}

/** A copy of the entries that refuses changes, with these properties. They are hidden from comparisons of maps. */
export function frozenMap<Value, Properties extends object>(
  entries: Iterable<readonly [string, Value]>,
  properties: Properties,
): ReadonlyMap<string, Value> & Properties {
  const map: ReadonlyMap<string, Value> = new FrozenMap(entries);
  for (const [name, value] of Object.entries(properties)) Object.defineProperty(map, name, { value: value as unknown });
  return Object.freeze(map) as ReadonlyMap<string, Value> & Properties;
}

function readOnly(): AspenError {
  return new AspenError(
    "invalid_request",
    "a snapshot is read-only. Write to its store, or change a new Map(snapshot)",
  );
}
