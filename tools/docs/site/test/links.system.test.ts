import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const MAIN = join(import.meta.dirname, "../src/main.ts");

test("a link to a missing file, README or heading fails the build", () => {
  const cwd = mkdtempSync(join(tmpdir(), "aspen-site-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  execFileSync("git", ["init", "--quiet"], { cwd });
  for (const folder of ["guide", "src"]) mkdirSync(join(cwd, folder));
  writeFileSync(join(cwd, "src/main.ts"), "");
  writeFileSync(join(cwd, "guide/README.md"), "# 1. Call `open`\n\n# Again\n\n# Again\n\n```sh\n# comment\n```");
  const alive = ["guide#1-call-open", "guide/README.md#again-1", "src/main.ts", "https://example.org"];
  const dead = ["gone.md", "src/gone.ts", "src", "guide#comment", "#gone"];
  const links = [...alive, ...dead].map((link) => `[text](${link})`);
  writeFileSync(join(cwd, "README.md"), `${links.join("\n")} ![picture](gone.png)`);

  const { status, stderr } = spawnSync(process.execPath, [MAIN], { cwd, encoding: "utf8" });
  expect(stderr.match(/(?<=^README\.md: ).*/gm)).toEqual([...dead, "gone.png"]);
  expect(status).toBe(1);
});
