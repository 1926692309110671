import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

async function outputOf(program: string): Promise<string> {
  const flags = ["--input-type=module", "--eval", program];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, flags, { timeout: 15_000 });
  return stdout + stderr;
}

test("this version of V8 knows all flags: it would complain at every start of a node", async () => {
  const module = JSON.stringify(new URL("engine-flags.ts", import.meta.url).href);
  const program = `const { setEngineFlags } = await import(${module}); setEngineFlags();`;
  expect(await outputOf(program)).toBe("");
});
