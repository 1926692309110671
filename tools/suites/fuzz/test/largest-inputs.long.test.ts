import { expect, test } from "vitest";
import { loadTarget, targetPlaces } from "../src/discovery.ts";
import { Examiner } from "../src/examiner.ts";
import { extremes } from "../src/extremes.ts";
import { hangsUncounted } from "../src/uncounted-hang.ts";

test.each(targetPlaces())("$name: the largest inputs", async (place) => {
  const target = await loadTarget(place);
  const examiner = new Examiner(target);
  for (const input of extremes(target.frameBytesMax, target.seeds()[0] ?? new Uint8Array())) {
    const findings = examiner.examine([input]).filter(({ kind }) => kind !== "hang" || hangsUncounted(place, input));
    expect(findings.map(({ kind, message }) => `${kind}: ${message}`)).toEqual([]);
  }
});
