/** Removes the large values that no entry names, some time after the copy was opened or has changed (DV2 of SPEC.md). */
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/api";
import type { SharedDocument } from "../../document/shared-document.ts";
import { limits } from "../../limits.ts";
import type { IndexedDbValues } from "./indexeddb-values.ts";

/** Runs until the document is closed or has failed, and then closes `values`. */
export async function collectValueGarbage(
  values: IndexedDbValues,
  document: SharedDocument,
  clock: Clock,
): Promise<void> {
  const { replica } = document;
  let cancel: CancelTimer | undefined;
  // A turn sees what all tabs have committed, and resolves only if all that it has seen is durable.
  const findNeeded = () => replica.inTurn(() => new Set(Array.from(document.references(), ({ hash }) => hash)));
  const collect = async (): Promise<void> => {
    cancel = undefined;
    try {
      if (!(await values.keepOnly(findNeeded))) plan();
    } catch (error) {
      // The calls of the application report a storage that has failed. The garbage stays until the next run.
      if (!(error instanceof AspenError)) throw error;
    }
  };
  const plan = (): void => {
    cancel ??= clock.setTimer(limits.valueGarbageDelayMs, () => void collect());
  };
  // The entry of an added value may be refused or replaced.
  values.onAdded = plan;
  try {
    for (let removedCount = -1; ; await replica.news.next) {
      replica.assertUsable();
      if (replica.set.blobs.removedCount !== removedCount) plan();
      ({ removedCount } = replica.set.blobs);
    }
  } catch (reason) {
    cancel?.();
    // A write to a deleted copy must not create the database again.
    values.close(reason);
  }
}
