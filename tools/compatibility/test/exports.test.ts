import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { readWorkspace, SOURCE_CONDITION } from "../../workspace/workspace.ts";
import { releasedEntries, RELEASES } from "./releases.ts";

const EXPORT_LIST = /export (?:type )?\{(?<names>[^}]*)\}/g;

/** Names in the export lists of an index file, which holds nothing else. */
function exportedNames(index: string): Set<string> {
  const lists = [...index.matchAll(EXPORT_LIST)].flatMap(({ groups }) => (groups?.["names"] ?? "").split(","));
  return new Set(
    lists.map(
      (item) =>
        item
          .trim()
          .replace(/^type /, "")
          .split(" as ")
          .at(-1) ?? "",
    ),
  );
}

function indexOf(entryPoint: string): string {
  for (const { directory, manifest } of readWorkspace()) {
    for (const [subpath, target] of Object.entries(manifest.exports ?? {})) {
      if (`${manifest.name}${subpath.slice(1)}` !== entryPoint || typeof target === "string") continue;
      return readFileSync(`${directory}/${target[SOURCE_CONDITION]}`, "utf8");
    }
  }
  throw new Error(`no package has the entry point ${entryPoint}`);
}

describe.each(RELEASES)("release %s: entry points still export", (release) => {
  test.each(releasedEntries(release))("%s", (entryPoint, { values, types }) => {
    const names = exportedNames(indexOf(entryPoint));
    expect([...values, ...types].filter((name) => !names.has(name))).toEqual([]);
  });
});
