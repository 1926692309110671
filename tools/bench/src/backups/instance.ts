/** A process that opens a node, does one task, and reports its time and the peak of its memory. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { inBatches } from "../harness/callers.ts";
import { offer } from "../harness/child-program.ts";
import { openInstalled } from "../harness/installed-aspen.ts";
import { ownPeakMib } from "../harness/process-usage.ts";

export type Instance = { run: typeof run };

export interface Assignment {
  readonly task: "fill" | "open" | "backup" | "restore";
  readonly project: string;
  readonly directory: string;
  readonly to: string;
  readonly megabytes: number;
}

const VALUE_BYTES = 1_000;
const POLL_MS = 50;

offer({ run });

async function run({ task, project, directory, to, megabytes }: Assignment) {
  const count = (megabytes * 1_000_000) / VALUE_BYTES;
  const backups = task === "backup" || task === "restore" ? { to, restore: "latest" } : undefined;
  const startMs = performance.now();
  await using aspen = await openInstalled(project, { directory, backups, callDeadlineMs: 120_000 });
  if (task === "fill") {
    const pairOf = (position: number) => ({ key: String(position).padStart(8, "0"), value: randomBytes(VALUE_BYTES) });
    await inBatches({ count, size: 500 }, (positions) =>
      aspen.store.write({ kind: "setMulti", pairs: positions.map(pairOf) }),
    );
  }
  if (task === "backup") {
    while ((await aspen.checkState({ withDetails: true })).details?.backups?.ageMs === undefined) await sleep(POLL_MS);
  }
  const outcome = { seconds: (performance.now() - startMs) / 1_000, peakMib: ownPeakMib() };
  if ((await aspen.count("")) !== count) throw new Error(`keys are missing after the ${task}`);
  return outcome;
}
