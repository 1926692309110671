import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test, vi } from "vitest";
import { messageOf } from "./message.ts";
import { causesOf, lacksItsClass, rebuiltError, storedErrorOf } from "./stored-error.ts";

const SECRET = "hunter2";
const LONG = "x".repeat(16_384);
const SENT = { method: "POST", url: `/hooks/${SECRET}`, headers: { "x-own": SECRET }, body: SECRET };
const POST = { method: "POST" };
const HARMLESS = { "retry-after": "7" };
const HEADERS = { ...HARMLESS, "set-cookie": SECRET };

const errorWith = (fields) => Object.assign(new Error("no"), fields);
const recordOf = (thrown) => JSON.parse(JSON.stringify(storedErrorOf(thrown)));
const replayed = (thrown) => rebuiltError(recordOf(thrown));
const circular = (fields = {}) => Object.assign(fields, { self: fields });
const stream = (fields) => ({ pipe() {}, socket: { passphrase: SECRET }, ...fields });
const chain = (length, last = new Error("last")) =>
  length === 1 ? last : new Error("outer", { cause: chain(length - 1, last) });
const refuse = () => {
  throw new Error("unreadable");
};

describe("the fields of an error", () => {
  test.for([
    { code: "E", status: 402, isFinal: false, nothing: null, list: [1, { a: "b" }] },
    { response: { status: 429, data: { errors: { password: "too short" } }, headers: HARMLESS, own: 1 } },
    { response: { data: 1, headers: HARMLESS } },
    { response: { status: 404, url: "/a", method: "GET", headers: HARMLESS, body: "gone" } },
    { config: { retries: 3, url: "/a", data: 1 }, options: { headers: true, url: "/a.csv" } },
    { request: { method: "postal", body: "Dear Ada" }, options: { method: "budget", body: 1 } },
    { request: { method: "delete", data: { id: 1 } }, options: { method: ["get"], body: 1 } },
    { request: { method: "GET", url: "/a" } },
    { detail: { code: "E", method: "GET", body: "gone" } },
    { headers: ["name", "password", null], headerRow: { key: 1 }, hasRequestBody: true },
    { detail: { message: "no", method: "GET", body: "gone" }, options: { url: "/a.csv", headers: ["name"] } },
    { headers: { get: "a", has: "b" } },
    { authorization: "auth_1", key: "a", token: "ETH", detail: { pipe: "left" } },
  ])("keep %j", (fields) => {
    expect({ ...replayed(errorWith(fields)) }).toEqual(fields);
    expect(replayed(fields)).toEqual(fields);
    expect(messageOf(fields)).toBe(JSON.stringify(fields));
  });

  const STATUS = { status: 402, statusCode: 402, statusText: "Pay", statusMessage: "Pay", ok: false };
  const SHAPES = [
    [
      "Octokit",
      {
        status: 403,
        request: SENT,
        response: { status: 403, url: `/a?access_token=${SECRET}`, headers: HEADERS, data: 1 },
      },
      { status: 403, request: POST, response: { status: 403, url: "/a?access_token=***", headers: HARMLESS, data: 1 } },
    ],
    [
      "Stripe",
      { decline_code: "lost_card", headers: HEADERS, raw: { statusCode: 402, type: "card_error", headers: HEADERS } },
      { decline_code: "lost_card", headers: HARMLESS, raw: { statusCode: 402, type: "card_error", headers: HARMLESS } },
    ],
    [
      "the AWS SDK",
      {
        $metadata: { httpStatusCode: 403 },
        $response: { statusCode: 403, headers: HEADERS, body: stream({ req: SENT }) },
      },
      { $metadata: { httpStatusCode: 403 }, $response: { statusCode: 403, headers: HARMLESS, body: {} } },
    ],
    [
      "superagent",
      { response: stream({ ...STATUS, header: HEADERS, body: { a: 1 }, text: "a", toJSON: () => ({ req: SENT }) }) },
      { response: { ...STATUS, header: HARMLESS, body: { a: 1 }, text: "a" } },
    ],
    [
      "ofetch",
      {
        request: `https://ada:${SECRET}@a/b`,
        options: { headers: new Headers(SENT.headers), query: { a: SECRET } },
        response: Object.assign(new Response(null, { status: 402, headers: HEADERS }), { _data: 1 }),
      },
      {
        request: "https://***@a/b",
        options: {},
        response: { status: 402, statusText: "", ok: false, headers: HARMLESS, _data: 1, body: null },
      },
    ],
    [
      "a nested error",
      { inner: errorWith({ response: { status: 402, config: SENT }, toJSON: () => ({ code: "E", config: SENT }) }) },
      { inner: { code: "E", config: POST, response: { status: 402, config: POST } } },
    ],
    [
      "an error that hides a field",
      { inner: errorWith({ response: SECRET, toJSON: () => ({ a: 1 }) }) },
      { inner: { a: 1 } },
    ],
    ["a URL", { url: new URL(`https://ada:${SECRET}@a/`) }, { url: "https://***@a/" }],
    ["parts of a request", { requestBodyValues: SECRET, request_body: SECRET, rawHeaders: ["cookie", SECRET] }, {}],
    ["headers in a map", { requestHeaders: new Map(Object.entries(HEADERS)) }, { requestHeaders: HARMLESS }],
    ["headers in pairs", { headers: Object.entries(HEADERS) }, { headers: Object.entries(HARMLESS) }],
    [
      "headers in objects",
      { headers: [{ name: "Cookie", value: SECRET }, { name: "a" }] },
      { headers: [{ name: "a" }] },
    ],
    [
      "headers under another name",
      { sent: { Authorization: `Bearer ${SECRET}`, "X-Api-Key": SECRET } },
      { sent: { Authorization: "Bearer ***", "X-Api-Key": "***" } },
    ],
    ...["GET", "head", "post", "PUT", "PATCH", "DELETE", "OPTIONS"].map((method) => [
      `a request by ${method}`,
      { a: { method, headers: SENT.headers } },
      { a: { method } },
    ]),
    ...["url", "uri", "baseURL", "host", "hostname"].map((key) => [
      `a request with ${key}`,
      { a: { [key]: "a", auth: SECRET } },
      { a: {} },
    ]),
    ...["body", "json", "form"].map((key) => [`a request with ${key}`, { a: { ...POST, [key]: SECRET } }, { a: POST }]),
    ["a request with pairs", { a: { ...POST, headers: [["x-own", SECRET]] } }, { a: POST }],
    ["the header of a file", { header: Uint8Array.of(7) }, { header: { 0: 7 } }],
    ["a request with data", { a: [{ ...POST, url: "/a", data: SECRET }] }, { a: [POST] }],
  ];

  test.for(SHAPES)("lose only the request and the credentials of %s", ([, fields, kept]) => {
    const error = errorWith(fields);
    expect({ ...replayed(error) }).toEqual(kept);
    for (const thrown of [
      error,
      fields,
      { error },
      chain(2, error),
      chain(2, fields),
      new AggregateError([error, fields]),
    ]) {
      expect(JSON.stringify([storedErrorOf(thrown), messageOf(thrown)])).not.toContain(SECRET);
    }
  });

  test.for([
    ["a circular field", { own: circular(), data: 1 }, { headers: HARMLESS, data: 1 }],
    ["a long body", { data: LONG }, { headers: HARMLESS }],
    ["a circular body", { data: circular() }, { headers: HARMLESS }],
    ["long headers", { headers: { link: LONG } }, {}],
  ])("keep the status of a response with %s", ([, more, kept]) => {
    const response = { ...STATUS, headers: HEADERS, ...more };
    expect(replayed(errorWith({ response })).response).toEqual({ ...STATUS, ...kept });
  });

  test("have headers that can be read as those of fetch, however often the record is used", () => {
    const record = recordOf(errorWith({ response: new Response(null, { headers: HEADERS }) }));
    rebuiltError(record);
    const { headers } = rebuiltError(record).response;
    expect([headers.get("Retry-After"), headers.get("a"), headers.has("retry-after"), headers.has("a")]).toEqual([
      "7",
      null,
      true,
      false,
    ]);
  });

  test("are left out one by one if they are too long or have no JSON form", () => {
    const error = errorWith({ fits: LONG.slice(2), long: LONG.slice(1), ring: circular(), big: 1n, refuse });
    Object.defineProperty(error, "unreadable", { get: refuse });
    expect(Object.keys(replayed(error))).toEqual(["fits"]);
  });

  test("are at most 32, with the code first", () => {
    const many = Object.fromEntries(Array.from({ length: 40 }, (_, number) => [`f${number}`, number]));
    expect(Object.keys(replayed(errorWith({ ...many, code: "E" })))).toEqual([
      "code",
      ...Object.keys(many).slice(0, 31),
    ]);
  });

  test("include inherited getters, and one whose value was not stored does not throw", () => {
    class Base extends Error {
      #parts = { status: 402, socket: circular() };
      get status() {
        return this.#parts.status;
      }
      get socket() {
        return this.#parts.socket;
      }
    }
    class Derived extends Base {}
    expect(Object.keys(storedErrorOf(new Derived()).fields)).toEqual(["code", "status", "socket"]);
    const error = replayed(new Derived());
    expect([error instanceof Derived, error.status, error.socket]).toEqual([true, 402, undefined]);
  });

  test("can be changed and deleted", () => {
    const error = replayed(errorWith({ a: 1, b: 2 }));
    error.a = 3;
    delete error.b;
    expect({ ...error }).toEqual({ a: 3 });
  });
});

