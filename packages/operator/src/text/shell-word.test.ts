import { execFileSync } from "node:child_process";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { expect, test } from "vitest";
import { shellWord } from "./shell-word.ts";

// Windows has no `sh`.
test.skipIf(IS_WINDOWS)("a path is one word of a shell with any characters", () => {
  for (const path of ["/home/me/.aspen/ticket", '/tmp/it\'s a $HOME "dir"', "/tmp/a`b\\c;&*", shellWord("/a b")]) {
    expect(execFileSync("sh", ["-c", `printf %s ${shellWord(path)}`], { encoding: "utf8" })).toBe(path);
  }
});
