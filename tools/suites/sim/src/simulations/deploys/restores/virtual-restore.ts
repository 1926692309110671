/** Does on virtual disks what `stageRestore` and `IdentityFile` of `@aspenjs/data-directory` do with files. */
import type { IdentityStore } from "@aspenjs/cluster";
import { MemoryDocumentFiles, MemoryStorage, type BackupParts } from "@aspenjs/cluster/internal";
import { SharedDocument, type SortedRow } from "@aspenjs/docs-crdt";
import { MemoryStore, mergeReplica } from "@aspenjs/docs-crdt/internal";
import { compareKeys, decodeValueBlob, type KeyValueEntry } from "@aspenjs/kv";
import { WRITE_LEVEL_KEY, WRITE_LEVELS } from "@aspenjs/kv/internal";
import { createMemoryLogStore, MemoryDisk } from "@aspenjs/log-store/memory";
import { readBackup, type BackupHead, type BackupLease, type ClusterSecret } from "@aspenjs/protocol";
import { assert, sleep } from "@aspenjs/runtime/internal";
import type { SimulatedProcess } from "@aspenjs/simulation/internal";
import type { Copy } from "../copy.ts";

const SYNC_MS_MAX = 20;
/** A restored cluster continues at most this far above the revisions and log indexes of its backup. */
const INDEX_GAP_MAX = 1_000_000;
const ALL_ROWS = { from: Uint8Array.of(), before: Uint8Array.of(0xff, 0xff), limit: Infinity };

/** Writes the copy of a document as JSON, from which a restore can take the rows again. */
class RestorableDocuments extends MemoryDocumentFiles {
  protected override writeCopy(path: string, rows: readonly SortedRow[]): Promise<void> {
    const pairs = rows.map(({ key, value }) => [key, value].map((bytes) => Buffer.from(bytes).toString("base64")));
    return super.writeCopy(path, [{ key: Uint8Array.of(), value: Buffer.from(JSON.stringify(pairs)) }]);
  }

  copyFrom({ stores }: MemoryDocumentFiles): void {
    for (const [documentId, source] of stores) {
      const store = new MemoryStore();
      for (const { key, value } of source.range(ALL_ROWS)) store.put(key, value);
      this.stores.set(documentId, store);
    }
  }

  /** Takes a copy of a document, and adds to it what an earlier copy has. */
  async restore(documentId: string, file: Buffer): Promise<void> {
    if (file.byteLength === 0) return;
    const store = new MemoryStore();
    const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "base64"));
    for (const [key, value] of JSON.parse(file.toString()) as [string, string][]) {
      store.put(bytesOf(key), bytesOf(value));
    }
    const earlier = this.stores.get(documentId);
    if (earlier !== undefined) {
      const { replica } = new SharedDocument(store);
      mergeReplica(replica, new SharedDocument(earlier).replica);
      await replica.flush();
    }
    this.stores.set(documentId, store);
  }
}

export class RestorableStorage extends MemoryStorage {
  override documents = new RestorableDocuments();
}

/** Opens the identity for one process. A learned cluster id applies at once, and reaches the disk a moment later. */
export function openIdentity(
  storage: MemoryStorage,
  { clock, random }: SimulatedProcess,
  onStored: (change: "agreed" | "learned") => void,
): IdentityStore {
  const store = {
    identity: { ...storage.identity },
    founding: storage.founding,
    canLearnClusterId: storage.founding === undefined,
    async recordFounding(digest: string): Promise<void> {
      store.canLearnClusterId = false;
      await sleep(clock, random.below(SYNC_MS_MAX));
      store.founding = storage.founding = digest;
      onStored("agreed");
    },
    async learnClusterId(clusterId: string): Promise<void> {
      store.canLearnClusterId = false;
      store.identity.clusterId = clusterId;
      store.founding = "learned";
      await sleep(clock, random.below(SYNC_MS_MAX));
      Object.assign(storage.identity, { clusterId });
      storage.founding = store.founding;
      onStored("learned");
    },
  };
  return store;
}

export interface Unpacked {
  readonly entries: readonly KeyValueEntry[];
  readonly logTimeMs: number;
  readonly leases: readonly BackupLease[];
  /** The keys whose large values have no content. */
  readonly missing: readonly string[];
  /** Whether the restore has reported no damage or gap. */
  readonly isWhole: boolean;
  /** Puts the new member on the disks of its instance. */
  install(): void;
}

