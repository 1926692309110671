import { drawRunOptions, simulateRun } from "@aspenjs/simulation";
import { expect, test } from "vitest";
import { withStateDisks } from "../src/state-directory.ts";

test("a seed runs twice alike when the nodes keep their state in SQLite", async () => {
  const options = drawRunOptions(2, { chaosMs: 2_000, everydayMs: 0, nodeCount: 3 });
  const run = () => withStateDisks("sqlite", (environment) => simulateRun(options, environment));

  const first = await run();
  const second = await run();

  expect(first.violation).toBeUndefined();
  expect(second.traceHash).toBe(first.traceHash);
});
