import { AspenError } from "@aspenjs/runtime";
import type { KeyRange } from "../../entries/key-range.ts";
import type { KeyValueStore } from "../../key-value-store.ts";
import { progressRequest } from "../../watches/immediate-progress.ts";

/** By then the node has sent its regular notice. */
const DEADLINE_MS = 1_000;

/** Lets the watches of the store's client learn the current revision now. A refusal only costs them that second. */
export async function askForProgress(store: KeyValueStore, range: KeyRange): Promise<void> {
  try {
    const watch = await store.watch(progressRequest(range), { deadlineMs: DEADLINE_MS });
    await watch.close();
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
  }
}
