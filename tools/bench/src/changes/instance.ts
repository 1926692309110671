/** A process that opens and closes one node, and reports the time of `open` and the peak of its memory. */
import { offer } from "../harness/child-program.ts";
import { openInstalled } from "../harness/installed-aspen.ts";
import { ownPeakMib } from "../harness/process-usage.ts";
import type { LastWrite } from "./two-days.ts";

export type Instance = { open: typeof open };

offer({ open });

/** @param lastWrite a write that the opened node must contain */
async function open(project: string, options: object, lastWrite: LastWrite | undefined) {
  const startMs = performance.now();
  await using aspen = await openInstalled(project, { ...options, onWaiting() {} });
  const outcome = { seconds: (performance.now() - startMs) / 1_000, peakMib: ownPeakMib() };
  if (lastWrite === undefined) return outcome;
  const { entry } = await aspen.get({ key: lastWrite.key });
  if (entry?.modRevision !== lastWrite.modRevision) throw new Error("the restore has ended before the last change");
  return outcome;
}
