/** The tables of the client's public methods, apart from those for keys and those of the primitives. */
import type { ClusterController, ReplicatedLog, SqlStore } from "@aspenjs/kv";
import { argumentChecks, DOCUMENT_ACCESSES, type Signature } from "@aspenjs/kv/internal";
import { TICKET_ACCESSES } from "@aspenjs/protocol/internal";
import {
  publicObject,
  sync,
  passThrough,
  type MethodTable,
  type TextCalls,
  type Tracer,
} from "@aspenjs/store-kit/internal";
import type { CoreClient } from "./aspen-client.ts";
import type { BlobClient, BlobTags } from "./blobs/blob-client.ts";
import type { ClusterDocument, DocumentClient } from "./documents/document-client.ts";

const { is, signature, request, requestSignature, callOptions, source, READ_FIELDS, TRANSFER_FIELDS } = argumentChecks;

const options = callOptions();
const flag = is.optional(is.boolean);
const amount = is.optional(is.number);
const text = is.optional(is.string);
const nullableText = is.nullable(is.string);
const nullableAmount = is.nullable(is.number);
const texts = is.optional(is.listOf(is.string));
const handler = is.optional(is.callback);
const name = is.string;
const hash = is.string;
const key = is.string;
const transfer = callOptions(TRANSFER_FIELDS);
const page = is.optional(request({ prefix: text, after: text, limit: amount }));

const onlyOptions = (method: string): Signature<1> => signature(`${method}({ deadlineMs: 5_000 })`, { options });

const ticketOptions = callOptions({ access: is.oneOf(TICKET_ACCESSES), keyPrefixes: texts, ttlMs: amount });

export const CLIENT_METHODS: MethodTable<Omit<CoreClient, keyof TextCalls>> = {
  issueTicket: signature('issueTicket({ access: "read", keyPrefixes: ["a/"], ttlMs: 60_000 })', {
    options: is.allOf(is.object({}), ticketOptions),
  }),
  revokeTicket: signature("revokeTicket(ticket)", { ticket: is.string, options }),
  rotateSecret: signature('rotateSecret({ step: "look" })', {
    step: is.exactObject({ step: is.string, secretName: text }),
    options,
  }),
  joinTicket: signature("joinTicket()", { options }),
  observe: onlyOptions("observe"),
  listNodes: onlyOptions("listNodes"),
  activity: onlyOptions("activity"),
  checkState: signature("checkState({ withDetails: true })", { options: callOptions({ withDetails: flag }) }),
  lease: passThrough(1),
  namespace: sync(1),
  // Without a path, `backup` returns a generator, so it checks its options itself, with `BACKUP_OPTIONS`.
  backup: sync(2),
  // Only the command line calls these.
  describeBackups: { ...onlyOptions("describeBackups"), span: false },
  requestBackup: { ...signature("requestBackup(undefined)", { after: text, options }), span: false },
  resumeWrites: { ...onlyOptions("resumeWrites"), span: false },
};

export const BACKUP_OPTIONS = signature("for await (const bytes of backup()) …", {
  options: callOptions({
    ...TRANSFER_FIELDS,
    onBegun: handler,
    onOmitted: handler,
    onDigest: handler,
    skipLostValues: flag,
  }),
});

const TAGS: MethodTable<BlobTags> = {
  set: signature('blobs.tags.set("name", hash)', { name, hash, options }),
  get: signature('blobs.tags.get("name")', { name, options }),
  list: requestSignature('blobs.tags.list({ prefix: "a" })', {
    request: is.optional(request({ prefix: nullableText, after: nullableText, limit: amount })),
  }),
  delete: signature('blobs.tags.delete("name")', { name, options }),
};

const BLOBS: MethodTable<BlobClient> = {
  add: signature('blobs.add(bytes, { tag: "name" })', {
    source,
    options: callOptions({ ...TRANSFER_FIELDS, tag: nullableText, byteLength: nullableAmount, isDirectory: flag }),
  }),
  get: signature("blobs.get(hash, { start: 0, end: 100 })", {
    hash,
    range: is.optional(request({ start: amount, end: nullableAmount })),
    options: transfer,
  }),
  getDirectory: signature("blobs.getDirectory(hash)", {
    hash,
    range: is.optional(request({ start: amount })),
    options: transfer,
  }),
  list: requestSignature("blobs.list({ limit: 100 })", {
    request: is.optional(request({ after: text, limit: amount })),
  }),
  status: signature("blobs.status(hash)", { hash, options }),
  delete: signature("blobs.delete(hash)", { hash, options }),
  collect: requestSignature("blobs.collect({ isDryRun: true })", { request: is.optional(request({ isDryRun: flag })) }),
  startVerification: onlyOptions("blobs.startVerification"),
  verification: onlyOptions("blobs.verification"),
  ticket: signature("blobs.ticket(hash, { ttlMs: 60_000 })", {
    hash,
    options: callOptions({ ttlMs: amount }),
  }),
};

export function checkedBlobs(blobs: BlobClient, tracer?: Tracer): BlobClient {
  const tags = publicObject(TAGS, blobs.tags, { tracer, group: "blobs.tags" });
  return { ...publicObject(BLOBS, blobs, { tracer, group: "blobs" }), tags };
}

const SETTINGS = {
  priority: amount,
  isEnabled: is.nullable(is.boolean),
  prefixes: texts,
  excludedPrefixes: texts,
  exportedPrefixes: texts,
};

