import { MemoryDisk } from "@aspenjs/log-store/memory";
import { assert } from "@aspenjs/runtime/internal";
import type { Instance } from "./instance.ts";
import { RestorableStorage } from "./virtual-restore.ts";

/** Takes a snapshot of the volume of an instance that is down. @returns a function that puts the snapshot in its place */
export function copyVolume(instance: Instance): () => void {
  const { machine, stateDisk } = instance;
  const { storage, membership } = machine;
  const { nodeId, peerId, clusterId } = storage.identity;
  assert(instance.isDown && storage instanceof RestorableStorage, "a volume is copied while its instance is down");
  const copy = new RestorableStorage(nodeId, peerId, instance.group.secret, clusterId);
  copy.founding = storage.founding;
  copy.secrets = storage.secrets;
  copy.documents.copyFrom(storage.documents);
  // The large values of these runs are so small that the catalog holds their content.
  const { catalog } = storage.blobs;
  const records = catalog.list({ after: undefined, count: Infinity }).filter(({ place }) => place.kind === "inline");
  copy.blobs.catalog.write(
    records.map((record) => ({ kind: "put", record, content: catalog.inlineContent(record.hash) })),
  );
  const log = new MemoryDisk();
  log.copyFrom(machine.logDisk);
  const state = stateDisk.bytes();
  return () => {
    machine.storage = copy;
    machine.membership = membership;
    machine.logDisk.copyFrom(log);
    stateDisk.replace(state);
    stateDisk.snapshot = stateDisk.incoming = undefined;
  };
}
