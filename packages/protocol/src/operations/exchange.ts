/**
 * A protocol of requests and responses is a list of definitions. Its types and its lookup tables follow from the list.
 */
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

/** The kinds as a tuple, in the order of their tags. */
type KindsByTag<Definition extends AnyExchange, Found extends string[] = []> = Found["length"] extends Definition["tag"]
  ? KindsByTag<Definition, [...Found, Extract<Definition, { readonly tag: Found["length"] }>["request"]["kind"]]>
  : Readonly<Found>;

export interface ExchangeTable<Definition extends AnyExchange> {
  /** All kinds of requests. The index of a kind in this list is its tag on the wire. */
  readonly kinds: KindsByTag<Definition>;
  /** Returns the definition of a kind of request, and asserts that there is one. */
  readonly find: (kind: string) => Definition;
}

export function exchangeTable<Definition extends AnyExchange>(
  definitions: readonly Definition[],
): ExchangeTable<Definition> {
  const sorted = definitions.toSorted((left, right) => left.tag - right.tag);
  const byKind = new Map(sorted.map((definition) => [definition.request.kind, definition]));
  assert(byKind.size === sorted.length, "each kind has one definition");
  for (const [position, { tag, request }] of sorted.entries()) {
    assert(tag === position, `${request.kind} has the tag ${tag}, and the next free one is ${position}`);
  }
  return {
    kinds: [...byKind.keys()] as unknown as KindsByTag<Definition>,
    find: (kind) => {
      const definition = byKind.get(kind);
      assert(definition !== undefined, "a kind of message has a definition");
      return definition;
    },
  };
}
