/**
 * The check for a request object. A request has its declared fields and no others, with one exception: an entry may be
 * spread into it, as in `put({ ...entry, value })`.
 */
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import * as is from "./shapes.ts";

/** A shape for each field, so that a new field does not compile without one. */
export type FieldShapes<Type> = { readonly [Name in keyof Type]-?: is.Shape };

/** A kind of object that Aspen returns, and that a program may spread into a request. */
export interface EntryKind {
  readonly fields: readonly string[];
  /**
   * The fields that every such entry has, and by which it is recognized. Without all of them, a field of an entry is an
   * unknown field. For example, `put({ key, value, version: 3 })` is refused, because it would not compare the version.
   */
  readonly marks: readonly string[];
}

const KEY_ENTRY: EntryKind = {
  fields: Object.keys({
    key: true,
    value: true,
    createRevision: true,
    modRevision: true,
    version: true,
    leaseId: true,
    expiry: true,
    blob: true,
  } satisfies Record<keyof KeyValueEntry, true>),
  marks: ["createRevision", "modRevision"],
};

/** Returns the check for a request that has these fields, and may also have those of a spread entry. */
export function request<Type>(fields: NoInfer<FieldShapes<Type>>, entry: EntryKind = KEY_ENTRY): is.Shape {
  const unknown = is.onlyFields(Object.keys(fields));
  const takesValue = "value" in fields;
  return is.object(fields, (name, holder) => {
    if (!entry.fields.includes(name) || entry.marks.some((mark) => holder[mark] === undefined)) return unknown;
    return name === "blob" && takesValue && isWithoutContent(holder) ? CONTENT_MISSING : undefined;
  });
}

const CONTENT_MISSING = "the entry only names its large value, so an empty one would be written; get the key first";

function isWithoutContent({ blob, value }: is.Fields): boolean {
  return is.isFields(blob) && Number(blob["byteLength"]) > 0 && value instanceof Uint8Array && value.byteLength === 0;
}
