/**
 * Right calls of the methods of a client and of its stores. `wrong-arguments.test.ts` and `ignored-input.test.ts` derive
 * wrong calls from them. The calls of the primitives are in `handle-kinds.ts`.
 */
import { json } from "../src/index.ts";

/** For each method, the argument lists of right calls. */
export type Calls = Readonly<Record<string, readonly (readonly unknown[])[]>>;

/** In a right call: a place that takes values of several types, such as the data of a job. */
export class Any {
  readonly value: unknown;
  constructor(value: unknown) {
    this.value = value;
  }
}

export const [key, bytes, hash] = ["k", new Uint8Array(1), "0".repeat(64)];
export const options = { deadlineMs: new Any(5_000) };
export const range = { kind: "prefix", prefix: "k" };
export const expected = { kind: "modRevision", modRevision: 1 };
const node = { nodeId: 9, peerId: "p", addresses: ["/memory/9"] };
const steps = [
  { kind: "set", key, value: bytes, returnPrevious: true },
  { kind: "get", key },
  { kind: "deleteRange", range: { kind: "prefix", prefix: "x" } },
  { kind: "scan", range, limit: 1 },
  { kind: "append", prefix: "q", value: bytes },
  { kind: "move", from: "q", limit: 1 },
  { kind: "add", key: "n", amount: 1 },
  { kind: "touch", key: "t", ttlMs: 1_000 },
];
const compares = [
  { target: "value", key, operator: "=", value: bytes },
  { target: "count", range, operator: "=", number: 0 },
];

const READS: Calls = {
  get: [[{ key, consistency: "stale" }, options]],
  getMulti: [[{ keys: [key] }, options]],
  scan: [[{ range: { kind: "range", start: "a", end: "b" }, limit: 1, reverse: true }, options]],
  watch: [[{ filter: { kind: "key", key }, fromRevision: 1 }, options]],
};
export const STORE: Calls = {
  ...READS,
  write: [
    { kind: "set", key, value: bytes, ttlMs: 500 },
    { kind: "setMulti", pairs: [{ key, value: bytes }] },
    { kind: "delete", key },
    { kind: "deleteMulti", keys: [key] },
    { kind: "deleteRange", range },
    { kind: "compareAndSwap", key, value: bytes, expected: { kind: "value", value: bytes } },
    { kind: "compareAndDelete", key, expected },
    { kind: "transaction", compares, success: steps, failure: [] },
    { kind: "leaseGrant", ttlMs: 500 },
    { kind: "leaseRevoke", leaseId: 1 },
  ].map((command) => [command, options]),
  keepLeaseAlive: [[1, options]],
  getLease: [[{ leaseId: 1 }, options]],
  listLeases: [[{ limit: 1 }, options]],
};
export const STREAMS: Calls = {
  putStream: [[{ key, source: new Any(bytes) }, options]],
  getStream: [[{ key, start: 0 }, options]],
  readBlob: [[{ hash, byteLength: 1 }, options]],
};
const convenienceMethods = (value: unknown): Calls => ({
  get: [[key, { consistency: "stale" }]],
  put: [[key, value, { ttlMs: 500 }]],
  delete: [[key, options]],
  has: [[key, options]],
  getMany: [[[key], options]],
  touch: [[key, options]],
  ttl: [[key, options]],
  count: [[key, options]],
  deletePrefix: [[key, { all: false }]],
  compareAndSwap: [[key, value, value, { keepLifetime: true }]],
  scan: [[key, { limit: 1 }]],
  watch: [[key, { fromRevision: 1 }]],
  update: [[key, () => undefined, { ttlMs: 500 }]],
  mirror: [[key, { ...options, onError: new Any(() => {}) }]],
});
export const VIEWS: Calls = {
  json: [[new Any(undefined)]],
  text: [[]],
  bytes: [[]],
  withCodec: [[json()]],
  namespace: [["a"]],
};
/** In a right call: a value that the codec of a typed view accepts. */
export const VALUE = new Any(1);
export const TEXT_KEYS = convenienceMethods("1");
export const TYPED_KEYS = convenienceMethods(VALUE);
export const TYPED: Calls = {
  ...READS,
  scanAll: [[{ range, pageEntries: 5 }, options]],
  put: [[{ key, value: VALUE }, options]],
  putMulti: [[[{ key, value: VALUE }], options]],
  delete: [[{ key }, options]],
  compareAndSwap: [[{ key, value: VALUE, expected }, options]],
  compareAndDelete: [[{ key, expected }, options]],
};
export const onlyOptions = (...names: string[]): Calls => Object.fromEntries(names.map((name) => [name, [[options]]]));

