/**
 * Removes the large values that no entry refers to, some time after the replica was opened or has changed. It runs only
 * while no tab is adding a value (DV2 of SPEC.md).
 */
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import type { SharedDocument } from "../../document/shared-document.ts";
import { limits } from "../../limits.ts";
import type { IndexedDbValues } from "./indexeddb-values.ts";

/** The first run comes soon, because every visit of a page may be short, but lets the page do its first reads. */
const FIRST_DELAY_MS = 250;

/** Collects unused large values until the document is closed or has failed, and then closes `values`. */
export async function collectValueGarbage(
  values: IndexedDbValues,
  document: SharedDocument,
  clock: Clock,
): Promise<void> {
  const { replica } = document;
  let cancel: CancelTimer | undefined = clock.setTimer(FIRST_DELAY_MS, () => void collect());
  // `inTurn` sees what all tabs have committed, and resolves only if all that it has seen is durable.
  const findNeeded = () => replica.inTurn(() => new Set(Array.from(document.references(), ({ hash }) => hash)));
  const collect = async (): Promise<void> => {
    cancel = undefined;
    try {
      if (!(await values.keepOnly(findNeeded))) plan();
    } catch (error) {
      // A storage failure is ignored, because the application's own calls report it. The next run tries again.
      if (!(error instanceof AspenError)) throw error;
    }
  };
  const plan = (): void => {
    cancel ??= clock.setTimer(limits.valueGarbageDelayMs, () => void collect());
  };
  // An added value can become garbage, because its entry may be refused or replaced.
  values.onAdded = plan;
  try {
    for (let removedCount = -1; ; await replica.news.next) {
      replica.assertUsable();
      if (replica.set.blobs.removedCount !== removedCount) plan();
      removedCount = replica.set.blobs.removedCount;
    }
  } catch (reason) {
    cancel?.();
    // Closing keeps a later write to a deleted replica from creating the database again.
    values.close(reason);
  }
}
