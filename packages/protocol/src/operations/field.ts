/**
 * Describes the fields of a message once. The description writes them, reads them, and gives the message its type.
 * Fields travel in the order in which they are listed.
 */
import { assert } from "@aspenjs/runtime/internal";
import type { Cell, Row, RowReader } from "@aspenjs/codec";
import { emptyMessage } from "../fields/message-codec.ts";
import { enumCell, integerCell, keyCell, readEnum, readKey } from "../fields/scalars.ts";

/** A value as some cells of a row. */
export interface Field<Value> {
  readonly cells: (value: Value) => Row;
  /** @param name for the message of the error @throws DecodeError */
  readonly read: (row: RowReader, name: string) => Value;
}

/** All fields of one kind of message. */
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

/** One cell. */
export function cell<Value>(write: (value: Value) => Cell, read: Field<NoInfer<Value>>["read"]): Field<Value> {
  return { cells: (value) => [write(value)], read };
}

/** A value that is its own cell. Only the reader checks it. */
export function plain<Value extends Cell>(read: Field<Value>["read"]): Field<Value> {
  return { cells: (value) => [value], read };
}

/** Has the same default bounds as `RowReader.integer`. */
export function integer(min?: number, max?: number): Field<number> {
  return cell(
    (value: number) => integerCell("a field", value, min, max),
    (row, name) => row.integer(name, min, max),
  );
}

export function text(bytesMax: number): Field<string> {
  return plain((row, name) => row.text(name, bytesMax));
}

/** One of these words, as text. */
export function word<Word extends string>(words: readonly Word[]): Field<Word> {
  return plain((row, name) => row.word(name, words));
}

/** One of these words, as its position. */
export function enumeration<Word extends string>(words: readonly Word[]): Field<Word> {
  return cell(
    (value: Word) => enumCell(words, value),
    (row, name) => readEnum(row, name, words),
  );
}

/** `undefined` travels as `null`. */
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
      // `flatMap` takes several times as long.
      const cells: Cell[] = [];
      for (const value of items) cells.push(...item.cells(value));
      return [cells];
    },
    read: (row, name) => row.list(name, itemsMax, (items) => item.read(items, "item")),
  };
}

/** An object whose fields follow each other in the enclosing row. */
export function fields<Named extends Fields>(named: Named): Field<Values<Named>> {
  const entries = Object.entries(named);
  return {
    cells: (value) => entries.flatMap(([name, field]) => field.cells(value[name] as never)),
    read: (row) => Object.fromEntries(entries.map(([name, field]) => [name, field.read(row, name)])) as Values<Named>,
  };
}

/** An object as a row of its own. */
export function record<Named extends Fields>(named: Named): Field<Values<Named>> {
  const { cells, read } = fields(named);
  return nested(cells, (row) => {
    const value = read(row, "record");
    row.end();
    return value;
  });
}

/** A row of its own. @param read reads it to its end */
export function nested<Value>(write: (value: Value) => Row, read: (row: RowReader) => NoInfer<Value>): Field<Value> {
  return cell(write, (row, name) => read(row.row(name)));
}

/** The kind has no cell here: it travels as the tag in front of the fields. */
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
