import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  anyRealm,
  clearImmediate,
  "process.nextTick" as nextTick,
  queueMicrotask,
  setImmediate,
} from "../any-realm.ts";

test.each([
  ["new TypeError()", ["Error", "TypeError"]],
  ['Object.assign(new Error(), { name: "SqliteError" })', ["Error", "SqliteError"]],
  ["new Date()", ["Date"]],
  ["Promise.resolve()", ["Promise"]],
  ['({ name: "TypeError" })', []],
  ["null", []],
])("%s of another realm is an instance of %j", (code, expected) => {
  const value: unknown = runInNewContext(code);
  const kinds = Object.entries(anyRealm).filter(([, kind]) => value instanceof (kind as ObjectConstructor));
  expect(kinds.map(([name]) => name)).toEqual(expected);
});

test("fake timers hold back nothing that takes no time", async () => {
  vi.useFakeTimers({ toFake: ["setImmediate", "clearImmediate", "queueMicrotask"] });
  onTestFinished(() => void vi.useRealTimers());
  const ran: string[] = [];
  clearImmediate(setImmediate(() => ran.push("cleared")));
  queueMicrotask(() => ran.push("microtask"));
  nextTick(() => ran.push("tick"));
  await new Promise((resolve) => void setImmediate(resolve));
  expect(ran.toSorted()).toEqual(["microtask", "tick"]);
});
