/** The types of values that pass through JSON. This file is never run: the `types` step checks it. */
import { expectTypeOf } from "vitest";
import type { AsJson, JsonInput, JsonValue } from "../src/codecs/as-json.ts";
import { json } from "../src/codecs/json-codec.ts";

interface Tree {
  readonly name: string;
  readonly parent?: Tree;
  readonly children: readonly Tree[];
  readonly notes: Record<string, unknown>;
}

interface Period {
  from: Date;
  until: Date;
}

type Nested = Date | Nested[];

export function plainTypesStayAsTheyAre(): void {
  expectTypeOf<AsJson<Tree>>().toEqualTypeOf<Tree>();
  expectTypeOf<{ name: number }>().not.toExtend<JsonInput<{ name: string }>>();
  expectTypeOf<Tree>().toExtend<JsonInput<Tree>>();
  expectTypeOf<AsJson<JsonValue>>().toEqualTypeOf<JsonValue>();
  expectTypeOf<AsJson<unknown>>().toEqualTypeOf<unknown>();
  expectTypeOf<AsJson<void>>().toEqualTypeOf<void>();
  expectTypeOf<AsJson<Tree | undefined>>().toEqualTypeOf<Tree | undefined>();
}

export function datesBecomeStrings(): void {
  expectTypeOf<AsJson<Date | null>>().toEqualTypeOf<string | null>();
  expectTypeOf<AsJson<{ at?: Date; all: Period[] }>>().toEqualTypeOf<{
    at?: string;
    all: { from: string; until: string }[];
  }>();
  expectTypeOf<AsJson<[Date, number]>>().toEqualTypeOf<[string, number]>();
  expectTypeOf<string[][]>().toExtend<AsJson<Nested>>();
}

export function methodsAndMissingItemsChange(): void {
  expectTypeOf<AsJson<{ total(): number }>["total"]>().toEqualTypeOf<undefined>();
  expectTypeOf<AsJson<(number | undefined)[]>>().toEqualTypeOf<(number | null)[]>();
  expectTypeOf<AsJson<Uint8Array>>().toEqualTypeOf<Record<string, number>>();
}

export function readValuesCanBeWrittenAgain(): void {
  const codec = json<Period>();
  const read = codec.decode(codec.encode({ from: new Date(0), until: new Date(1) }));
  expectTypeOf(read).toEqualTypeOf<{ from: string; until: string }>();
  codec.encode({ ...read, until: new Date(2) });
  expectTypeOf<{ from: Date; until: number }>().not.toExtend<JsonInput<Period>>();
  expectTypeOf<{ from: Date }>().not.toExtend<JsonInput<Period>>();
}