/** Builds the only member of a new cluster, with the node id of `copy` and a new peer id. */
export async function unpack(
  copy: Copy,
  { clock, random }: SimulatedProcess,
  secret: ClusterSecret,
  { source, replay, clusterId, amend }: Parameters<BackupParts["stage"]>[0],
): Promise<Unpacked> {
  const { head, entries, files, ...backup } = await readWhole(source);
  const { machine } = copy;
  const { nodeId } = machine;
  const peerId = `restored${nodeId}`;
  const storage = new RestorableStorage(nodeId, peerId, secret, clusterId);
  const { blobStore } = storage.open(clock);
  await using _closing = { [Symbol.asyncDispose]: () => blobStore.close() };
  for (const { documentId, chunks } of files) {
    if (documentId === undefined) await blobStore.add(new Uint8Array(Buffer.concat(chunks)));
    else await storage.documents.restore(documentId, Buffer.concat(chunks));
  }
  replay.noteEntries(entries);
  const byKey = new Map(amend(entries).map((entry) => [entry.key, entry]));
  const leases = await replay.run(head, backup.leases, {
    addBlob: async (_blob, content) => void (await blobStore.add(content)),
    async addDocument({ documentId }, content) {
      const chunks: Uint8Array[] = [];
      for await (const chunk of content) chunks.push(new Uint8Array(chunk));
      await storage.documents.restore(documentId, Buffer.concat(chunks));
    },
    async change(puts, deletedKeys) {
      for (const key of deletedKeys) byKey.delete(key);
      for (const entry of puts) byKey.set(entry.key, { ...entry, value: new Uint8Array(entry.value) });
    },
    async update(keys, rewrite) {
      for (const key of keys) {
        const entry = byKey.get(key);
        if (entry !== undefined) byKey.set(key, rewrite(entry));
      }
    },
    async leaseKeyCounts() {
      const byLease = Map.groupBy(byKey.values(), ({ leaseId }) => leaseId);
      return [...byLease].flatMap(([leaseId, bound]) =>
        leaseId === undefined ? [] : [[leaseId, bound.length] as const],
      );
    },
  });
  const { logTimeMs } = replay.outcome;

  const revision = Math.max(replay.outcome.revision, head.lastApplied.index) + random.between(1, INDEX_GAP_MAX);
  const note = replay.noteEntry(revision);
  byKey.set(note.key, note);
  const lastApplied = { term: head.lastApplied.term, index: revision };
  const log = new MemoryDisk();
  const opened = await createMemoryLogStore({ storeId: peerId, disk: log });
  assert(opened.kind === "opened", "a new log opens");
  await opened.store.append({ hardState: { term: lastApplied.term, vote: undefined }, entries: [] });
  await opened.store.reset(lastApplied);
  await opened.store.close();

  const membership = { voters: [nodeId], outgoingVoters: [], learners: [], nodes: [{ nodeId, peerId, addresses: [] }] };
  const restored = [...byKey.values()].sort((left, right) => compareKeys(left.key, right.key));
  const install = (): void => {
    machine.storage = storage;
    machine.membership = membership;
    machine.logDisk.copyFrom(log);
    const granted = leases.filter(({ isOwnedByKey }) => !isOwnedByKey);
    const state = { lastApplied, membership, revision, logTimeMs, leases: granted };
    copy.stateDisk.found(withDeadlines(restored, leases, logTimeMs), state);
  };
  const missing = restored.filter((entry) => lacksContent(storage, entry)).map(({ key }) => key);
  return { entries: restored, logTimeMs, leases, missing, isWhole: replay.outcome.problem === undefined, install };
}

/** Returns the entries of a state at the write level of deadlines. The lease of a single key starts again as its expiry. */
function withDeadlines(entries: readonly KeyValueEntry[], leases: readonly BackupLease[], logTimeMs: number) {
  const ttlsMs = new Map(
    leases.flatMap(({ leaseId, ttlMs, isOwnedByKey }) => (isOwnedByKey ? [[leaseId, ttlMs]] : [])),
  );
  const converted = entries.map((entry): KeyValueEntry => {
    const { leaseId = 0, ...rest } = entry;
    const ttlMs = ttlsMs.get(leaseId);
    return ttlMs === undefined ? entry : { ...rest, expiry: { ttlMs, deadlineMs: logTimeMs + ttlMs } };
  });
  const value = Uint8Array.of(WRITE_LEVELS.deadlines);
  return converted
    .filter(({ key, expiry }) => key !== WRITE_LEVEL_KEY && (expiry?.deadlineMs ?? Infinity) > logTimeMs)
    .concat({ key: WRITE_LEVEL_KEY, value, createRevision: 1, modRevision: 1, version: 1 })
    .sort((left, right) => compareKeys(left.key, right.key));
}

/** Whether the entry has a large value, and the storage lacks its content. */
export function lacksContent({ blobs }: MemoryStorage, { value }: KeyValueEntry): boolean {
  const blob = decodeValueBlob(value);
  return blob !== undefined && blobs.catalog.find(blob.hash) === undefined;
}

async function readWhole(source: AsyncIterable<Uint8Array>) {
  let head: BackupHead | undefined;
  const entries: KeyValueEntry[] = [];
  const leases: BackupLease[] = [];
  const files: { readonly documentId?: string; readonly chunks: Uint8Array[] }[] = [];
  for await (const item of readBackup(source)) {
    if (item.kind === "head") head = item.head;
    else if (item.kind === "entries") {
      entries.push(...item.entries.map((each) => ({ ...each, value: new Uint8Array(each.value) })));
    } else if (item.kind === "leases") leases.push(...item.leases);
    else if (item.kind === "blob") files.push({ chunks: [] });
    else if (item.kind === "document") files.push({ documentId: item.document.documentId, chunks: [] });
    else if (item.kind === "content") files.at(-1)?.chunks.push(new Uint8Array(item.bytes));
  }
  assert(head !== undefined, "an intact backup has a head");
  return { head, entries, leases, files };
}
