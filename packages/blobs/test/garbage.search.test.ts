import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { collectBesideWorkers } from "./garbage.ts";

test("WG1, WG2: collections alongside other work remove exactly what nothing protects", async () => {
  await searchSeeds(collectBesideWorkers);
});
