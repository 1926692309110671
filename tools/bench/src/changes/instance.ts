/** A process that opens and closes one node, and reports the time of `open` and the peak of its memory. */
import { answerOrders } from "../harness/child-program.ts";
import { openInstalled } from "../harness/installed-aspen.ts";
import type { LastWrite } from "./two-days.ts";

export interface Order {
  readonly project: string;
  readonly options: object;
  /** The write that the node must have. */
  readonly lastWrite: LastWrite | undefined;
}

export interface Outcome {
  readonly seconds: number;
  readonly peakMib: number;
}

answerOrders(async ({ project, options, lastWrite }: Order): Promise<Outcome> => {
  const startMs = performance.now();
  await using aspen = await openInstalled(project, { ...options, onWaiting() {} });
  const outcome = { seconds: (performance.now() - startMs) / 1_000, peakMib: process.resourceUsage().maxRSS / 1_024 };
  if (lastWrite === undefined) return outcome;
  const { entry } = await aspen.get({ key: lastWrite.key });
  if (entry?.modRevision !== lastWrite.modRevision) throw new Error("the restore has ended before the last change");
  return outcome;
});