describe("a stored error", () => {
  test("keeps its stored form", () => {
    const error = Object.assign(new AggregateError([1], "no", { cause: 2 }), { stack: "here", code: "E" });
    expect(recordOf(error)).toEqual({
      kind: "error",
      className: "AggregateError",
      name: "AggregateError",
      message: "no",
      stack: "here",
      fields: { code: "E", errors: [1] },
      cause: { kind: "value", value: 2 },
      errors: [{ kind: "value", value: 1 }],
    });
    expect(replayed(error)).toMatchObject({ message: "no", stack: "here", cause: 2, errors: [1] });
  });

  test("needs no stack, constructor or cause", () => {
    const error = replayed(errorWith({ stack: undefined, constructor: undefined }));
    expect([error.stack, "cause" in error, "errors" in error]).toEqual(["", false, false]);
  });

  test("has no part of a password at which its message is cut", () => {
    const error = new Error(`${"x".repeat(1_982)} https://a:${SECRET}@b`);
    expect(JSON.stringify([storedErrorOf(error), messageOf(error)])).not.toContain(SECRET);
  });

  test.for([
    [undefined, "undefined"],
    [null, "null"],
    [7, "7"],
    ["no", "no"],
  ])("may be the value %j", ([value, message]) => {
    expect([replayed(value), messageOf(value), causesOf(value), lacksItsClass(value)]).toEqual([
      value,
      message,
      [value],
      false,
    ]);
  });

  test("has a message even if none can be read", () => {
    for (const thrown of [circular(), Object.defineProperty(new Error(), "message", { get: refuse })]) {
      expect(messageOf(thrown)).toBe("a value that cannot be shown was thrown");
    }
  });

  test.for([
    [1, 1],
    [5, 5],
    [6, 5],
  ])("in a chain of %i keeps %i", ([length, keptLength]) => {
    const kept = causesOf(replayed(chain(length)));
    expect([causesOf(chain(length)).length, kept.length, kept.at(-1).cause]).toEqual([
      keptLength,
      keptLength,
      undefined,
    ]);
  });

  test("keeps 32 members of an AggregateError, without their causes and members", () => {
    const { errors } = recordOf(new AggregateError(Array(33).fill(new AggregateError([1], "no", { cause: 1 }))));
    expect([errors.length, errors[0].cause, errors[0].errors]).toEqual([32, undefined, undefined]);
    expect(recordOf(errorWith({ errors: [1] })).errors).toBeUndefined();
  });

  test.for([Error, TypeError, RangeError, SyntaxError, ReferenceError, URIError, AggregateError, AspenError])(
    "from another process gets the class %o",
    (kind) => {
      const error = rebuiltError({ ...recordOf(new Error()), className: kind.name, name: "Foreign" });
      expect([error.constructor, error.name, lacksItsClass(error)]).toEqual([kind, "Foreign", false]);
    },
  );

  test("lacks its class once the process has seen 1,000 others", async () => {
    // Other tests share the module, so this one fills the table of classes in a copy.
    vi.resetModules();
    const copy = await import("./stored-error.ts");
    class Numbered extends Error {}
    const records = Array.from({ length: 1_001 }, (_, number) =>
      copy.storedErrorOf(Object.assign(new Numbered(), { name: `E${number}` })),
    );
    expect(records.slice(999).map(copy.rebuiltError).map(copy.lacksItsClass)).toEqual([false, true]);
  });
});
