/** Where two names mean nearly the same, readers meet one. The other keeps working, and only the reference lists it. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";

const GUIDES = [
  "README.md",
  "docs/*.md",
  "docs/{guides,operations}/*.md",
  "examples/*.{md,ts}",
  "examples/*/*.{md,ts,yaml}",
];
const HELP = ["apps/cli/src/**/*.ts"];
const MESSAGES = ["packages/cluster/src/membership/**/*.ts", "packages/embedded/src/{.,system}/*.ts"];

const NAMES: [preferred: string, retired: RegExp, places: string[]][] = [
  ["getMany", /\bgetMulti\b/, GUIDES],
  ["scanAll", /\bscanPages\b/, GUIDES],
  ["count", /\bcounts\(/, GUIDES],
  ["voters", /\bfoundingNodes\b/, GUIDES],
  ["mdns", /\blibp2pMdns\b|--libp2p-mdns/, GUIDES],
  ["deadlineMs", /signal: AbortSignal\.timeout/, ["docs/guides/*.md"]],
  [
    "the main name of a command",
    /\baspen (?:\w+ list|kv (?:ls|keys|rm|delete|set)|queue (?:del|remove|get|promote)|lease timetolive)\b/,
    [...GUIDES, ...HELP],
  ],
  ["instance", /\bcop(?:y|ies) of (?:your|the|a) (?:service|program|app)/, GUIDES],
  // This pattern finds the word in a string, and skips comments.
  ["instance in messages", /^\s*(?![\s/*]).*["'`].* cop(?:y|ies)\b/, MESSAGES],
];

test.each(NAMES)("texts say %s", (_preferred, retired, places) => {
  const found = places.flatMap((place) => {
    const files = globSync(place, { cwd: ROOT_DIRECTORY }).filter((file) => !file.endsWith(".test.ts"));
    expect(files, place).not.toEqual([]);
    return files.flatMap((file) => {
      const lines = readFileSync(join(ROOT_DIRECTORY, file), "utf8").split("\n");
      return lines.filter((line) => retired.test(line)).map((line) => `${file}: ${line}`);
    });
  });
  expect(found).toEqual([]);
});
