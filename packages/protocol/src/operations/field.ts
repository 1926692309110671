/**
 * Describes the fields of a message once. The description writes them, reads them, and gives the message its type.
 * Fields travel in the order in which they are listed.
 */
import { assert } from "@aspenjs/runtime/internal";
import type { Cell, Row, RowReader } from "@aspenjs/codec";
import { emptyMessage } from "../fields/message-codec.ts";
import { enumCell, integerCell, keyCell, readEnum, readKey } from "../fields/scalars.ts";

/** The codec of one field, which writes a value as cells of a row and reads it back. */
export interface Field<Value> {
  readonly cells: (value: Value) => Row;
  /** @param name the name of the field, for error messages @throws DecodeError */
  readonly read: (row: RowReader, name: string) => Value;
}

/** The codec of all fields of one kind of message. */
export interface Message<Value extends { readonly kind: string }> extends Field<Value> {
  readonly kind: Value["kind"];
}

export interface AnyField {
  readonly cells: (value: never) => Row;
  readonly read: (row: RowReader, name: string) => unknown;
}

export type ValueOf<Described extends AnyField> = ReturnType<Described["read"]>;

type Fields = Readonly<Record<string, AnyField>>;
type Values<Named extends Fields> = { readonly [Name in keyof Named]: ValueOf<Named[Name]> } & {};
type WithKind<Kind, Named extends Fields> = Values<{ readonly kind: Field<Kind> } & Named> & { readonly kind: Kind };

/** Describes a field that is encoded as exactly one cell. */
export function cell<Value>(write: (value: Value) => Cell, read: Field<NoInfer<Value>>["read"]): Field<Value> {
  return { cells: (value) => [write(value)], read };
}

/** Describes a field whose value is written as it is, in one cell. It is validated only when it is read. */
export function plain<Value extends Cell>(read: Field<Value>["read"]): Field<Value> {
  return { cells: (value) => [value], read };
}

/** Describes an integer field. The default range is the same as in `RowReader.integer`. */
export function integer(min?: number, max?: number): Field<number> {
  return cell(
    (value: number) => integerCell("a field", value, min, max),
    (row, name) => row.integer(name, min, max),
  );
}

export function text(bytesMax: number): Field<string> {
  return plain((row, name) => row.text(name, bytesMax));
}

/** Describes a field that holds one of the given words, encoded as text. */
export function word<Word extends string>(words: readonly Word[]): Field<Word> {
  return plain((row, name) => row.word(name, words));
}

/** Describes a field that holds one of the given words, encoded as its index in the list. */
export function enumeration<Word extends string>(words: readonly Word[]): Field<Word> {
  return cell(
    (value: Word) => enumCell(words, value),
    (row, name) => readEnum(row, name, words),
  );
}

/** Describes an optional field. `undefined` is encoded as `null`. */
export function optional<Value>(field: Field<Value>): Field<Value | undefined> {
  return {
    cells: (value) => (value === undefined ? [null] : field.cells(value)),
    read: (row, name) => row.optional((cells) => field.read(cells, name)),
  };
}

export function list<Item>(itemsMax: number, item: Field<Item>): Field<readonly Item[]> {
  return {
    cells: (items) => {
      assert(items.length <= itemsMax, "a list fits its bound");
      // This is a loop because `flatMap` takes several times as long.
      const cells: Cell[] = [];
      for (const value of items) cells.push(...item.cells(value));
      return [cells];
    },
    read: (row, name) => row.list(name, itemsMax, (items) => item.read(items, "item")),
  };
}

/** Describes an object whose fields are written one after the other into the enclosing row. */
export function fields<Named extends Fields>(named: Named): Field<Values<Named>> {
  const entries = Object.entries(named);
  return {
    cells: (value) => entries.flatMap(([name, field]) => field.cells(value[name] as never)),
    read: (row) => Object.fromEntries(entries.map(([name, field]) => [name, field.read(row, name)])) as Values<Named>,
  };
}

/** Describes an object that is encoded as a nested row. */
export function record<Named extends Fields>(named: Named): Field<Values<Named>> {
  const { cells, read } = fields(named);
  return nested(cells, (row) => {
    const value = read(row, "record");
    row.end();
    return value;
  });
}

/** Describes a value that is encoded as a nested row. @param read must read that row to its end */
export function nested<Value>(write: (value: Value) => Row, read: (row: RowReader) => NoInfer<Value>): Field<Value> {
  return cell(write, (row, name) => read(row.row(name)));
}

/**
 * Describes a message of the given kind. The kind gets no cell here, because the tag before the fields stands for it.
 */
export function message<Kind extends string>(kind: Kind): Message<{ readonly kind: Kind }>;
export function message<Kind extends string, Named extends Fields>(
  kind: Kind,
  named: Named,
): Message<WithKind<Kind, Named>>;
export function message(kind: string, named?: Fields): AnyField & { readonly kind: string } {
  return { kind, ...(named === undefined ? emptyMessage({ kind }) : fields({ kind: emptyMessage(kind), ...named })) };
}

export const NOTHING: Field<undefined> = emptyMessage(undefined);
export const BOOLEAN = plain((row, name) => row.boolean(name));
export const NUMBER = plain((row, name) => row.integer(name));
/** The id of a node or a session. */
export const ID = plain((row, name) => row.integer(name, 1));
export const COUNT = integer();
export const KEY = cell(keyCell, readKey);
