import { test } from "vitest";
import { huntCanaries } from "../src/canary-hunt.ts";
import { targetPlaces } from "../src/discovery.ts";

test.concurrent.for(targetPlaces())("$name finds all of its planted bugs", async (place, { expect }) => {
  const hunts = await huntCanaries([place], { seconds: 60, seed: 1 });
  expect(hunts).not.toEqual([]);
  const advice = `check that the change is still a bug, give the target a seed near it, and try: pnpm tool fuzz ${place.name} --canaries`;
  expect(
    hunts.filter(({ outcome }) => outcome.kind !== "found"),
    advice,
  ).toEqual([]);
});
