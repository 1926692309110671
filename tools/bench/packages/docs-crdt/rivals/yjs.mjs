/**
 * The part of Yjs in `reconciliation.bench.ts`: one map with all keys. Each side sends its state vector, and gets what
 * it lacks.
 */
import { applyUpdate, Doc, encodeStateAsUpdate, encodeStateVector } from "yjs";

export function createReplicas(keys) {
  const left = new Doc();
  left.transact(() => {
    for (const key of keys) left.getMap().set(key, "value");
  });
  const right = new Doc();
  applyUpdate(right, encodeStateAsUpdate(left));
  return [left, right].map((doc) => ({ doc, put: (key, value) => doc.getMap().set(key, value) }));
}

export function reconcile([{ doc: left }, { doc: right }]) {
  const vectors = [encodeStateVector(left), encodeStateVector(right)];
  const updates = [encodeStateAsUpdate(left, vectors[1]), encodeStateAsUpdate(right, vectors[0])];
  applyUpdate(right, updates[0]);
  applyUpdate(left, updates[1]);
  return { roundTrips: 1, byteLength: [...vectors, ...updates].reduce((sum, bytes) => sum + bytes.byteLength, 0) };
}
