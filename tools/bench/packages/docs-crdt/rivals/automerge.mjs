/**
 * Automerge's part of `reconciliation.bench.ts`: one document with all keys, synchronized as Automerge Repo does it.
 */
import * as Automerge from "@automerge/automerge";

/** The number of changes that fill the document. With only a few, Automerge would send the whole document. */
const CHANGES = 100;

export function createReplicas(keys) {
  let left = Automerge.init();
  const step = Math.ceil(keys.length / CHANGES);
  for (let start = 0; start < keys.length; start += step) {
    left = Automerge.change(left, (draft) => {
      for (const key of keys.slice(start, start + step)) draft[key] = "value";
    });
  }
  const createReplica = (doc) => {
    const replica = {
      doc,
      put: (key, value) => (replica.doc = Automerge.change(replica.doc, (draft) => void (draft[key] = value))),
    };
    return replica;
  };
  return [createReplica(left), createReplica(Automerge.clone(left))];
}

export function reconcile([left, right]) {
  let leftState = Automerge.initSyncState();
  let rightState = Automerge.initSyncState();
  let byteLength = 0;
  for (let roundTrips = 0; ; roundTrips += 1) {
    let request;
    let answer;
    [leftState, request] = Automerge.generateSyncMessage(left.doc, leftState);
    if (request !== null) [right.doc, rightState] = Automerge.receiveSyncMessage(right.doc, rightState, request);
    [rightState, answer] = Automerge.generateSyncMessage(right.doc, rightState);
    if (answer !== null) [left.doc, leftState] = Automerge.receiveSyncMessage(left.doc, leftState, answer);
    if (request === null && answer === null) return { roundTrips, byteLength };
    byteLength += (request?.byteLength ?? 0) + (answer?.byteLength ?? 0);
  }
}
