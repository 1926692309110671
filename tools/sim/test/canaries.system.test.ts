import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { plant } from "@aspenjs/canary";
import { expect, test } from "vitest";
import { CANARIES } from "../src/canaries.ts";
import { searchCanaries } from "../src/canary-search.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

test("every planted bug fits its file", () => {
  for (const canary of CANARIES) {
    const source = readFileSync(join(root, canary.file), "utf8");
    expect(() => plant(canary, source), canary.name).not.toThrow();
  }
});

test("a search finds a planted bug, and names the checker", async () => {
  // Nearly every seed finds it, so the test does not depend on what a particular seed does.
  const chosen = CANARIES.filter(({ name }) => name === "barrier-opens-early");
  const [search] = await searchCanaries(chosen, { seedsMax: 20, workerCount: 1 });
  expect(search?.found?.violation?.checker).toBe("barrier");
});
