import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { commandTree, distinctExamples, withoutExample } from "../src/help-tree.ts";
import { lineOf, runExample } from "../src/scene.ts";
import { Shell } from "../src/shell.ts";

const HELP: Readonly<Record<string, string>> = {
  tool: `Commands:
  put|set <key>   a summary that
                  wraps
  new             has no example of its own
  help [command]  display help

Examples:
  tool put a  # a remark`,
  "tool put": "Examples:\n  tool put a\n  tool put '#'\n\n  # above\n  # it\n  tool put \\\n    b\n",
  "tool new": "Examples:\n  tool put a\n",
};

test("the tree has every command, and names those that no example calls", async () => {
  const tree = await commandTree("tool", (command) => Promise.resolve(HELP[command] ?? ""));
  expect(tree.map(({ command }) => command)).toEqual(["tool", "tool put", "tool new"]);
  expect(withoutExample(tree)).toEqual(["tool new"]);
  expect(distinctExamples(tree)).toEqual([
    { line: "tool put a", remark: "a remark" },
    { line: "tool put '#'", remark: "" },
    { line: "tool put b", remark: "above it" },
  ]);
});

test("an example stays on this machine and in its scene", () => {
  const replaced = (line: string): string => lineOf({ line, remark: "" }, []);
  expect(replaced("tool --data /var/lib/a --listen 127.0.0.1:1")).toBe("tool --data ./var/lib/a --listen 127.0.0.1:1");
  for (const line of [
    "tool --to 10.0.0.1:7600",
    "tool https://example.org",
    "tool > /usr/a",
    "tool --to host.example:7600",
  ]) {
    expect(() => replaced(line)).toThrow("replace that in a note");
  }
});

test.each([
  ["false | cat", "ended with 1"],
  ["echo '(node:1) ExperimentalWarning: a feature' >&2", "a report of Node.js"],
])("the example %s fails", async (line, reason) => {
  const shell = new Shell(tmpdir(), { PATH: process.env["PATH"] });
  await expect(runExample(shell, { line, remark: "" }, [])).rejects.toThrow(reason);
});
