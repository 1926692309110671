import { randomUUID } from "node:crypto";
import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";
import { IS_WINDOWS } from "../../../support/helpers/windows.ts";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { compileScript } from "../compiled-code.ts";

let directory: string;
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "aspen-code-"))));
beforeEach(({ skip }) => skip(IS_WINDOWS, "no compiled code is kept on Windows"));
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

/** V8 remembers each source that it has compiled in this process, and would not look at the file. */
const sourceOf = (word: string): string => `"${word}" // ${randomUUID()}`;
const compile = (source: string) => compileScript(Buffer.from(source), "script.js", join(directory, "script"));

/** Writes a valid file for a source that says "text", with code that says "code". So the result shows which of them has run. */
function keptCode(): { source: string; file: string } {
  const source = sourceOf("text");
  const identity = crc32(source, crc32(`${process.version} ${process.arch} script.js`));
  const code = new Script(sourceOf("code")).createCachedData();
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32LE(crc32(code, identity));
  const file = join(directory, `script-${identity.toString(16)}.code`);
  writeFileSync(file, Buffer.concat([code, checksum]), { mode: 0o600 });
  return { source, file };
}

test("a script runs from its kept code, and leaves the file as it is", () => {
  const { source, file } = keptCode();
  const before = readFileSync(file);
  const script = compile(source);
  expect(script.run()).toBe("code");
  script.keep();
  expect(readFileSync(file)).toEqual(before);
});

const changed = (change: (content: Buffer) => Buffer) => (file: string) =>
  writeFileSync(file, change(readFileSync(file)));

test.each<[string, (file: string) => void]>([
  ["has a flipped bit", changed((content) => content.fill(content.readUInt8(60) ^ 1, 60, 61))],
  ["is cut short", changed((content) => content.subarray(0, -9))],
  ["is empty", changed(() => Buffer.alloc(0))],
  ["has only zeros", changed((content) => content.fill(0))],
  ["others may write", (file) => chmodSync(file, 0o602)],
  ["the group may write", (file) => chmodSync(file, 0o620)],
  [
    "is a link",
    (file) => {
      renameSync(file, join(directory, "elsewhere"));
      symlinkSync("elsewhere", file);
    },
  ],
])("a file that %s is ignored and replaced", (_, spoil) => {
  const { source, file } = keptCode();
  spoil(file);
  const spoiled = readFileSync(file);
  const script = compile(source);
  expect(script.run()).toBe("text");
  script.keep();
  expect(readFileSync(file)).not.toEqual(spoiled);
});

test("the file of another user is ignored", () => {
  const { source, file } = keptCode();
  vi.spyOn(process as Required<typeof process>, "geteuid").mockReturnValue(statSync(file).uid + 1);
  expect(compile(source).run()).toBe("text");
});

test("the code of another release of Node.js is ignored, although V8 would accept it", () => {
  const { source } = keptCode();
  vi.spyOn(process, "version", "get").mockReturnValue("v99.0.0");
  expect(compile(source).run()).toBe("text");
});

test("the code of another source of the same length is ignored, although V8 would accept it", () => {
  const { source } = keptCode();
  expect(compile(source.replace("text", "next")).run()).toBe("next");
});

test("a script runs where nothing can be written", () => {
  const script = compileScript(Buffer.from(sourceOf("tëxt")), "script.js", join(directory, "missing/script"));
  expect(script.run()).toBe("tëxt");
  script.keep();
  expect(readdirSync(directory)).toEqual([]);
});

test("the oldest files go when there are too many, and other files stay", () => {
  for (const [age, name] of ["other", ...Array.from({ length: 32 }, (_, index) => `${index}.code`)].entries()) {
    writeFileSync(join(directory, name), "");
    utimesSync(join(directory, name), age, age);
  }
  compile(sourceOf("text")).keep();
  const names = readdirSync(directory);
  expect(names).toHaveLength(33);
  expect(names).toContain("other");
  expect(names).not.toContain("0.code");
});

test("the oldest files go when all together are too large", () => {
  for (const age of [1, 2, 3, 4]) {
    writeFileSync(join(directory, `${age}.code`), Buffer.alloc(5_000_000));
    utimesSync(join(directory, `${age}.code`), age, age);
  }
  compile(sourceOf("text")).keep();
  expect(readdirSync(directory).sort()).toEqual(["3.code", "4.code", expect.stringMatching(/^script-/)]);
});