export const CLIENT: Calls = {
  ...onlyOptions("joinTicket", "observe", "listNodes", "activity", "checkState", "backup"),
  scanAll: [[{ range }, options]],
  lease: [[{ ttlMs: 5_000 }]],
  issueTicket: [[{ access: "read", keyPrefixes: ["k/"], ttlMs: 500 }]],
  revokeTicket: [["0".repeat(32), options]],
  rotateSecret: [[{ step: "look" }, options]],
};
export const SQL: Calls = { query: [[{ sql: "SELECT ?", parameters: [new Any(1)] }, options]] };
export const LOG: Calls = { subscribe: [[{ fromIndex: 1, keyPrefixes: [key] }, options]] };
export const BLOBS: Calls = {
  ...onlyOptions("startVerification", "verification"),
  add: [[new Any(bytes), { tag: "t" }]],
  get: [[hash, { start: 0 }, options]],
  getDirectory: [[hash, { start: 0 }, options]],
  list: [[{ after: hash, limit: 1 }, options]],
  status: [[hash, options]],
  delete: [[hash, options]],
  collect: [[{ isDryRun: true }, options]],
  ticket: [[hash, { ttlMs: 500 }]],
};
export const TAGS: Calls = {
  set: [["t", hash, options]],
  get: [["t", options]],
  list: [[{ prefix: "t" }, options]],
  delete: [["t", options]],
};
export const DOCUMENTS: Calls = {
  ...onlyOptions("list"),
  ensure: [["d", options]],
  open: [["d"]],
  create: [["e", { exportedPrefixes: ["x"] }]],
  change: [["absent", { priority: 1, prefixes: ["x"] }, options]],
  revokeTicket: [["absent", hash, options]],
  remove: [["absent", options]],
  originOf: [[key, options]],
};
export const DOCUMENT: Calls = {
  ...onlyOptions("changes", "synchronize"),
  get: [[key, options]],
  put: [[key, new Any("text"), options]],
  delete: [[key, options]],
  write: [
    [[{ kind: "put", key, value: bytes }], options],
    [[{ kind: "deletePrefix", key }], options],
  ],
  list: [[{ prefix: key, limit: 1 }, options]],
  createTicket: [[{ grants: [{ access: "read", prefix: "" }] }]],
};
export const CLUSTER: Calls = {
  ...onlyOptions("currentState", "getMetrics", "triggerSnapshot", "getLeader"),
  init: [[[node], options]],
  addLearner: [[{ ...node, nodeId: new Any(1) }, options]],
  promoteLearner: [[9, { force: true }]],
  changeMembership: [[[9], options]],
  removeNode: [[9, options]],
  transferLeadership: [[9, options]],
};

export function isPlain(given: unknown): given is Record<string, unknown> {
  return Array.isArray(given) || given?.constructor === Object;
}

export function rebuilt(holder: object, change: (name: string, field: unknown) => unknown): unknown {
  const fields = Object.entries(holder).map(([name, field]) => [name, change(name, field)] as const);
  return Array.isArray(holder) ? fields.map(([, field]) => field) : Object.fromEntries(fields);
}

export function right(given: unknown): unknown {
  if (given instanceof Any) return given.value;
  return isPlain(given) ? rebuilt(given, (_name, field) => right(field)) : given;
}
