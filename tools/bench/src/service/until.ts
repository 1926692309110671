import { setTimeout as sleep } from "node:timers/promises";
import { sampleOf, type Sample } from "./open-loop.ts";

const LOOK_PAUSE_MS = 100;
const WAIT_MS_MAX = 300_000;

/**
 * Waits for the end of a background task. An overloaded node may fail to answer, which must not end the measurement.
 * @returns the looks that have failed, and one more failure if the task has not ended in time
 */
export async function until(goal: string, isReached: () => Promise<boolean>): Promise<Sample[]> {
  const kind = `waiting until ${goal}`;
  const failed: Sample[] = [];
  let isDone = false;
  const send = async (): Promise<void> => void (isDone = await isReached());
  for (const endMs = performance.now() + WAIT_MS_MAX; performance.now() < endMs; await sleep(LOOK_PAUSE_MS)) {
    const look = await sampleOf({ kind, send });
    if (look.failure !== undefined) failed.push(look);
    if (isDone) return failed;
  }
  return [...failed, { kind, latencyMs: WAIT_MS_MAX, failure: "given up" }];
}
