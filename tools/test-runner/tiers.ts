/** The suffix of a test file is its tier. CONTRIBUTING.md says what belongs in each. */
import { globSync } from "node:fs";
import { basename } from "node:path";

export const TIERS = ["unit", "system", "long", "search", "exhaustive"] as const;
export type Tier = (typeof TIERS)[number];

/** The environment variable that limits a run to the tests of one package. Its value is a folder such as `packages/api`. */
export const FOLDER_VARIABLE = "ASPEN_TEST_FOLDER";

/**
 * Returns the test files of a tier, sorted and relative to the root. A file without the suffix of another tier is a
 * unit test, so that no file is left out.
 */
export function filesOfTier(root: string, tier: Tier, folder = "{packages,apps,tools}"): string[] {
  const exclude = (path: string): boolean => ["node_modules", "dist"].includes(basename(path));
  return globSync(`${folder}/**/*.test.ts`, { cwd: root, exclude })
    .filter((file) => tier === (TIERS.find((other) => file.endsWith(`.${other}.test.ts`)) ?? "unit"))
    .map((file) => file.replaceAll("\\", "/"))
    .toSorted();
}
