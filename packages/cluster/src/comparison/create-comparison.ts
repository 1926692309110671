import type { ReferencedBlobs } from "../blobs/referenced-blobs.ts";
import type { AspenNodeParts } from "../node/node-parts.ts";
import type { Service } from "../service.ts";
import { StateComparison, type StateComparisonDeps } from "./state-comparison.ts";

type Parts = Omit<StateComparisonDeps, "nodeId" | "onReplaced"> &
  Pick<AspenNodeParts, "identityStore" | "observation"> & { readonly blobs: ReferencedBlobs | undefined };

export function createComparison(parts: Parts): { comparison: StateComparison; comparisonService: Service } {
  const comparison = new StateComparison({
    ...parts,
    nodeId: parts.identityStore.identity.nodeId,
    logger: parts.logger.child({ part: "comparison" }),
    onReplaced: () => parts.blobs?.noteStateReplaced(),
  });
  // A node without `observation` sends only what consensus and clients need.
  const start = (): void => parts.observation && comparison.start();
  return { comparison, comparisonService: { name: "state comparison", start, stop: () => comparison.stop() } };
}
