/** What the library needs to run under Jest. `tools/packaging/test/hosts.long.test.ts` runs it there. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { clearImmediate, "process.nextTick" as nextTick, queueMicrotask, setImmediate } from "../real-timers.ts";

test("only any-realm.ts uses instanceof with a class that differs between realms", () => {
  const sources = globSync("packages/*/src/**/!(*.test).ts", { cwd: ROOT_DIRECTORY });
  const check = /\binstanceof ((Range|Syntax|Type|Sqlite)?Error|Date|Promise)\b/;
  const found = sources.filter((source) => check.test(readFileSync(join(ROOT_DIRECTORY, source), "utf8")));
  expect(found).toEqual([join("packages/runtime/src/errors/any-realm.ts")]);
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
