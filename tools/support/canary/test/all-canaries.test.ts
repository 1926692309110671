/** The searches for planted bugs run only before a release. This test notices at once that a bug no longer fits. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { plant, type Canary } from "../src/canary.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const files = globSync("{packages,apps,tools/*}/*/{src,test}/**/*canaries.ts", { cwd: ROOT }).toSorted();

test("the files with planted bugs are found", () => {
  expect(files).toContain(join("tools/suites/sim/src/canaries.ts"));
});

test.each(files)("each planted bug of %s fits its source", async (file) => {
  const exported = (await import(pathToFileURL(join(ROOT, file)).href)) as Record<string, Canary | Canary[]>;
  const canaries = Object.values(exported).flat();
  expect(canaries).not.toEqual([]);
  for (const canary of canaries) {
    const source = readFileSync(join(ROOT, canary.file), "utf8");
    expect.soft(() => plant(canary, source), canary.name).not.toThrow();
  }
});
