import { expect, test } from "vitest";
import { runCommand } from "../../support/helpers/run-command.ts";
import { readManifest, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";

const MAJOR_MIN = Number(/\d+/.exec(readManifest(ROOT_DIRECTORY).engines?.["node"] ?? "")?.[0]);

function prepareAs(major: number) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${major}.0.0" })`;
  const words = ["--import", pretend, "tools/packaging/prepare-install.mjs"];
  return runCommand(process.execPath, words, { cwd: ROOT_DIRECTORY });
}

test("an installation refuses a Node.js that `engines` excludes, and names the one that it needs", async () => {
  const output = expect.stringContaining(`needs Node.js ${MAJOR_MIN} or newer`);
  expect(await prepareAs(MAJOR_MIN - 1)).toMatchObject({ exitCode: 1, output });
  expect(await prepareAs(MAJOR_MIN)).toMatchObject({ exitCode: 0, output: "" });
});
