/** Removes the large values that no entry names, some time after the copy was opened or has changed (DV2 of SPEC.md). */
import { AspenError, type CancelTimer } from "@aspenjs/api";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { SharedDocument } from "../../document/shared-document.ts";
import { limits } from "../../limits.ts";
import type { IndexedDbValues } from "./indexeddb-values.ts";

/**
 * Runs until the document is closed, and then closes `values`.
 * @param catchUp resolves when the document has everything that any tab had made durable before the call
 */
export function collectValueGarbage(
  values: IndexedDbValues,
  document: SharedDocument,
  catchUp: () => Promise<void>,
): void {
  const { replica } = document;
  const clock = createSystemClock();
  let cancel: CancelTimer | undefined;
  const findNeeded = async (): Promise<ReadonlySet<string>> => {
    await catchUp();
    const position = replica.set.lastPosition;
    const needed = new Set(Array.from(document.references(), ({ hash }) => hash));
    // After a crash, an entry would be back if the one that has replaced it was not durable.
    if (position > replica.durablePosition) await replica.flush();
    return needed;
  };
  const collect = async (): Promise<void> => {
    cancel = undefined;
    try {
      replica.assertUsable();
      if (!(await values.keepOnly(findNeeded))) plan();
    } catch (error) {
      // The calls of the application report a storage that has failed. The garbage stays until the next run.
      if (!(error instanceof AspenError)) throw error;
    }
  };
  const plan = (): void => {
    if (!replica.news.isOver) cancel ??= clock.setTimer(limits.valueGarbageDelayMs, () => void collect());
  };
  const follow = async (): Promise<void> => {
    for (let { removedCount } = replica.set.blobs; !replica.news.isOver; await replica.news.next) {
      if (replica.set.blobs.removedCount !== removedCount) plan();
      ({ removedCount } = replica.set.blobs);
    }
    cancel?.();
    values.close();
  };
  // The entry of an added value may have been refused or replaced.
  values.onAdded = plan;
  plan();
  void follow();
}
