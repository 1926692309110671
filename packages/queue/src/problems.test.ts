import { expect, test } from "vitest";
import { reasonOf } from "./problems.ts";

const SECRET = "hunter2";
const REQUEST = { method: "POST", url: `/hooks/${SECRET}`, headers: { "x-own": SECRET }, body: SECRET };

test("the error that is stored with a job omits HTTP requests, also inside causes and aggregates", () => {
  const fields = { config: REQUEST, response: { status: 402, headers: { "set-cookie": SECRET }, request: REQUEST } };
  const error = Object.assign(new Error("no"), fields);
  const wrappers = [error, fields].map((cause) => new Error("outer", { cause: new Error("inner", { cause }) }));
  for (const thrown of [error, fields, { error }, ...wrappers, new AggregateError([error, fields])]) {
    expect(JSON.stringify(reasonOf(thrown))).not.toContain(SECRET);
  }
});

test("the error that is stored with a job has no part of a password at which its message is cut", () => {
  const error = new Error(`${"x".repeat(1_982)} https://a:${SECRET}@b`);
  expect(JSON.stringify(reasonOf(error))).not.toContain(SECRET);
});
