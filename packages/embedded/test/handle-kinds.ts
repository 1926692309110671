/**
 * The kinds of handle that a program can get, each with right calls of all its methods. A handle is recognized by the
 * names of its methods, and not by the call that has returned it.
 */
import { json } from "../src/index.ts";
import * as calls from "./right-calls.ts";
import { Any, key, onlyOptions, options, type Calls } from "./right-calls.ts";

/** In a right call: a callback that gets handles. The test explores its arguments while it runs. */
export const CALLBACK = new Any(() => {});

/** In a right call: a queue. */
export const QUEUE = new Any({});

const data = new Any({ any: "" });
const signal = { signal: new Any(undefined) };
/** For calls that wait for something that never happens. */
const briefly = { deadlineMs: new Any(20) };
const rate = { limit: 1_000, perMs: 1_000 };
const retries = { attempts: 2, backoff: { delayMs: 1 } };
const close = { close: [[]] };

/**
 * Lists methods that get no calls: those of a `Map`, an iterator or a clock, whose arguments are not Aspen's to define,
 * and those without parameters that serve as listeners of events.
 */
const standard = (...names: string[]): Calls => Object.fromEntries(names.map((name) => [name, []]));
/** Lists methods that the public type of the handle does not have. */
const internal = standard;
const ITERATOR = standard("next", "return");
const MAP = standard(
  ...Object.getOwnPropertyNames(Map.prototype).filter((name) => name !== "constructor" && name !== "size"),
);

const VIEW = [calls.VIEWS, { withConsistency: [["stale"]] }];
const REQUESTS: Calls = {
  ...calls.TYPED,
  put: [[{ key, value: calls.bytes }, options]],
  putMulti: [[[{ key, value: calls.bytes }], options]],
  compareAndSwap: [[{ key, value: calls.bytes, expected: calls.expected }, options]],
};
const BLOB_READER = { readBlob: calls.STREAMS["readBlob"] ?? [], clusterTime: [[options]] };
const PRIMITIVES: Calls = {
  lock: [["a", options]],
  tryLock: [["a", options]],
  withLock: [["a", options, CALLBACK]],
  inspectLock: [["a", options]],
  semaphore: [["a", { limit: 1 }]],
  election: [["a"]],
  barrier: [["a", { parties: 1 }]],
  service: [["a"]],
  partitions: [["a", { count: 1 }]],
  counter: [["a", { ttlMs: 5_000 }]],
  sequence: [["a", { block: 1 }]],
  rateLimit: [["a", rate]],
  topic: [["a", { codec: new Any(json()) }]],
  queue: [["a", { ...retries, keep: { completed: { count: 1 }, dead: { count: 1 } } }]],
  transact: [[CALLBACK, { guard: { target: "version", key: "absent", operator: "=", number: 0 } }]],
};
const NAMESPACE = [calls.STORE, REQUESTS, calls.TEXT_KEYS, ...VIEW, BLOB_READER];
const CLIENT = [
  REQUESTS,
  calls.TEXT_KEYS,
  ...VIEW,
  calls.CLIENT,
  PRIMITIVES,
  { ...onlyOptions("resumeWrites", "describeBackups"), requestBackup: [[new Any(undefined), briefly]] },
];

