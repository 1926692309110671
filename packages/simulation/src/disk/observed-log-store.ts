import type { LogId, LogIndex, LogStore, LogWriteBatch, NodeId, StorageOutcome } from "@aspenjs/ports";
import { decorate } from "../decorate.ts";
import type { ObserverMethods } from "../observation/combined-observer.ts";

/** Reports the writes of a log store to an observer, while the process is alive. */
export function observeLogStore(
  store: Required<LogStore>,
  nodeId: NodeId,
  observer: ObserverMethods,
  isAlive: () => boolean,
): LogStore {
  return decorate(store, ["state", "read", "byteLength", "membershipsAfter", "termRuns", "purge", "verify", "close"], {
    async append(batch: LogWriteBatch): Promise<StorageOutcome> {
      const first = batch.entries[0];
      const previous = first === undefined ? store.state.last : idAt(store, first.index - 1);
      if (isAlive()) observer.onLogWrite(nodeId, batch, previous);
      const outcome = await store.append(batch);
      if (outcome.kind === "done" && isAlive()) observer.onLogDurable(nodeId, batch);
      return outcome;
    },
    async reset(to: LogId): Promise<StorageOutcome> {
      const outcome = store.reset(to);
      if (isAlive()) observer.onLogReset(nodeId, to);
      return outcome;
    },
  });
}

function idAt(store: LogStore, index: LogIndex): LogId {
  const { purged } = store.state;
  if (index === purged.index) return purged;
  const term = store.termRuns().findLast((run) => run.firstIndex <= index)?.term ?? 0;
  return { term, index };
}
