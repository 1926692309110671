import { wrongCall } from "../arguments/signature.ts";
import { limitArguments } from "../arguments/surplus.ts";
import type { KeyValueStore } from "../key-value-store.ts";
import { bytes, type Codec } from "./codecs/codec.ts";
import { json, type JsonValue } from "./codecs/json-codec.ts";
import type { StandardSchema, StandardSchemaOutput } from "./codecs/standard-schema.ts";
import { text } from "./codecs/text-codec.ts";
import { ShortCalls } from "./short-forms/short-calls.ts";
import type { ShortForms } from "./short-forms/short-forms.ts";
import { withCodec, type TypedStore } from "./typed-store.ts";
import { ValueCoder } from "./value-coder.ts";

/** Keys with text values, and views of the same keys with other value types. Clients and namespaces implement it. */
export interface TextStore extends ShortForms<string> {
  /** The same keys with JSON values, of a type that nothing checks when they are read. */
  json<Value = JsonValue>(): TypedStore<Value>;
  /** The same keys with JSON values, which a Standard Schema (Zod, Valibot, ArkType) checks in every write and read. */
  json<Schema extends StandardSchema>(schema: Schema): TypedStore<StandardSchemaOutput<Schema>>;
  /** The same keys with text values, and with the calls that take request objects. */
  text(): TypedStore<string>;
  /** The same keys with their values as they are stored. */
  bytes(): TypedStore<Uint8Array>;
  /** The same keys with values that the codec converts. */
  withCodec<Value>(codec: Codec<Value>): TypedStore<Value>;
}

/** The base class of clients and namespaces, which gives them the calls with text values and the typed views. */
export abstract class TextCalls extends ShortCalls<string> implements TextStore {
  static {
    limitArguments(this.prototype as Omit<TextCalls, keyof ShortCalls<string>>, {}, { json: 1, withCodec: 1 });
  }

  #coder: ValueCoder<string> | undefined;

  protected abstract keyValueStore(): KeyValueStore;

  protected coder(): ValueCoder<string> {
    return (this.#coder ??= new ValueCoder(this.keyValueStore(), text()));
  }

  json<Value = JsonValue>(): TypedStore<Value>;
  json<Schema extends StandardSchema>(schema: Schema): TypedStore<StandardSchemaOutput<Schema>>;
  json(schema?: StandardSchema): TypedStore<unknown> {
    return this.withCodec<unknown>(schema === undefined ? json<unknown>() : json(schema));
  }

  text(...none: readonly never[]): TypedStore<string> {
    assertNone("text", none);
    return this.withCodec(text());
  }

  bytes(...none: readonly never[]): TypedStore<Uint8Array> {
    assertNone("bytes", none);
    return this.withCodec(bytes());
  }

  withCodec<Value>(codec: Codec<Value>): TypedStore<Value> {
    return withCodec(this.keyValueStore(), codec);
  }
}

function assertNone(method: string, given: readonly unknown[]): void {
  if (given[0] !== undefined) throw wrongCall(`${method}() takes no arguments`, `${method}().get("key")`);
}
