import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { killReceivers } from "./killed-receiver.ts";

test("WX5, WS5: a receiver that is killed ten times fetches at most 1 MiB again each time", async () => {
  await searchSeeds((seed) => killReceivers(seed, 10, 100_000_000));
});
