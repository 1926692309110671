/** Any value that JSON can represent. */
export type JsonValue =
  | null
  | boolean
  | number
  | string
  | readonly JsonValue[]
  | { readonly [name: string]: JsonValue };

/**
 * The type of a value after it was written as JSON and read again. A `Date` is a string, a method is gone, and
 * `undefined` in an array is `null`. A type that JSON does not change stays as it is.
 * @example
 * type Stored = AsJson<{ validUntil: Date }>; // { validUntil: string }
 */
export type AsJson<Value> = Value extends JsonValue
  ? Value
  : Value extends { toJSON(): infer Form }
    ? AsJson<Form>
    : Value extends symbol | ((...parameters: never) => unknown)
      ? undefined
      : Value extends readonly unknown[]
        ? ArrayForm<Value>
        : Value extends ArrayBufferView
          ? Record<string, number>
          : Value extends object
            ? { [Name in keyof Value]: AsJson<Value[Name]> }
            : Value;

/**
 * What can be written as the JSON of a `Value`: the value itself, or a value in which some parts already have their JSON
 * form. So a value that was read can be changed and written again.
 */
export type JsonInput<Value> = Value | NoInfer<AsJson<Value> | MixedForm<Value>>;

/** Maps only a tuple item by item, because the compiler would expand a mapped array of a recursive type without end. */
type ArrayForm<Items extends readonly unknown[]> = Items[number][] extends Items
  ? Items extends unknown[]
    ? NullIfAbsent<AsJson<Items[number]>>[]
    : readonly NullIfAbsent<AsJson<Items[number]>>[]
  : { [Index in keyof Items]: NullIfAbsent<AsJson<Items[Index]>> };

type NullIfAbsent<Item> = Item extends undefined ? null : Item;

type MixedForm<Value> = Value extends JsonValue | { toJSON(): unknown } | ((...parameters: never) => unknown)
  ? never
  : Value extends readonly unknown[]
    ? Value[number][] extends Value
      ? readonly JsonInput<Value[number]>[]
      : { [Index in keyof Value]: JsonInput<Value[Index]> }
    : Value extends object
      ? { [Name in keyof Value]: JsonInput<Value[Name]> }
      : never;
