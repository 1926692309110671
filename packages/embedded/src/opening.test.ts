import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { Opening } from "./opening.ts";

test.each([
  ["nobody listens", {}, 60_000, ["b:7600 is missing"]],
  ["the wait is short", {}, 9_000, []],
  ["onWaiting listens", { onWaiting: () => {} }, 60_000, []],
  ["a logger listens", { logger: SILENT_LOGGER }, 60_000, []],
])("the warnings of a wait when %s", async (_name, options, waitedMs, expected) => {
  const clock = createVirtualClock();
  const warnings: string[] = [];
  const warn = (reason: string) => void warnings.push(reason);
  const opening = new Opening({ ...options, clock, warn, failure: new AbortController().signal });
  opening.note("b:7600 is missing");
  await clock.advance(waitedMs);
  opening.end();
  await clock.advance(60_000);
  expect(warnings).toEqual(expected);
});