const DOCUMENTS: MethodTable<Omit<DocumentClient, "open">> = {
  ensure: signature('documents.ensure("name")', { name, options }),
  list: signature('documents.list({ prefix: "a", limit: 100 })', {
    options: callOptions({ prefix: text, after: text, limit: amount, isWatched: flag }),
  }),
  create: signature('documents.create("name", { exportedPrefixes: ["a/"] })', {
    name,
    options: callOptions({ ...SETTINGS, ticket: text }),
  }),
  change: signature('documents.change("name", { exportedPrefixes: ["a/"] })', {
    name,
    settings: request(SETTINGS),
    options,
  }),
  revokeTicket: signature('documents.revokeTicket("name", ticket)', { name, ticket: is.string, options }),
  remove: signature('documents.remove("name")', { name, options }),
  originOf: signature('documents.originOf("key")', { key, options }),
};

const DOCUMENT_ENTRY = { fields: ["value", "byteLength", "author", "timeUs"], marks: ["author", "timeUs"] };
const documentWrite = is.tagged("kind", {
  put: request({ kind: is.anything, key, value: is.bytes }, DOCUMENT_ENTRY),
  delete: request({ kind: is.anything, key }, DOCUMENT_ENTRY),
  deletePrefix: request({ kind: is.anything, key, all: flag }, DOCUMENT_ENTRY),
});
const grant = request({ access: is.oneOf(DOCUMENT_ACCESSES), prefix: is.string });

const DOCUMENT: MethodTable<Omit<ClusterDocument, "changes">> = {
  get: signature('document.get("key")', { key, options }),
  put: signature('document.put("key", "text")', {
    key,
    value: is.where("a string or a Uint8Array", (value) => typeof value === "string" || value instanceof Uint8Array),
    options,
  }),
  delete: signature('document.delete("key")', { key, options }),
  write: signature('document.write([{ kind: "put", key: "a", value: bytes }])', {
    changes: is.listOf(documentWrite),
    options,
  }),
  list: requestSignature('document.list({ prefix: "a/" })', { request: page }),
  createTicket: signature('document.createTicket({ grants: [{ access: "read", prefix: "" }], ttlMs: 60_000 })', {
    options: callOptions({ grants: is.optional(is.listOf(grant)), ttlMs: amount }),
  }),
  synchronize: onlyOptions("document.synchronize"),
};
const CHANGES = signature("document.changes({ signal })", { options });
const OPEN = { ...signature('documents.open("name")', { name }), isSync: true };

export function checkedDocuments(documents: DocumentClient, tracer?: Tracer): DocumentClient {
  const open = (opened: string): ClusterDocument => {
    const document = documents.open(opened);
    // A generator checks its arguments itself, when its iteration begins.
    const changes: ClusterDocument["changes"] = async function* (given) {
      CHANGES.check(given);
      yield* document.changes(given ?? {});
    };
    const calls = publicObject<Omit<ClusterDocument, "changes">>(DOCUMENT, document, { tracer, group: "document" });
    return Object.assign(calls, publicObject({ changes: sync(1) }, { changes }));
  };
  const calls = publicObject<Omit<DocumentClient, "open">>(DOCUMENTS, documents, { tracer, group: "documents" });
  const { ensure: ensureExists } = calls;
  const ensure: DocumentClient["ensure"] = (...given) => ensureExists(...given).then(() => open(given[0]));
  return Object.assign(calls, publicObject({ open: OPEN }, { open }), { ensure });
}

const SQL: MethodTable<SqlStore> = {
  query: requestSignature('sql.query({ sql: "SELECT value_text FROM kv WHERE key = ?", parameters: ["a"] })', {
    request: request({
      sql: is.string,
      parameters: is.optional(is.listOf(is.present)),
      consistency: READ_FIELDS.consistency,
    }),
  }),
};

export function checkedSql(sql: SqlStore, tracer?: Tracer): SqlStore {
  return publicObject(SQL, sql, { tracer, group: "sql" });
}

const LOG: MethodTable<ReplicatedLog> = {
  subscribe: requestSignature('log.subscribe({ fromIndex: 1, keyPrefixes: ["a/"] })', {
    request: is.optional(request({ fromIndex: amount, keyPrefixes: texts, progressEveryMs: amount })),
  }),
};

export function checkedLog(log: ReplicatedLog, tracer?: Tracer): ReplicatedLog {
  return publicObject(LOG, log, { tracer, group: "log" });
}

const nodeId = is.number;
const LISTED_NODE = { fields: ["status", "software", "lastSeenWallMs"], marks: ["status"] };
const node = request({ nodeId, peerId: is.string, addresses: is.listOf(is.string) }, LISTED_NODE);

const CLUSTER: MethodTable<ClusterController> = {
  init: signature("cluster.init([{ nodeId: 1, peerId, addresses }])", { members: is.listOf(node), options }),
  addLearner: signature("cluster.addLearner({ nodeId: 2, peerId, addresses })", {
    node,
    options: callOptions({ waitForCatchUp: flag }),
  }),
  promoteLearner: signature("cluster.promoteLearner(2)", {
    nodeId,
    options: callOptions({ replace: amount, force: flag }),
  }),
  changeMembership: signature("cluster.changeMembership([1, 2, 3])", {
    voters: is.listOf(nodeId),
    options: callOptions({ retainRemovedAsLearners: flag }),
  }),
  removeNode: signature("cluster.removeNode(2)", { nodeId, options }),
  transferLeadership: signature("cluster.transferLeadership(2)", { nodeId: amount, options }),
  currentState: onlyOptions("cluster.currentState"),
  getMetrics: onlyOptions("cluster.getMetrics"),
  triggerSnapshot: onlyOptions("cluster.triggerSnapshot"),
  getLeader: onlyOptions("cluster.getLeader"),
};

export function checkedCluster(cluster: ClusterController, tracer?: Tracer): ClusterController {
  return publicObject(CLUSTER, cluster, { tracer, group: "cluster" });
}
