import { AspenError } from "@aspenjs/runtime";
import { describe, expect, expectTypeOf, test } from "vitest";
import { refusalOf } from "../../test/refusal-of.ts";
import { bytes as toBytes } from "../../test/store-requests.ts";
import { treeSchema, type Tree } from "../../test/tree-schema.ts";
import { bytes, type Codec } from "./codec.ts";
import { json } from "./json-codec.ts";
import type { JsonValue } from "./as-json.ts";
import type { StandardSchema } from "./standard-schema.ts";
import { text } from "./text-codec.ts";

const fromBytes = (value: Uint8Array): string => new TextDecoder().decode(value);

describe("text", () => {
  test.each(["", "aspen", "\u0000", "\uFEFFmarked", "\u{1F332}"])("%j is read as it was written", (value) => {
    expect(text().decode(text().encode(value))).toBe(value);
  });

  test("invalid text and invalid UTF-8 are rejected", () => {
    expect(refusalOf(() => text().encode("\uD800"))?.code).toBe("invalid_request");
    expect(refusalOf(() => text().encode(7 as unknown as string))?.code).toBe("invalid_request");
    expect(refusalOf(() => text().decode(Uint8Array.of(0xc3)))?.code).toBe("unsupported");
  });
});

test("the bytes codec returns the same bytes", () => {
  const value = Uint8Array.of(0, 255);
  expect(bytes().encode(value)).toBe(value);
  expect(bytes().decode(value)).toBe(value);
});

describe("json", () => {
  test.each<JsonValue>([null, true, 0, -1.5, "", "\u{1F332}", [], {}, [1, [null]], { a: { b: ["c"] }, __proto__x: 1 }])(
    "%j is read as it was written",
    (value) => {
      expect(json().decode(json().encode(value))).toEqual(value);
    },
  );

  test("equal values give equal bytes, in any order of their members", () => {
    const one = json().encode({ b: 1, a: { d: [{ z: 1, y: 2 }], c: null } });
    expect(one).toEqual(json().encode({ a: { c: null, d: [{ y: 2, z: 1 }] }, b: 1 }));
    expect(fromBytes(one)).toBe('{"a":{"c":null,"d":[{"y":2,"z":1}]},"b":1}');
  });

  test("a member named __proto__ does not change the prototype", () => {
    const value = JSON.parse('{"__proto__":{"polluted":1}}') as JsonValue;
    expect(fromBytes(json().encode(value))).toBe('{"__proto__":{"polluted":1}}');
    expect(Object.getPrototypeOf(json().decode(json().encode(value)))).toBe(Object.prototype);
  });

  const circle: unknown[] = [];
  circle.push(circle);
  test.each([
    ["undefined", undefined],
    ["a function", () => 1],
    ["a symbol", Symbol("s")],
    ["a big integer", 1n],
    ["NaN", [Number.NaN]],
    ["infinity", { a: Infinity }],
    ["a circular array", circle],
  ] as [string, unknown][])("%s cannot be written", (_name, value) => {
    expect(refusalOf(() => json().encode(value as JsonValue))?.code).toBe("invalid_request");
  });

  test.each([
    ["a Promise, which JSON cannot hold: await it first", Promise.resolve(1)],
    ["a Map", new Map([["a", 1]])],
    ["a Set", new Set([1])],
    ["an Error", Object.assign(new Error("lost"), { code: "kept" })],
    ["an invalid Date", new Date(Number.NaN)],
    ["of the class RegExp", /a/],
    ["of the class ArrayBuffer", new ArrayBuffer(1)],
    ["of the class URLSearchParams", new URLSearchParams("a=1")],
    ["of the class Array Iterator", [1].values()],
  ] as [string, unknown][])("a value is refused if it is %s", (what, user) => {
    expect(() => json<unknown>().encode(user)).toThrow(`the value is ${what}`);
    expect(() => json<unknown>().encode([{ user }])).toThrow(`the member "user" is ${what}`);
  });

  test("objects that show their content are written as JSON.stringify does", () => {
    class User {
      name = "Ada";
    }
    const map = Object.assign(new Map(), { toJSON: () => 1 });
    const values = [new User(), Object.create(null), new Date(0), map, Uint8Array.of(1), new Uint8Array(), null];
    expect(json<unknown>().encode(values)).toEqual(toBytes(JSON.stringify(values)));
  });

  test.each(["", "{", "undefined", "{'a':1}", "\uFEFF1"])("%j cannot be read", (written) => {
    expect(refusalOf(() => json().decode(toBytes(written)))).toMatchObject({ code: "unsupported", retryable: false });
  });

  test("invalid UTF-8 cannot be read", () => {
    expect(refusalOf(() => json().decode(Uint8Array.of(0x22, 0xff, 0x22)))?.code).toBe("unsupported");
  });
});

describe("json with a schema", () => {
  const codec = json(treeSchema);

  test("a read returns the output of the schema", () => {
    const tree = { name: "aspen", heightM: 25, planted: new Date("2020-01-02T00:00:00Z") };
    const written = codec.encode(tree);
    expect(fromBytes(written)).toBe('{"heightM":25,"name":"aspen","planted":"2020-01-02T00:00:00.000Z"}');
    expect(codec.decode(written)).toEqual(tree);
  });

  test("a value that the schema rejects cannot be written", () => {
    const error = refusalOf(() => codec.encode({ name: 7, heightM: -1 } as unknown as Tree));
    expect(error).toMatchObject({
      code: "invalid_request",
      details: { issueCount: 2, issues: "name: expected a string; heightM: no height" },
    });
  });

  test("a value that the schema rejects cannot be read", () => {
    const error = refusalOf(() => codec.decode(toBytes('{"name":"aspen"}')));
    expect(error).toMatchObject({ code: "unsupported", details: { issueCount: 1, issues: "heightM: no height" } });
  });

  test("error details are bounded when there are many long issues", () => {
    const issues = Array.from({ length: 5_000 }, () => ({ message: "m".repeat(400), path: ["a", 0, Symbol("s")] }));
    const schema: StandardSchema = { "~standard": { version: 1, vendor: "test", validate: () => ({ issues }) } };
    const { details = {} } = refusalOf(() => json(schema).decode(toBytes("1"))) ?? {};
    expect(details["issueCount"]).toBe(5_000);
    expect(String(details["issues"])).toMatch(/^a\.0\.Symbol\(s\): m+;/);
    expect(String(details["issues"])).toHaveLength(1_000);
  });

  test("an asynchronous schema is rejected, and its rejection does not go unhandled", async () => {
    const validate = () => Promise.reject(new Error("late"));
    const schema: StandardSchema = { "~standard": { version: 1, vendor: "test", validate } };
    for (const work of [() => json(schema).encode(1), () => json(schema).decode(toBytes("1"))]) {
      expect(refusalOf(work)).toMatchObject({
        code: "invalid_request",
        message: "the schema is asynchronous; use one that validates synchronously",
      });
    }
    await new Promise((resolve) => setImmediate(resolve));
  });
});

test("types follow the codec", () => {
  expectTypeOf(text()).toEqualTypeOf<Codec<string>>();
  expectTypeOf(bytes()).toEqualTypeOf<Codec<Uint8Array>>();
  expectTypeOf(json()).toEqualTypeOf<Codec<JsonValue>>();
  expectTypeOf(json(treeSchema)).toEqualTypeOf<Codec<Tree>>();
  // @ts-expect-error: a map is not a JSON value
  expect(() => json().encode(new Map())).toThrow(AspenError);
  // @ts-expect-error: a height is missing
  expect(() => json(treeSchema).encode({ name: "aspen" })).toThrow(AspenError);
});
