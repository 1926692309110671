import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { canaryLaunch, type Canary } from "@aspenjs/canary";
import { expect, test } from "vitest";

const PROGRAM = fileURLToPath(new URL("./programs/collect-garbage.ts", import.meta.url));
const SEEDS = "5";

const canaries: readonly Canary[] = [
  {
    name: "what becomes protected during a run is forgotten",
    file: "packages/blobs/src/store/blob-store.ts",
    find: "this.#collection?.mark(reference)",
    replace: "void reference",
  },
  {
    name: "children of sequences are not marked",
    file: "packages/blobs/src/store/garbage-collection.ts",
    find: "of await this.#sources.childrenOf(sequence)) this.#marked.add(hash)",
    replace: "of await this.#sources.childrenOf(sequence)) void hash",
  },
  {
    name: "tags protect even when they are gone",
    file: "packages/blobs/src/memory/memory-catalog.ts",
    find: "else this.#tags.delete(change.name);",
    replace: "",
  },
];

test.each(canaries)("WG1, WG2: the search finds this bug: $name", (canary) => {
  const { execArgv, env } = canaryLaunch(canary);
  const outcome = spawnSync(process.execPath, [...execArgv, ...process.execArgv, PROGRAM, SEEDS], {
    env: { ...process.env, ...env },
    encoding: "utf8",
  });
  expect(outcome.stderr).toMatch(/\(WG[12]\)/);
  expect(outcome.status).not.toBe(0);
});
