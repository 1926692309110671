import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const PROGRAM = `
import { writePrivateOutput } from ${JSON.stringify(new URL("private-output.ts", import.meta.url).href)};
await writePrivateOutput(process.argv[1], []).catch(({ code, message }) => console.log(code, message));`;

test.each(["other", "backup"])("under --permission to write only the file %s, the error names the flag", (name) => {
  const folder = mkdtempSync(join(tmpdir(), "aspen-output-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const flags = ["--permission", "--allow-fs-read=*", `--allow-fs-write=${join(folder, name)}`, "--input-type=module"];
  const words = [...flags, "-e", PROGRAM, join(folder, "backup")];
  const output = execFileSync(process.execPath, words, { encoding: "utf8", env: {} });
  expect(output).toMatch(/^forbidden /);
  expect(output).toContain(`--allow-fs-write="${folder}/*"`);
  expect(readdirSync(folder)).toEqual([]);
});

test("a Node.js that forbids syncs under --permission is noticed before the content is read", () => {
  const folder = mkdtempSync(join(tmpdir(), "aspen-output-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const program = `
    import { open } from "node:fs/promises";
    import { writePrivateOutput } from ${JSON.stringify(new URL("private-output.ts", import.meta.url).href)};
    await using directory = await open(process.argv[1]);
    const maySync = await directory.sync().then(() => true, () => false);
    let isRead = false;
    async function* content() { isRead = true; }
    const error = await writePrivateOutput(process.argv[1] + "/backup", content()).catch((error) => error);
    console.log(JSON.stringify({ maySync, isRead, refusal: error && error.code + " " + error.message }));`;
  const flags = ["--permission", "--allow-fs-read=*", `--allow-fs-write=${folder}/*`, "--input-type=module"];
  const output = execFileSync(process.execPath, [...flags, "-e", program, folder], { encoding: "utf8", env: {} });
  const { maySync, ...outcome } = JSON.parse(output);
  const refusal = expect.stringMatching(/^forbidden .*leave out the path to get the bytes/);
  expect({ ...outcome, files: readdirSync(folder) }).toEqual(
    maySync ? { isRead: true, files: ["backup"] } : { isRead: false, refusal, files: [] },
  );
});
