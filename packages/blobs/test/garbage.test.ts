import { test } from "vitest";
import { collectBesideWorkers } from "./garbage.ts";

test("WG1, WG2: collections alongside other work remove exactly what nothing protects", async () => {
  for (let seed = 1; seed <= 5; seed += 1) await collectBesideWorkers(seed);
});
