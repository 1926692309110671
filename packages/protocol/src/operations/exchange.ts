/**
 * A protocol of requests and responses is a list of definitions. Its types and its lookup tables follow from the list.
 */
import { DecodeError, type RowReader } from "@aspenjs/codec";
import { assert } from "@aspenjs/runtime/internal";
import type { AnyField, Field, Message, ValueOf } from "./field.ts";

/** One kind of request with its response. */
export interface Exchange<Request extends { readonly kind: string }, Answer, Tag extends number = number> {
  readonly request: Message<Request>;
  readonly answer: Field<Answer>;
  /**
   * The number that stands for this kind on the wire. A new kind takes the next free number, and no tag ever changes.
   */
  readonly tag: Tag;
}

interface AnyExchange {
  readonly request: AnyField & { readonly kind: string };
  readonly answer: AnyField;
  readonly tag: number;
}

export type RequestsByKind<Definitions extends readonly AnyExchange[]> = {
  readonly [Definition in Definitions[number] as Definition["request"]["kind"]]: ValueOf<Definition["request"]>;
};

export type AnswersByKind<Definitions extends readonly AnyExchange[]> = {
  readonly [Definition in Definitions[number] as Definition["request"]["kind"]]: ValueOf<Definition["answer"]>;
};

export interface ExchangeTable<Definition extends AnyExchange> {
  /** All kinds of requests, in the order of their tags. */
  readonly kinds: readonly Definition["request"]["kind"][];
  /** Reads a tag, and returns its kind. @throws DecodeError if the tag is unknown or retired */
  readonly readKind: (row: RowReader) => Definition["request"]["kind"];
  /** Returns the definition of a kind of request, and asserts that there is one. */
  readonly find: (kind: string) => Definition;
}

/** The tags of requests that are no longer served, and what their sender must do. Such a tag is never used again. */
interface Retired {
  readonly tags: readonly number[];
  readonly advice: string;
}

export function exchangeTable<Definition extends AnyExchange>(
  definitions: readonly Definition[],
  retired: Retired = { tags: [], advice: "" },
): ExchangeTable<Definition> {
  const byKind = new Map(definitions.map((definition) => [definition.request.kind, definition]));
  assert(byKind.size === definitions.length, "each kind has one definition");
  const byTag = [
    ...definitions.map(({ tag, request }) => ({ tag, kind: request.kind })),
    ...retired.tags.map((tag) => ({ tag, kind: undefined })),
  ].sort((left, right) => left.tag - right.tag);
  for (const [position, { tag, kind = "a retired request" }] of byTag.entries()) {
    assert(tag === position, `${kind} has the tag ${tag}, and the next free one is ${position}`);
  }
  return {
    kinds: byTag.flatMap(({ kind }) => kind ?? []),
    readKind: (row) => {
      const kind = byTag[row.integer("kind", 0, byTag.length - 1)]?.kind;
      if (kind === undefined) throw new DecodeError(retired.advice);
      return kind;
    },
    find: (kind) => {
      const definition = byKind.get(kind);
      assert(definition !== undefined, "a kind of message has a definition");
      return definition;
    },
  };
}
