import { rm } from "node:fs/promises";
import { test } from "vitest";
import { killWhileApplying, killWhileInstalling, newDonor } from "./killed-process.ts";

const SEED = 1;

test("a process that is killed while it applies leaves the state of a replay, with all flushed entries", () =>
  killWhileApplying(SEED, [20, 50]));

test("a process that is killed while it installs a snapshot leaves the whole old state or the whole new one", async () => {
  const donor = await newDonor();
  await killWhileInstalling(SEED, 30, donor);
  await rm(donor, { recursive: true });
});
