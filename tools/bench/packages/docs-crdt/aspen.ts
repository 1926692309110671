/** Aspen's part of `reconciliation.bench.ts`: two replicas of a document, in SQLite files with the same entries. */
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SharedDocument } from "../../../../packages/docs-crdt/src/document/shared-document.ts";
import {
  synchronizeAs,
  type SynchronizationReport,
} from "../../../../packages/docs-crdt/src/reconciliation/reconciliation.ts";
import { openDocument } from "../../../../packages/docs-crdt/src/sqlite/open-document.ts";
import { SqliteStore } from "../../../../packages/docs-crdt/src/sqlite/sqlite-store.ts";
import { addUnsigned } from "../../../../packages/docs-crdt/test/sample-documents.ts";

type Replicas = readonly [SharedDocument, SharedDocument];

const TRANSACTION_ENTRIES = 10_000;

export async function createReplicas(keys: readonly string[]): Promise<Replicas> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-documents-"));
  const store = await SqliteStore.open(join(directory, "left"));
  const left = new SharedDocument(store, { wallMs: () => Date.now() });
  const { set } = left.replica;
  for (let start = 0; start < keys.length; start += TRANSACTION_ENTRIES) {
    store.transaction(() => {
      addUnsigned(set, keys.slice(start, start + TRANSACTION_ENTRIES));
      set.fingerprints.save();
    });
  }
  await left.replica.flush();
  await left.copyTo(join(directory, "right"));
  const right = await openDocument({ path: join(directory, "right") });
  return [left, right];
}

export async function reconcile([left, right]: Replicas): Promise<SynchronizationReport> {
  return await synchronizeAs(left, right, { left: "left", right: "right" });
}

let meetings = 0;

/** Reconciles under new peer names each time, so that the replicas behave as if they had never met. */
export async function reconcileFirst([left, right]: Replicas): Promise<SynchronizationReport> {
  meetings += 1;
  return await synchronizeAs(left, right, { left: `left ${meetings}`, right: `right ${meetings}` });
}
