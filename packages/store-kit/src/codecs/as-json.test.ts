import { describe, expect, expectTypeOf, it } from "vitest";
import type { AsJson, JsonInput } from "./as-json.ts";
import { json, type JsonValue } from "./json-codec.ts";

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

describe("the JSON form of a type", () => {
  it("is the type itself if JSON does not change its values", () => {
    expectTypeOf<AsJson<Tree>>().toEqualTypeOf<Tree>();
    expectTypeOf<JsonInput<Tree>>().toEqualTypeOf<Tree>();
    expectTypeOf<AsJson<JsonValue>>().toEqualTypeOf<JsonValue>();
    expectTypeOf<AsJson<unknown>>().toEqualTypeOf<unknown>();
    expectTypeOf<AsJson<void>>().toEqualTypeOf<void>();
    expectTypeOf<AsJson<Tree | undefined>>().toEqualTypeOf<Tree | undefined>();
  });

  it("has a string for each date, at any depth", () => {
    expectTypeOf<AsJson<Date | null>>().toEqualTypeOf<string | null>();
    expectTypeOf<AsJson<{ at?: Date; all: Period[] }>>().toEqualTypeOf<{
      at?: string;
      all: { from: string; until: string }[];
    }>();
    expectTypeOf<AsJson<[Date, number]>>().toEqualTypeOf<[string, number]>();
    expectTypeOf<string[][]>().toExtend<AsJson<Nested>>();
  });

  it("has no methods, and null for a missing item of an array", () => {
    expectTypeOf<AsJson<{ total(): number }>["total"]>().toEqualTypeOf<undefined>();
    expectTypeOf<AsJson<(number | undefined)[]>>().toEqualTypeOf<(number | null)[]>();
    expectTypeOf<AsJson<Uint8Array>>().toEqualTypeOf<Record<string, number>>();
  });

  it("can be written again, also with a part replaced by a new date", () => {
    const codec = json<Period>();
    const read = codec.decode(codec.encode({ from: new Date(0), until: new Date(1) }));
    expectTypeOf(read).toEqualTypeOf<{ from: string; until: string }>();
    expect(codec.decode(codec.encode({ ...read, until: new Date(2) }))).toEqual({
      from: "1970-01-01T00:00:00.000Z",
      until: "1970-01-01T00:00:00.002Z",
    });
    expectTypeOf<{ from: Date; until: number }>().not.toExtend<JsonInput<Period>>();
    expectTypeOf<{ from: Date }>().not.toExtend<JsonInput<Period>>();
  });
});
