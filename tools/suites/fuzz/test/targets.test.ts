/** Every target with the checks of `pnpm tool fuzz`, a fixed seed and a few inputs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { plant } from "@aspenjs/canary";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { loadTarget, ROOT_DIRECTORY, targetPlaces } from "../src/discovery.ts";
import { Examiner } from "../src/examiner.ts";
import type { Finding } from "../src/finding.ts";
import { nextInput } from "../src/next-input.ts";
import { regressionsOf } from "../src/regressions.ts";
import { SeededRandom } from "../src/seeded-random.ts";
import { hangsUncounted } from "../src/uncounted-hang.ts";

const SEED = 20_261_123;
const MUTATED_INPUTS = 50;
const VALUES = 20;

const targets = await Promise.all(
  targetPlaces().map(async (place) => ({ name: place.name, place, target: await loadTarget(place) })),
);

test("there are targets", () => {
  expect(targets.length).toBeGreaterThan(50);
});

test("every planted bug fits its source", () => {
  for (const canary of targets.flatMap(({ target }) => target.canaries)) {
    const source = readFileSync(join(ROOT_DIRECTORY, canary.file), "utf8");
    expect.soft(() => plant(canary, source), canary.name).not.toThrow();
  }
});

describe.each(targets)("$name", ({ name, place, target }) => {
  const examiner = new Examiner(target);
  const seeds = target.seeds();

  function expectNothing(inputs: readonly Uint8Array[]): void {
    const findings = examiner.examine(inputs);
    // A test runner's way of importing makes a decoder several times as slow.
    const isSlowHere = ({ kind, input }: Finding): boolean => kind === "hang" && !hangsUncounted(place, input);
    const finding = findings.find((each) => !isSlowHere(each));
    if (finding === undefined) {
      // The inputs after one that hangs were not examined.
      const slow = findings.find(({ kind }) => kind === "hang");
      return slow && expectNothing(inputs.slice(inputs.indexOf(slow.input) + 1));
    }
    const hex = Buffer.from(finding.input.subarray(0, 512)).toString("hex");
    throw new Error(
      `${finding.kind}: ${finding.message}\ninput: ${hex}\nsearch on: pnpm tool fuzz ${name} --seed ${SEED}`,
    );
  }

  test("accepts what its encoder wrote", () => {
    expect(seeds.some((seed) => target.decode(seed).kind === "value")).toBe(true);
    expectNothing(seeds);
  });

  test("passes the inputs that once failed", () => {
    for (const { file, bytes } of regressionsOf(place)) {
      expect(examiner.examine([bytes]), file).toEqual([]);
    }
  });

  test("passes mutated inputs", () => {
    const random = new SeededRandom(SEED);
    expectNothing(Array.from({ length: MUTATED_INPUTS }, () => nextInput(target, { seeds, found: [] }, random)));
  });
});

const withValues = targets.flatMap(({ name, target }) => {
  return target.values === undefined ? [] : [{ name, target, values: target.values }];
});

test.each(withValues)("$name gives values back as they were", async ({ target, values }) => {
  const examiner = new Examiner(target);
  const property = fc.property(values, (value) => {
    expect(examiner.examineValue(value)).toBeUndefined();
  });
  await fc.assert(property, { seed: SEED, numRuns: VALUES });
});
