import { drawRunOptions, simulateRun } from "@aspenjs/simulation";
import { expect, test, vi } from "vitest";
import { replayRun } from "../src/show-run.ts";

test("a replay passes only if the trace and the result are the recorded ones", async () => {
  vi.spyOn(console, "log").mockImplementation(() => {});
  const options = drawRunOptions(1, { chaosMs: 500, everydayMs: 0, nodeCount: 1, clientCount: 1, faults: [] });
  const { traceHash } = await simulateRun(options);
  const recorded = { options, traceHash, commit: "c0ffee" };
  expect(await replayRun(recorded, false)).toBe(true);
  expect(await replayRun({ ...recorded, traceHash: "another" }, false)).toBe(false);
  const violation = { checker: "answers", message: "it failed when it was recorded" };
  expect(await replayRun({ ...recorded, violation }, false)).toBe(false);
  vi.restoreAllMocks();
});
