/** A process that opens a node, does one task, and reports its time and the peak of its memory. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { inBatches } from "../harness/callers.ts";
import { answerOrders } from "../harness/child-program.ts";
import { openInstalled } from "../harness/installed-aspen.ts";

export interface Order {
  readonly task: "fill" | "open" | "backup" | "restore";
  readonly project: string;
  readonly directory: string;
  readonly to: string;
  readonly megabytes: number;
}

export interface Outcome {
  readonly seconds: number;
  readonly peakMib: number;
}

const VALUE_BYTES = 1_000;
const POLL_MS = 50;

answerOrders(async ({ task, project, directory, to, megabytes }: Order): Promise<Outcome> => {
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
  const outcome = { seconds: (performance.now() - startMs) / 1_000, peakMib: process.resourceUsage().maxRSS / 1_024 };
  if ((await aspen.count("")) !== count) throw new Error(`keys are missing after the ${task}`);
  return outcome;
});
