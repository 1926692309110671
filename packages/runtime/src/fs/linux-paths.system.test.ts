/** Paths that only Linux has. Other systems have no `/proc`, and macOS refuses names that are not UTF-8. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeDirectory } from "./durable-file.ts";

test.skipIf(process.platform !== "linux")("a working directory without a usable path is a problem", () => {
  const root = mkdtempSync(join(tmpdir(), "aspen-names-"));
  const script = join(root, "problem.mjs");
  const module = new URL("undecodable-names.ts", import.meta.url).href;
  writeFileSync(script, `console.log((await import(${JSON.stringify(module)})).workingDirectoryProblem());`);
  const problemIn = (enter: string): string => {
    const command = `cd "${root}" && ${enter} && exec "$0" "$1"`;
    return spawnSync("bash", ["-c", command, process.execPath, script], { encoding: "utf8" }).stdout;
  };
  try {
    expect(problemIn("mkdir $'caf\\xe9' && cd $'caf\\xe9'")).toMatch(/^the path of the working directory is not valid/);
    expect(problemIn("mkdir gone && cd gone && rmdir ../gone")).toMatch(/^the working directory was removed/);
    expect(problemIn("mkdir $'\\ufffd' && cd $'\\ufffd'")).toBe("undefined\n");
  } finally {
    rmSync(root, { recursive: true });
  }
});

test.skipIf(process.platform !== "linux")("a file system without new directories is an error", async () => {
  await expect(makeDirectory("/proc/aspen")).rejects.toThrow("ENOENT");
});
