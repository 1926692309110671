/** The guides to own backends, as users run them. `backends-module.system.test.ts` runs the example's cluster. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { copyExamples, linkSources } from "../../../docs/manual/installation.ts";
import { pagePrograms } from "../../../docs/manual/page-programs.ts";
import { Shell } from "../../help-examples/src/shell.ts";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";

const SLOW = { timeout: 240_000 };
const directory = mkdtempSync(join(tmpdir(), "aspen-own-backends-"));
const shell = new Shell(directory, process.env);
const installation = linkSources(directory);
const quoted = (words: readonly string[]): string => words.map((word) => `"${word}"`).join(" ");
const node = quoted(installation.node);
const aspen = quoted([process.execPath, ...installation.aspen]);
const backend = programsOf("own-backend.md").findLast((code) => code.includes("withLogStore")) ?? "";

copyExamples("examples/own-backends", directory);
writeFileSync(join(directory, "package.json"), '{"type":"module"}');
writeFileSync(join(directory, "backend.ts"), backend);
afterAll(() => shell.close().then(() => rmSync(directory, { recursive: true })));

function programsOf(guide: string): string[] {
  return pagePrograms(readFileSync(join(ROOT_DIRECTORY, "docs/guides", guide), "utf8")).map(({ code }) => code);
}

test("the guide and the example have the same parts, which pass the suites and the crash test", SLOW, async () => {
  for (const file of ["sqlite-log.ts", "unix-transport.ts"]) {
    expect(backend).toContain(readFileSync(join(directory, file), "utf8"));
  }
  expect(await shell.run(`${node} backend.ts test`)).toContain("acknowledgedCount");
});

test("the guide's application runs twice, and the doctor says what it cannot check", SLOW, async () => {
  const guide = readFileSync(join(ROOT_DIRECTORY, "docs/guides/own-backend.md"), "utf8");
  writeFileSync(join(directory, "main.ts"), /```text\n(.*?)```/s.exec(guide)?.[1] ?? "");
  // The shipped thread runs without the flag that lets the module import the sources of packages.
  const main = `ASPEN_TEST_SCRIPTS=sources ${node} main.ts`;
  expect(await shell.run(main)).toContain("run 1");
  const report = await shell.run(`${aspen} doctor --data data || echo "exit $?"`);
  expect(report).toContain("not examined: the log is in a backend of your own");
  expect(report).toContain("exit 3");
  expect(await shell.run(main)).toContain("run 2");
});

test("the guide's node of NodeBuilder serves a client with the same transport", SLOW, async () => {
  expect(await shell.run(`${node} backend.ts build`)).toContain("hello");
});

test("the guide's snapshot reaches the follower's disk in each of two runs", SLOW, async () => {
  writeFileSync(join(directory, "counter.ts"), programsOf("own-state-machine.md").at(-1) ?? "");
  expect(await shell.run(`${node} counter.ts && ${node} counter.ts`)).toContain("5\n10");
});