export const KINDS: Readonly<Record<string, readonly Calls[]>> = {
  client: [...CLIENT, { connect: [[options]] }, standard("disconnect", "reconnect"), close],
  clock: [standard("nowMs", "wallMs", "setTimer", "defer", "soon", "advance")],
  namespace: NAMESPACE,
  "namespace of a client": [...NAMESPACE, PRIMITIVES],
  "typed view": [calls.TYPED, calls.TYPED_KEYS, ...VIEW],
  "store with streams": [calls.STORE, calls.STREAMS, { clusterTime: [[options]] }],
  sql: [calls.SQL],
  log: [calls.LOG],
  blobs: [calls.BLOBS],
  tags: [calls.TAGS],
  documents: [calls.DOCUMENTS],
  document: [calls.DOCUMENT],
  cluster: [calls.CLUSTER],
  codec: [standard("encode", "decode")],
  lease: [onlyOptions("revoke"), internal("end")],
  mirror: [
    MAP,
    close,
    internal("assertReadable", "deleteEntry", "heldEntries", "setEntry"),
    { changes: [[signal]], waitFor: [[1, options]], sync: [[options]] },
  ],
  iterator: [ITERATOR],
  generator: [ITERATOR, standard("throw")],
  "changes of a mirror": [ITERATOR, standard("close"), internal("dropReport", "end", "push")],
  "watch or subscription": [close],
  "subscription to the log": [close, internal("fail", "start")],
  worker: [standard("closed"), { close: [[{ timeoutMs: 5_000 }]] }],

  coordination: [PRIMITIVES, close],
  "lock handle": [{ release: [[]] }, internal("lose", "traceRelease", "untilEnded")],
  semaphore: [onlyOptions("acquire", "tryAcquire", "claimants"), { setLimit: [[1, options]] }],
  election: [
    { campaign: [[data, options]], lead: [[data, CALLBACK, briefly]], leader: [[options]], observe: [[signal]] },
  ],
  barrier: [onlyOptions("arrive")],
  service: [{ register: [["id", data, options]], instances: [[options]] }],
  registration: [{ update: [[data, options]] }, close],
  partitions: [{ run: [[CALLBACK, options]] }],
  counter: [{ add: [[1, { max: 100 }]], addWithTtl: [[1, options]] }, onlyOptions("get", "ttl", "reset")],
  sequence: [onlyOptions("next")],
  "rate limit": [{ take: [[key, { cost: 1 }]], peek: [[key, { cost: 1 }]], reset: [[key, options]] }],
  topic: [{ publish: [[data, options]], subscribe: [[options]] }],

  transaction: [
    {
      put: [["t", new Any("1"), { ttlMs: 5_000 }]],
      delete: [["u"]],
      add: [["n", 1]],
      enqueue: [[QUEUE, data, retries]],
      namespace: [["a"]],
      json: [[]],
      withCodec: [[new Any(json())]],
      get: [["t"]],
      scan: [["t", { limit: 1 }]],
    },
  ],
  queue: [
    {
      add: [[data, { id: "a", ...retries }]],
      addMany: [[[data], retries]],
      work: [[CALLBACK, { concurrency: 1, rateLimit: rate }]],
      get: [["a", options]],
      result: [["a", briefly]],
      list: [["waiting", { limit: 1 }]],
      count: [["waiting", options]],
      wake: [["a", options]],
      cancel: [["a", options]],
      remove: [["a", options]],
      schedule: [
        ["s", { cron: "0 0 1 1 *", ...retries }, data],
        ["s", { everyMs: 3_600_000 }, data],
      ],
      unschedule: [["s", options]],
      clear: [[{ states: ["waiting"] }]],
      untilEmpty: [[briefly]],
    },
    onlyOptions("pause", "resume", "isPaused", "workers", "counts", "schedules"),
  ],
  "dead letters": [
    { list: [[{ limit: 1 }]], retry: [["a", options]], retryAll: [[{ error: "text" }]], remove: [["a", options]] },
  ],
  "job context": [
    {
      step: [["step", new Any(() => 1), retries]],
      sleep: [["sleep", 0]],
      progress: [[data]],
      snooze: [[0]],
      fail: [[data]],
    },
  ],
};

/** The clients that need a directory or a network. */
export const LAZY_KINDS: typeof KINDS = {
  "lazy client": [...CLIENT, onlyOptions("ready"), close],
  "lazy client with a node": [...CLIENT, onlyOptions("ready"), standard("handleUpgrade"), close],
};

/**
 * The places that may be empty, as `method.argument.field`. In all other places, an empty string or list must be refused.
 */
export const MAY_BE_EMPTY: Readonly<Record<string, readonly string[]>> = {
  "a read accepts the empty prefix": [
    "count.0",
    "scan.0",
    "watch.0",
    "mirror.0",
    "list.0.prefix",
    "scanAll.0.range.prefix",
    "subscribe.0.keyPrefixes.0",
    "openMirror.2",
    "scanAll.1.range.prefix",
    "scanPages.1.range.prefix",
    "write.0.compares.1.range.prefix",
    "write.0.success.3.range.prefix",
  ],
  "a read accepts any bounds": ["scan.0.range.start", "scan.0.range.end"],
  "the setting copies all keys of a document, and deletes none": ["change.1.prefixes.0", "create.1.exportedPrefixes.0"],
  "the empty list means none": [
    "getMany.0",
    "addMany.0",
    "write.0.compares",
    "write.0.success",
    "create.1.exportedPrefixes",
    "addLearner.0.addresses",
  ],
  "the text is a value": ["put.1", "compareAndSwap.1", "compareAndSwap.2"],
  "the empty key of a rate limit is one key": ["take.0", "peek.0", "reset.0"],
  "the call fails, because the cluster exists or the document does not": [
    "init.0",
    "init.0.0.addresses",
    "revokeTicket.1",
  ],
};
