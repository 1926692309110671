/**
 * Describes which fields of a command or result are keys, ranges, values, leases or entries. This description is the
 * command's "scope". Ticket checks, namespaces, log filters and large values all use it, so they cannot disagree about
 * the keys of a command.
 */
import type { KeyRange } from "../entries/key-range.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { LeaseId } from "../leases/lease.ts";

/** A value that a command writes, or only compares with the current one. */
export type ValueUse = "stored" | "compared";

/** A `FieldMap` returns this instead of a key or range to remove the list item or command that contains the field. */
export const HIDDEN: unique symbol = Symbol("hidden");

/**
 * A visitor for the fields of a command, with a function for each kind of field. Each returns a replacement, or
 * `undefined` to keep the field.
 */
export interface FieldMap<Hidden = never> {
  key?(key: string, isChanged: boolean): string | Hidden | undefined;
  range?(range: KeyRange, isChanged: boolean): KeyRange | Hidden | undefined;
  /** @param key the key that the value belongs to */
  value?(value: Uint8Array, use: ValueUse, key: string): Uint8Array | undefined;
  lease?(leaseId: LeaseId): LeaseId | undefined;
  entry?(entry: KeyValueEntry): KeyValueEntry | undefined;
}

export type HidingMap = FieldMap<typeof HIDDEN>;

/** Applies a `FieldMap` to one field. It returns the same object if nothing in the field is replaced. */
export type Field<Type> = (field: Type, map: HidingMap, key: string) => Type | typeof HIDDEN;

/**
 * Keeps a field's name if a scope must describe the field. Numbers, flags and enumerations need no description, except
 * `leaseId`.
 */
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

/** Describes a field that is a union, whose scope depends on the kind of the object. */
export function oneOf<Item extends object>(definitionOf: (item: Item) => { readonly scope: object }): Field<Item> {
  return (item, map, key) => mapFields(item, definitionOf(item).scope, map, key);
}

/**
 * Applies the map to each field in the scope, and copies the item only if a field is replaced. The casts are safe
 * because `Scope` has checked the types.
 */
function mapFields<Item>(item: Item, scope: object, map: HidingMap, outerKey: string): Item | typeof HIDDEN {
  const fields = item as Readonly<Record<string, unknown>>;
  const roles = scope as Readonly<Record<string, Field<unknown>>>;
  const key = typeof fields["key"] === "string" ? fields["key"] : outerKey;
  let copy: Record<string, unknown> | undefined;
  // This avoids `for…in`, with which V8 13 optimizes and deoptimizes this function endlessly when an item has the same
  // object shape as its scope.
  for (const name of Object.keys(roles)) {
    const field = fields[name];
    const mapped = field === undefined ? field : roles[name]?.(field, map, key);
    if (mapped === HIDDEN) return HIDDEN;
    if (!Object.is(mapped, field)) (copy ??= { ...fields })[name] = mapped;
  }
  return (copy ?? item) as Item;
}
