import { rm } from "node:fs/promises";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { killWhileApplying, killWhileInstalling, newDonor } from "./killed-process.ts";

const KILLS_PER_DIRECTORY = 4;
const APPLYING_MS_MAX = 60;

test("a process that is killed at any moment leaves the state of a replay", async () => {
  const donor = await newDonor();
  const counts = { old: 0, installed: 0 };
  // Follows the duration of an installation on this machine, so that many kills come close to its end.
  let installingMs = 300;
  await searchSeeds(async (seed) => {
    const random = new SeededRandom(seed);
    await killWhileApplying(
      seed,
      Array.from({ length: KILLS_PER_DIRECTORY }, () => random.below(APPLYING_MS_MAX)),
    );
    const left = await killWhileInstalling(seed, installingMs, donor);
    counts[left] += 1;
    installingMs *= (left === "old" ? 2 : 0.6) * (0.9 + random.below(20) / 100);
  });
  console.log(`killed while installing: ${counts.old} old states, ${counts.installed} installed ones`);
  await rm(donor, { recursive: true });
});
