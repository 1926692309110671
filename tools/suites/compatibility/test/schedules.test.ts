import { readFileSync } from "node:fs";
import { coordinate } from "@aspenjs/coordination";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { createSystemClock } from "@aspenjs/runtime/system";
import { describe, expect, test } from "vitest";
import { releasedFile } from "./releases.ts";

/** A schedule, and what a worker of the release that stored it has made of it. Times are in ISO 8601. */
interface Sample {
  /** The value of the schedule's key: a line with its settings, and a line with its job. */
  readonly stored: string;
  /** The time on the worker's clock. It adds a job for every occurrence up to then. */
  readonly until: string;
  readonly runs: readonly string[];
  /** The first occurrence after `until`, or `null` if there is none. */
  readonly next: string | null;
}

const KEY = "coordination/queue/q/schedules/s";
/** Release 0.4.0 dropped this run, whose time of day the clocks skip until midnight. Release 0.5.0 has it. */
const SKIPPED_DAY = { name: "30 23 * * * in America/Nuuk until 2027-03-30T00:00:00Z", run: "2027-03-28T01:00:00Z" };

const textOf = (atMs: number): string => new Date(atMs).toISOString().replace(".000", "");

function samplesOf(release: string): [name: string, sample: Sample][] {
  const samples = JSON.parse(readFileSync(releasedFile(release, "schedules.json"), "utf8")) as Sample[];
  return samples.map((sample) => {
    const { cron, timeZone } = JSON.parse(sample.stored.split("\n")[0] ?? "") as { cron: string; timeZone: string };
    return [`${cron} in ${timeZone} until ${sample.until}`, sample];
  });
}

async function run({ stored, until }: Sample): Promise<Pick<Sample, "runs" | "next">> {
  const store = createMemoryKeyValueStore();
  await store.write({ kind: "set", key: KEY, value: new TextEncoder().encode(stored) });
  const untilMs = Date.parse(until);
  await using coordination = coordinate(store, { clock: { ...createSystemClock(), wallMs: () => untilMs } });
  const queue = coordination.queue("q");
  const runs: string[] = [];
  queue.work((_, { scheduledAtMs = 0 }) => void runs.push(textOf(scheduledAtMs)));
  const nextMs = async () => (await queue.schedules())[0]?.nextAtMs ?? Infinity;
  await expect.poll(nextMs, { interval: 1 }).toBeGreaterThan(untilMs);
  await queue.untilEmpty();
  const atMs = await nextMs();
  return { runs, next: atMs === Infinity ? null : textOf(atMs) };
}

describe.each(["0.4.0", "0.5.0", "0.6.0", "0.7.0"])(
  "a schedule that release %s has stored runs at the same times",
  (release) => {
    test.each(samplesOf(release))("%s", async (name, sample) => {
      const dropped = release === "0.4.0" && name === SKIPPED_DAY.name ? [SKIPPED_DAY.run] : [];
      expect(await run(sample)).toEqual({ runs: [...sample.runs, ...dropped].toSorted(), next: sample.next });
    });
  },
);
