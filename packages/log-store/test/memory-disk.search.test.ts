import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { crashMemoryDisk } from "./memory-disk-crashes.ts";

test("random operations survive random crashes of a memory disk", async () => {
  await searchSeeds(crashMemoryDisk);
});
