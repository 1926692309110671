import { expect, it } from "vitest";
import { runClosedLoop } from "./closed-loop.ts";

it("counts every failed operation as an error, and none as done", async () => {
  let calls = 0;
  const operation = () => Promise.reject(new Error(`call ${(calls += 1)}`));
  const report = await runClosedLoop({ callers: 3, warmUpMs: 0, durationMs: 200, serverPids: [], operation });
  expect(report).toMatchObject({ opsPerSecond: 0, errors: calls, firstError: "Error: call 1" });
});
