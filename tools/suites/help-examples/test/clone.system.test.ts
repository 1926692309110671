import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "../../../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { oldestNodeDirectory } from "../src/oldest-node.ts";

test("installing a clone refuses a Node.js that cannot read the sources, and says what to run", async ({ skip }) => {
  const directory = oldestNodeDirectory() ?? skip("the oldest Node.js is pinned for Linux only");
  const { exitCode, output } = await runCommand(join(directory, "node"), ["tools/packaging/prepare-install.mjs"], {
    cwd: ROOT_DIRECTORY,
  });
  expect({ exitCode, output }).toEqual({ exitCode: 1, output: expect.stringMatching(/npx -y pnpm@\S+ start/) });
});
