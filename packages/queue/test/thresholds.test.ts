import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

/** These numbers are facts of the stored format, and not choices. */
const OF_THE_FORMAT = new Set(["OWN_ITEMS", "CLAIMED_VERSION", "OWN_ROUND_TRIP_MOVES"]);

const cwd = join(import.meta.dirname, "..");
const namesIn = (text, pattern) => new Set(Array.from(text.matchAll(pattern), ([, name]) => name));
const read = (path) => readFileSync(join(cwd, path), "utf8");

test("the specification names each timer and threshold of steps and workers, and no other", () => {
  const sources = globSync(["src/worker/**/*.ts", "../steps/src/**/*.ts"], { cwd }).filter(
    (path) => !path.endsWith(".test.ts"),
  );
  const constants = namesIn(sources.map(read).join("\n"), /^(?:export )?const ([A-Z_]+) = \d/gm);
  const [, section] = read("SPEC.md").split("## Timers and thresholds");
  expect(namesIn(section, /`([A-Z_]+)`/g)).toEqual(constants.difference(OF_THE_FORMAT));
});
