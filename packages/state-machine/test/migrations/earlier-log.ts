import type { LogEntry } from "@aspenjs/ports";
import { LogScript } from "../../src/testing/index.ts";
import { boundSet, grantOf } from "../../src/testing/commands.ts";

/**
 * The log from which commit 3bad1855 made the states in `saved-changes.tar.gz`, with a flush after each round. It must not
 * change. Each state was copied while its machine ran:
 *
 * - `appended`: flushes that follow each other in one file;
 * - `saved-again`: a first file without rows, and later flushes that repeat the older rows;
 * - `merging`: in the middle of a merge, so that the state file has entries that are newer than its position.
 */
export function earlierRounds(): readonly (readonly LogEntry[])[] {
  const log = new LogScript();
  const setAll = (value: string) => Array.from({ length: 30 }, (_, item) => log.set(`grüße/${item}`, value));
  const rounds = [
    [...setAll("old"), log.write(grantOf(7)), log.write(boundSet("bound", 7))],
    [...setAll("new"), log.write({ kind: "delete", key: "grüße/3" }), log.write(boundSet("also bound", 7))],
  ];
  for (let round = 0; round < 8; round += 1) {
    rounds.push([log.set("busy", `${round}`.repeat(2_500)), log.set(`added/${round}`, "v")]);
  }
  return rounds;
}
