/** Lets one call of the system fail while a log of many small segments is written, and opens what is left. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { straceProblem, traceProgram } from "../strace-program.ts";
import { openSegments } from "../temporary-log.ts";

const BATCHES = 40;
const SEGMENT_BYTES = 20_000;
const CALLS = ["pwrite64", "writev", "fsync", "fdatasync", "rename"];
const ERRORS = ["ENOSPC", "EIO"];
const problem = straceProblem();
if (problem !== undefined) console.log(`failing calls skipped: ${problem}`);

async function failOnce(seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const pick = (names: readonly string[]): string => names[random.below(names.length)] ?? "";
  const call = pick(CALLS);
  // A disk that is full stays so. A failed sync may be followed by one that succeeds.
  const error = pick(ERRORS);
  const when = `${1 + random.below(call === "pwrite64" ? BATCHES : 12)}${error === "ENOSPC" ? "+" : ""}`;
  const where = `seed ${seed}: ${call} number ${when} fails with ${error}`;
  const directory = await mkdtemp(join(tmpdir(), "aspen-log-"));
  try {
    const log = join(directory, "log");
    const { lines } = traceProgram("append-batches", [log, String(BATCHES), "segments", String(SEGMENT_BYTES)], {
      directory,
      strace: ["-e", `trace=${call}`, "-e", `inject=${call}:error=${error}:when=${when}`],
    });
    const acknowledged = Number(lines.findLast((line) => line.startsWith("done"))?.slice("done ".length) ?? 0);
    const faults = lines.filter((line) => line.startsWith("fault"));
    expect(faults.length, where).toBe(lines[0] === "opened" ? BATCHES - acknowledged / 2 : 0);
    const store = await openSegments(log);
    expect([acknowledged, acknowledged + 2], where).toContain(store.state.last.index);
    expect(await store.verify(), where).toMatchObject({ kind: "intact" });
    expect(await store.append({ entries: [], hardState: { term: 9, vote: 1 } }), where).toEqual({ kind: "done" });
    await store.close();
    await (await openSegments(log)).close();
  } finally {
    await rm(directory, { recursive: true, maxRetries: 5 });
  }
}

test.skipIf(problem !== undefined)(
  "after any failed call the log is refused or open, and has every acknowledged batch",
  async () => {
    await searchSeeds(failOnce);
  },
);
