import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryHost } from "./memory-host.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "aspen-completion-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Writes the script for a shell. @returns its file */
async function scriptFor(shell: string): Promise<string> {
  const { exitCode, output } = await new MemoryHost().run("completion", shell);
  expect(exitCode).toBe(0);
  const file = join(directory, "_aspen");
  writeFileSync(file, output);
  return file;
}

const run = (shell: string, words: readonly string[]): string[] =>
  execFileSync(shell, words, { encoding: "utf8", env: { ...process.env, HOME: directory } }).split(/\s+/);
const without = (shell: string): boolean => spawnSync(shell, ["--version"]).error !== undefined;

/** What is typed, the word under the cursor last; some of the offers; and what is not offered. */
const CASES = [
  [["kv", ""], ["get", "put", "import"], "up"],
  [["k"], ["kv"], "up"],
  [["get", "--pre"], ["--prefix"], "--file"],
  [["-o", "json", "kv", "import", "a", "--from", ""], ["etcd", "consul"], "--from"],
  [["kv", "get", "-o", ""], ["table", "jsonl"], "get"],
] as const;

test.skipIf(without("bash"))("bash completes commands, options and choices", async () => {
  const file = await scriptFor("bash");
  for (const [words, offers, other] of CASES) {
    const line = words.map((word) => `'${word}'`).join(" ");
    const code = `source ${file}; COMP_WORDS=(aspen ${line}); COMP_CWORD=${words.length}; _aspen; echo "\${COMPREPLY[@]}"`;
    const offered = run("bash", ["--norc", "-euc", code]);
    expect(offered).toEqual(expect.arrayContaining([...offers]));
    expect(offered).not.toContain(other);
  }
});

test.skipIf(without("zsh"))("zsh completes commands, options and choices", async () => {
  const file = await scriptFor("zsh");
  for (const [words, offers, other] of CASES) {
    // Functions of the completion system, which needs a terminal, only print what they get.
    const code = `compdef() { :; }; compadd() { print -l -- "$@"; }; _files() { :; }
      _describe() { print -l -- "\${(@)\${(@P)@[-1]}%%:*}"; }
      source ${file}; words=(aspen ${words.map((word) => `'${word}'`).join(" ")}); CURRENT=${words.length + 1}
      PREFIX='${words.at(-1)}'; _aspen`;
    const offered = run("zsh", ["-fc", code]);
    expect(offered).toEqual(expect.arrayContaining([...offers]));
    expect(offered).not.toContain(other.startsWith("--") || words.at(-1) !== "" ? "(nothing)" : other);
  }
});

test.skipIf(without("fish"))("fish completes commands, options and choices", async () => {
  const file = await scriptFor("fish");
  for (const [words, offers, other] of CASES) {
    const offered = run("fish", ["-c", `source ${file}; complete -C "aspen ${words.join(" ")}"`]);
    expect(offered).toEqual(expect.arrayContaining([...offers]));
    expect(offered).not.toContain(other);
  }
});
