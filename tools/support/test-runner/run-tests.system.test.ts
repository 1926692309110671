/** Runs the runner, with the configuration of this repository, on tests that are written to fail. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { runCommand } from "../helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../helpers/workspace.ts";
import { RETRY_MARK } from "./set-up.ts";
import { TIERS } from "./tiers.ts";

/** `attempt()` counts its calls in a file, so that a repetition in any process shows. */
const HEAD = `import { appendFileSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { setUp } from ${JSON.stringify(join(import.meta.dirname, "set-up.ts"))};
const attempt = (name) => (appendFileSync(name, "."), readFileSync(name).length);
const timeOut = () => { throw new DOMException("too slow", "TimeoutError"); };
`;

function createProject(files: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), "aspen-runner-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, "tools"));
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(join(ROOT_DIRECTORY, "node_modules/vitest"), join(cwd, "node_modules/vitest"), "junction");
  const config = JSON.stringify(join(ROOT_DIRECTORY, "vitest.config.ts"));
  writeFileSync(join(cwd, "vitest.config.mts"), `import { configOf } from ${config};\nexport default configOf(".");`);
  for (const [name, code] of Object.entries(files)) writeFileSync(join(cwd, "tools", `${name}.test.ts`), HEAD + code);
  const run = async (...words: string[]) => {
    const env = { ASPEN_SEARCH_SEED: "" };
    const runner = join(import.meta.dirname, "run-tests.ts");
    const { exitCode, output } = await runCommand(process.execPath, [runner, ...words], { cwd, env });
    const lines = stripVTControlCharacters(output).trim().split("\n");
    return { exitCode, lines, result: lines.at(-1) };
  };
  return { cwd, run, attempts: (name: string) => readFileSync(join(cwd, name)).length };
}

test("a test that violates a guarantee in one run of two fails the run, in every tier", async () => {
  const racy = (tier: string) => `test("no write is lost", () => expect(attempt("${tier}") % 2).toBe(0));`;
  const { run, attempts } = createProject(Object.fromEntries(TIERS.map((tier) => [`race.${tier}`, racy(tier)])));
  expect(await run("--tier=all")).toMatchObject({ exitCode: 1, result: `0 passed, ${TIERS.length} failed` });
  expect(TIERS.map(attempts)).toEqual(TIERS.map(() => 1));
  expect(await run("--tier=system")).toMatchObject({ exitCode: 0, result: "1 passed, 0 failed" });
});

test("a test cannot ask for a second chance", async () => {
  const { run } = createProject({ race: `test("a", { retry: 1 }, () => expect(attempt("a")).toBe(2));` });
  expect(await run()).toMatchObject({ exitCode: 1, result: "0 passed, 1 failed" });
});

test("a time-out of a set-up is retried, and printed with the result", async () => {
  const { run, attempts } = createProject({
    slow: `test("a", () => setUp("a cluster", async () => attempt("a") === 1 && timeOut()));`,
  });
  const { exitCode, lines } = await run();
  expect(lines.slice(-2)).toEqual([`${RETRY_MARK}a cluster: too slow (tools/slow.test.ts)`, "1 passed, 0 failed"]);
  expect([exitCode, attempts("a")]).toEqual([0, 2]);
});

test("a second time-out, another error of a set-up, and a time-out after the set-up are not retried", async () => {
  const { run, attempts } = createProject({
    slow: `test("a", () => setUp("a cluster", async () => attempt("a") <= 2 && timeOut()));
      test("b", () => setUp("a cluster", async () => expect(attempt("b")).toBe(2)));
      test("c", async () => (await setUp("a cluster", async () => attempt("c"))) === 1 && timeOut());`,
  });
  expect(await run()).toMatchObject({ exitCode: 1, result: "0 passed, 3 failed" });
  expect(["a", "b", "c"].map(attempts)).toEqual([2, 1, 1]);
});

test("a skip is counted, and fails with --no-skips", async () => {
  const { run } = createProject({ root: `test("a", () => {}); test("b", ({ skip }) => skip("it needs root"));` });
  expect(await run()).toMatchObject({ exitCode: 0, result: "1 passed, 0 failed, 1 skipped" });
  expect(await run("--no-skips")).toMatchObject({ exitCode: 1, result: "1 passed, 1 failed" });
});

test("unit and system tests get the same seed in every run, and searches a new one", async () => {
  const noteSeed = (tier: string) => `test("a", () => appendFileSync("${tier}", process.env.ASPEN_SEARCH_SEED + " "));`;
  const tiers = ["unit", "system", "search"];
  const { cwd, run } = createProject(Object.fromEntries(tiers.map((tier) => [`seed.${tier}`, noteSeed(tier)])));
  for (const tier of [...tiers, "search"]) expect(await run(`--tier=${tier}`)).toMatchObject({ exitCode: 0 });
  const [unit, system, search = []] = tiers.map((tier) => readFileSync(join(cwd, tier), "utf8").trim().split(" "));
  expect([unit, system]).toEqual([["1"], ["1"]]);
  expect(new Set(search).size).toBe(2);
});
