import { AspenError } from "@aspenjs/runtime";

/** A read-only map that only its subclass can change. It extends `Map` so that it is printed and compared as one. */
export abstract class GuardedMap<Value> extends Map<string, Value> {
  override set(): never {
    throw readOnly();
  }

  override delete(): never {
    throw readOnly();
  }

  override clear(): never {
    throw readOnly();
  }

  override getOrInsert(): never {
    throw readOnly();
  }

  override getOrInsertComputed(): never {
    throw readOnly();
  }

  protected setEntry(key: string, value: Value): void {
    super.set(key, value);
  }

  protected deleteEntry(key: string): boolean {
    return super.delete(key);
  }
}

class FrozenMap<Value> extends GuardedMap<Value> {
  constructor(entries: Iterable<readonly [string, Value]>) {
    super();
    for (const [key, value] of entries) this.setEntry(key, value);
  }
}

/**
 * Returns a read-only copy of the entries. The extra properties are not enumerable, so that comparisons of maps skip
 * them.
 */
export function frozenMap<Value, Properties extends object>(
  entries: Iterable<readonly [string, Value]>,
  properties: Properties,
): ReadonlyMap<string, Value> & Properties {
  const map: ReadonlyMap<string, Value> = new FrozenMap(entries);
  for (const [name, value] of Object.entries(properties)) Object.defineProperty(map, name, { value: value as unknown });
  return Object.freeze(map) as ReadonlyMap<string, Value> & Properties;
}

function readOnly(): AspenError {
  const remedy = "Write to their store, as in store.put(key, value), or change a copy made with new Map(map)";
  return new AspenError("invalid_request", `mirrors and snapshots are read-only. ${remedy}`);
}
