/**
 * What the fields of a command or result are: keys, ranges, values, leases or entries. Ticket checks, namespaces, log
 * filters and large values all work from this, so they cannot disagree about the keys of a command.
 */
import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { LeaseId } from "../leases/lease.ts";

/** A value that a command writes, or only compares with the current one. */
export type ValueUse = "stored" | "compared";

/** In place of a key or range, it removes the list item or the command that has the field. */
export const HIDDEN: unique symbol = Symbol("hidden");

/** Each function gets the fields of one type. It returns a replacement, or `undefined` to keep the field. */
export interface FieldMap<Hidden = never> {
  key?(key: string, isChanged: boolean): string | Hidden | undefined;
  range?(range: KeyRange, isChanged: boolean): KeyRange | Hidden | undefined;
  /** @param key the key that the value belongs to */
  value?(value: Uint8Array, use: ValueUse, key: string): Uint8Array | undefined;
  lease?(leaseId: LeaseId): LeaseId | undefined;
  entry?(entry: KeyValueEntry): KeyValueEntry | undefined;
}

export type HidingMap = FieldMap<typeof HIDDEN>;

/** Passes a field to the map. It returns the same object if nothing in it is replaced. */
export type Field<Type> = (field: Type, map: HidingMap, key: string) => Type | typeof HIDDEN;

/** Numbers, flags and enumerations cannot name anything, except for the number of a lease. */
type ScopedName<Item, Name extends keyof Item> = Name extends "leaseId"
  ? Name
  : string extends Item[Name]
    ? Name
    : Item[Name] extends string | number | Date | boolean | undefined
      ? never
      : Name;
type ScopedNames<Item> = Item extends unknown ? { [Name in keyof Item]-?: ScopedName<Item, Name> }[keyof Item] : never;
type FieldType<Item, Name> = Item extends unknown ? Exclude<Item[Name & keyof Item], undefined> : never;

/** The role of every field that is text, bytes, a list, an object or a lease. Leaving one out does not compile. */
export type Scope<Item> = { readonly [Name in ScopedNames<Item>]: Field<FieldType<Item, Name>> };

export const readKey: Field<string> = (key, map) => map.key?.(key, false) ?? key;
export const changedKey: Field<string> = (key, map) => map.key?.(key, true) ?? key;
export const readRange: Field<KeyRange> = (range, map) => map.range?.(range, false) ?? range;
export const changedRange: Field<KeyRange> = (range, map) => map.range?.(range, true) ?? range;
export const storedValue: Field<Uint8Array> = (value, map, key) => map.value?.(value, "stored", key) ?? value;
export const comparedValue: Field<Uint8Array> = (value, map, key) => map.value?.(value, "compared", key) ?? value;
export const usedLease: Field<LeaseId> = (leaseId, map) => map.lease?.(leaseId) ?? leaseId;
export const newLease: Field<LeaseId> = (leaseId) => leaseId;
export const returnedEntry: Field<KeyValueEntry> = (entry, map) => map.entry?.(entry) ?? entry;

export function listOf<Item>(field: Field<Item>): Field<readonly Item[]> {
  return (items, map, key) => {
    let copy: Item[] | undefined;
    items.forEach((item, position) => {
      const mapped = field(item, map, key);
      if (mapped !== item) copy ??= items.slice(0, position);
      if (mapped !== HIDDEN) copy?.push(mapped);
    });
    return copy ?? items;
  };
}

export function objectOf<Item extends object>(scope: NoInfer<Scope<Item>>): Field<Item> {
  return (item, map, key) => mapFields(item, scope, map, key);
}

/** An object whose scope depends on its kind. */
export function oneOf<Item extends object>(definitionOf: (item: Item) => { readonly scope: object }): Field<Item> {
  return (item, map, key) => mapFields(item, definitionOf(item).scope, map, key);
}

/** Copies nothing unless a field is replaced. `Scope` has checked the types that are dropped here. */
function mapFields<Item>(item: Item, scope: object, map: HidingMap, outerKey: string): Item | typeof HIDDEN {
  const fields = item as Readonly<Record<string, unknown>>;
  const roles = scope as Readonly<Record<string, Field<unknown>>>;
  const key = typeof fields["key"] === "string" ? fields["key"] : outerKey;
  let copy: Record<string, unknown> | undefined;
  // With `for…in`, V8 13 compiles this function and discards the code without end when an item has the shape of its scope.
  for (const name of Object.keys(roles)) {
    const field = fields[name];
    const mapped = field === undefined ? field : roles[name]?.(field, map, key);
    if (mapped === HIDDEN) return HIDDEN;
    if (!Object.is(mapped, field)) (copy ??= { ...fields })[name] = mapped;
  }
  return (copy ?? item) as Item;
}
