import type { KeyRange, KeyValueStore } from "@aspenjs/kv";
import { progressRequest } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";

/** Waiting longer than this is pointless, because the node sends its regular progress notice every second. */
const DEADLINE_MS = 1_000;

/**
 * Makes the node send a progress notice with the current revision to all watches of this client now. A failure is
 * ignored, because the watches then get the regular notice within a second.
 */
export async function askForProgress(store: KeyValueStore, range: KeyRange): Promise<void> {
  try {
    const watch = await store.watch(progressRequest(range), { deadlineMs: DEADLINE_MS });
    await watch.close();
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
  }
}
