import type { KeyValueStore } from "@aspenjs/kv";
import { blobReaderOf } from "@aspenjs/kv/internal";

/** Returns a store that passes calls on until the epoch has ended, and then refuses them with its reason. */
export function pinnedStore(store: KeyValueStore, epoch: AbortSignal): KeyValueStore {
  const refuse = (): Promise<never> => Promise.reject(epoch.reason);
  const pinned: KeyValueStore = {
    clusterTime: store.clusterTime?.bind(store),
    write: (command, options) => (epoch.aborted ? refuse() : store.write(command, options)),
    get: (request, options) => (epoch.aborted ? refuse() : store.get(request, options)),
    getMulti: (request, options) => (epoch.aborted ? refuse() : store.getMulti(request, options)),
    scan: (request, options) => (epoch.aborted ? refuse() : store.scan(request, options)),
    keepLeaseAlive: (leaseId, options) => (epoch.aborted ? refuse() : store.keepLeaseAlive(leaseId, options)),
    getLease: (request, options) => (epoch.aborted ? refuse() : store.getLease(request, options)),
    listLeases: (request, options) => (epoch.aborted ? refuse() : store.listLeases(request, options)),
    watch: (request, options) => (epoch.aborted ? refuse() : store.watch(request, options)),
  };
  // A blob is named by its hash, so it is the same in every cluster.
  return Object.assign(pinned, { readBlob: blobReaderOf(store) });
}
