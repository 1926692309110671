import { join } from "node:path";
import { expect, test } from "vitest";
import { requireCommand } from "../../support/helpers/run-command.ts";

test("the first program of the README runs in a clone", { timeout: 120_000 }, async () => {
  const output = await requireCommand(process.execPath, [join(import.meta.dirname, "run-first-program.ts")]);
  expect(output).toMatch(/^signed in$/m);
});
