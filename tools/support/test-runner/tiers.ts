/** The suffix of a test file is its tier. CONTRIBUTING.md says what belongs in each. */
import { globSync } from "node:fs";
import { basename } from "node:path";

export const TIERS = ["unit", "system", "long", "search", "exhaustive"] as const;
export type Tier = (typeof TIERS)[number];

/** The environment variable that limits a run to the tests of one package. Its value is a folder such as `packages/ports`. */
export const FOLDER_VARIABLE = "ASPEN_TEST_FOLDER";

/** A test file without the suffix of another tier is a unit test, so that no file is left out. */
export function tierOf(file: string): Tier {
  return TIERS.find((tier) => file.endsWith(`.${tier}.test.ts`)) ?? "unit";
}

/** Returns the test files of a tier, sorted and relative to the root. */
export function filesOfTier(root: string, tier: Tier, folder = "{packages,apps,tools}"): string[] {
  const exclude = (path: string): boolean => ["node_modules", "dist"].includes(basename(path));
  return globSync(`${folder}/**/*.test.ts`, { cwd: root, exclude })
    .filter((file) => tierOf(file) === tier)
    .map((file) => file.replaceAll("\\", "/"))
    .toSorted();
}
