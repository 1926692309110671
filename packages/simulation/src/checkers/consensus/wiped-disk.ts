import type { NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver, NodeStart } from "../../observation/cluster-observer.ts";

/**
 * Checks that a node whose disks were erased does not take part in the cluster again, because it could contradict its
 * earlier votes and acknowledgements.
 */
export class WipedDisk implements ClusterObserver {
  readonly name = "wiped-disk";
  /** Nodes that have made a durable write. */
  readonly #haveWritten = new Set<NodeId>();

  onLogDurable(nodeId: NodeId): void {
    this.#haveWritten.add(nodeId);
  }

  onStarted(nodeId: NodeId, { hardState }: NodeStart): void {
    // An erased log is recognized by term 0, not by its indexes, because an empty log is reset to the applied index of
    // the state machine.
    const isEmpty = hardState.term === 0;
    assert(!isEmpty || !this.#haveWritten.has(nodeId), `node ${nodeId} takes part with an erased log`);
  }
}
