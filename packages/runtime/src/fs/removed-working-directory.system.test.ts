import { execFile } from "node:child_process";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

test("a thread starts after the working directory was removed", async () => {
  const program = `import(${JSON.stringify(new URL("scripts.ts", import.meta.url))}).then(({ startThread }) => {
    require("node:fs").rmdirSync(process.cwd());
    startThread({ kind: "text", code: "() => console.log('started')", trace: () => new Error() }, {});
  })`;
  const cwd = await mkdtemp(join(tmpdir(), "aspen-removed-"));
  const { stdout } = await promisify(execFile)(process.execPath, ["--eval", program], { cwd });
  expect(stdout).toBe("started\n");
});
