/**
 * Where two names mean nearly the same, the guides use only one. The other keeps working, and only the reference lists it.
 * This is a test and not a lint rule, because Oxlint reads neither Markdown nor YAML.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { COMMAND_ALIAS } from "./lint-rules/retired-names.ts";

const GUIDES = [
  "README.md",
  "docs/*.md",
  "docs/{guides,operations}/*.md",
  "examples/*.{md,ts}",
  "examples/*/*.{md,ts,yaml}",
];

const NAMES: [preferred: string, retired: RegExp, places: string[]][] = [
  ["getMany", /\bgetMulti\b/, GUIDES],
  ["scanAll", /\bscanPages\b/, GUIDES],
  ["count", /\bcounts\(/, GUIDES],
  ["voters", /\bfoundingNodes\b/, GUIDES],
  ["mdns", /\blibp2pMdns\b|--libp2p-mdns/, GUIDES],
  ["deadlineMs", /signal: AbortSignal\.timeout/, ["docs/guides/*.md"]],
  ["the main name of a command", COMMAND_ALIAS, GUIDES],
  ["instance", /\bcop(?:y|ies) of (?:your|the|a) (?:service|program|app)/, GUIDES],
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
