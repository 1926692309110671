import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

/** Rejects if a timer keeps the program from ending. */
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

test("with Node.js 24, one more flag is set when the buffers of a process have become large", async () => {
  // The tag of cached code changes with the flags.
  const program = `
    import { cachedDataVersionTag } from "node:v8";
    import { setEngineFlags } from ${JSON.stringify(new URL("engine-flags.ts", import.meta.url).href)};
    let check = () => {};
    globalThis.setInterval = (callback) => setTimeout((check = callback), 60_000);
    setEngineFlags();
    const tag = cachedDataVersionTag();
    for (const mebibytes of [64, 256]) {
      globalThis.held = new ArrayBuffer(mebibytes * 2 ** 20);
      check();
      console.log(String(cachedDataVersionTag() !== tag));
    }`;
  expect(await outputOf(program)).toBe(`false\n${process.versions.node.startsWith("24.")}\n`);
});
