import { entryOf } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";

/** The codec of one member of a union. The first cell of its row is a code that identifies the member. */
export interface Variant<Value> {
  /** The code is stored in logs and sent to other releases, so it must never be changed or reused. */
  readonly code: number;
  /** Returns the whole row, with the code first. Asserts every bound that `read` checks. */
  readonly row: (code: number, value: Value, bytesMax?: number) => Row;
  /** Reads the cells behind the code. @throws DecodeError */
  readonly read: (row: RowReader, bytesMax?: number) => Value;
}

export type Variants<ByName> = { readonly [Name in keyof ByName]: Variant<ByName[Name]> };

export interface VariantCodec<Value> {
  /** @param bytesMax replaces the variant's own bound on its size, if it has one */
  readonly row: (value: Value, bytesMax?: number) => Row;
  /** Reads the row to its end. @throws DecodeError, also for a code that is not in the table */
  readonly read: (row: RowReader, bytesMax?: number) => Value;
}

/** The codec of a union, from a table with a variant for each member. */
export function variantCodec<ByName extends object>(
  nameOf: (value: ByName[keyof ByName]) => keyof ByName,
  variants: Variants<ByName>,
): VariantCodec<ByName[keyof ByName]> {
  const all: readonly Variant<ByName[keyof ByName]>[] = Object.values(variants);
  const byCode = new Map(all.map((variant) => [variant.code, variant]));
  assert(byCode.size === all.length, "every variant has a code of its own");
  return {
    row: (value, bytesMax) => {
      const variant = entryOf(variants, nameOf(value));
      return variant.row(variant.code, value, bytesMax);
    },
    read: (row, bytesMax) => {
      const code = row.integer("kind");
      const variant = byCode.get(code);
      if (variant === undefined) throw new DecodeError(`kind ${code} is unknown`);
      const value = variant.read(row, bytesMax);
      row.end();
      return value;
    },
  };
}

export function kindOf<Kind>({ kind }: { readonly kind: Kind }): Kind {
  return kind;
}

/** The variant of a member that has no fields. */
export function emptyVariant<const Value>(code: number, value: Value): Variant<Value> {
  return { code, row: () => [code], read: () => ({ ...value }) };
}
