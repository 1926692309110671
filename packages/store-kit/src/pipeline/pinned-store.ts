import type { KeyValueStore } from "@aspenjs/kv";
import { blobReaderOf } from "@aspenjs/kv/internal";

/** Returns a store that passes calls on until the epoch has ended, and then rejects them with its reason. */
export function pinnedStore(store: KeyValueStore, epoch: AbortSignal): KeyValueStore {
  const reject = (): Promise<never> => Promise.reject(epoch.reason);
  const pinned: KeyValueStore = {
    clusterTime: store.clusterTime?.bind(store),
    write: (command, options) => (epoch.aborted ? reject() : store.write(command, options)),
    get: (request, options) => (epoch.aborted ? reject() : store.get(request, options)),
    getMulti: (request, options) => (epoch.aborted ? reject() : store.getMulti(request, options)),
    scan: (request, options) => (epoch.aborted ? reject() : store.scan(request, options)),
    keepLeaseAlive: (leaseId, options) => (epoch.aborted ? reject() : store.keepLeaseAlive(leaseId, options)),
    getLease: (request, options) => (epoch.aborted ? reject() : store.getLease(request, options)),
    listLeases: (request, options) => (epoch.aborted ? reject() : store.listLeases(request, options)),
    watch: (request, options) => (epoch.aborted ? reject() : store.watch(request, options)),
  };
  // A blob is named by its hash, so it is the same in every cluster.
  return Object.assign(pinned, { readBlob: blobReaderOf(store) });
}
