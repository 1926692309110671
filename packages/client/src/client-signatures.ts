/**
 * Checks at run time the argument types of all calls except those of the key-value store, for callers without
 * TypeScript.
 */
import { DOCUMENT_ACCESSES, type ClusterController, type ReplicatedLog, type SqlStore } from "@aspenjs/kv";
import { argumentChecks, limitArguments } from "@aspenjs/kv/internal";
import { TICKET_ACCESSES } from "@aspenjs/protocol";
import type { Tracer } from "@aspenjs/store-kit/internal";
import type { BlobClient, BlobTags } from "./blobs/blob-client.ts";
import type { ClusterDocument, DocumentClient } from "./documents/document-client.ts";

const { is, signature, request, requestSignature, callOptions, source, topics, READ_FIELDS, TRANSFER_FIELDS } =
  argumentChecks;
const { CONDITION, HISTORY, NO_LIFETIME, PAGING, SELECTION } = topics;

type Signature = ((...given: unknown[]) => void) & { readonly parameterCount?: number };
/** Maps each method to the check of its arguments, so that a new method does not compile without a check. */
type Signatures<Target> = Readonly<Record<keyof Target, Signature>>;
type AsyncMethod = (...given: unknown[]) => Promise<unknown>;

/** Wraps the methods of the target, so that each rejects when its arguments are wrong. */
function checked<Target extends object>(
  target: Target,
  signatures: Signatures<Target>,
  group: string,
  tracer: Tracer | undefined,
): Target {
  const methods = Object.entries<Signature>(signatures).map(([name, assertArguments]): [string, AsyncMethod] => [
    name,
    async (...given) => {
      assertArguments(...given);
      // `null` is passed on as `undefined`, so that default parameters apply.
      return (target as Record<string, AsyncMethod>)[name]?.(...given.map((argument) => argument ?? undefined));
    },
  ]);
  // A signature without a count takes a request and options.
  const counts = Object.entries<Signature>(signatures).map(
    ([name, { parameterCount = 2 }]) => [name, parameterCount] as const,
  );
  const calls = limitArguments(Object.fromEntries(methods), Object.fromEntries(counts) as never);
  tracer?.instrument(calls, Object.keys(signatures), { group });
  return calls as Target;
}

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
const page = is.optional(request({ prefix: text, after: text, limit: amount }, SELECTION, PAGING));

const onlyOptions = (method: string): Signature => signature(`${method}({ deadlineMs: 5_000 })`, { options });

/**
 * Unknown options with these names are refused, because ignoring them would give a ticket more rights than its issuer
 * meant.
 */
const RIGHTS = {
  names: /^(?:access|readonly|role|permissions?|grants?|scopes?)$/,
  reason: "it would not limit the ticket",
};
const TICKET_LIFETIME = { ...NO_LIFETIME, reason: "the lifetime of a ticket is ttlMs" };
const NO_EXPIRY = { ...NO_LIFETIME, reason: "this does not expire" };
const TICKET_TOPICS = [RIGHTS, TICKET_LIFETIME, SELECTION];
const ticketOptions = callOptions(
  { access: is.oneOf(TICKET_ACCESSES), keyPrefixes: texts, ttlMs: amount },
  ...TICKET_TOPICS,
);

type ClientMethod =
  | "issueTicket"
  | "revokeTicket"
  | "rotateSecret"
  | "joinTicket"
  | "observe"
  | "listNodes"
  | "activity"
  | "checkState"
  | "backup";

export const CLIENT_SIGNATURES: Readonly<Record<ClientMethod, Signature>> = {
  issueTicket: signature('issueTicket({ access: "read", keyPrefixes: ["a/"], ttlMs: 60_000 })', {
    options: is.allOf(is.object({}), ticketOptions),
  }),
  revokeTicket: signature("revokeTicket(ticket)", { ticket: is.string, options }),
  rotateSecret: signature('rotateSecret({ step: "look" })', {
    step: is.object({ step: is.string, secretName: text }),
    options,
  }),
  joinTicket: signature("joinTicket()", { options: callOptions({}, RIGHTS, NO_EXPIRY) }),
  observe: onlyOptions("observe"),
  listNodes: onlyOptions("listNodes"),
  activity: onlyOptions("activity"),
  checkState: signature("checkState({ withDetails: true })", { options: callOptions({ withDetails: flag }) }),
  backup: signature("for await (const bytes of backup()) …", {
    options: callOptions(
      { ...TRANSFER_FIELDS, onBegun: handler, onOmitted: handler, onDigest: handler, skipLostValues: flag },
      SELECTION,
    ),
  }),
};

const TAGS: Signatures<BlobTags> = {
  set: signature('blobs.tags.set("name", hash)', { name, hash, options: callOptions({}, NO_EXPIRY) }),
  get: signature('blobs.tags.get("name")', { name, options }),
  list: requestSignature('blobs.tags.list({ prefix: "a" })', {
    request: is.optional(request({ prefix: nullableText, after: nullableText, limit: amount }, SELECTION, PAGING)),
  }),
  delete: signature('blobs.tags.delete("name")', { name, options }),
};

const BLOBS: Signatures<Omit<BlobClient, "tags">> = {
  add: signature('blobs.add(bytes, { tag: "name" })', {
    source,
    options: callOptions(
      { ...TRANSFER_FIELDS, tag: nullableText, byteLength: nullableAmount, isDirectory: flag },
      NO_EXPIRY,
    ),
  }),
  get: signature("blobs.get(hash, { start: 0, end: 100 })", {
    hash,
    range: is.optional(request({ start: amount, end: nullableAmount }, SELECTION, PAGING)),
    options: transfer,
  }),
  getDirectory: signature("blobs.getDirectory(hash)", {
    hash,
    range: is.optional(request({ start: amount }, PAGING)),
    options: transfer,
  }),
  list: requestSignature("blobs.list({ limit: 100 })", {
    request: is.optional(request({ after: text, limit: amount }, SELECTION, PAGING)),
  }),
  status: signature("blobs.status(hash)", { hash, options }),
  delete: signature("blobs.delete(hash)", { hash, options }),
  collect: requestSignature("blobs.collect({ isDryRun: true })", { request: is.optional(request({ isDryRun: flag })) }),
  startVerification: onlyOptions("blobs.startVerification"),
  verification: onlyOptions("blobs.verification"),
  ticket: signature("blobs.ticket(hash, { ttlMs: 60_000 })", {
    hash,
    options: callOptions({ ttlMs: amount }, TICKET_LIFETIME),
  }),
};

export function checkedBlobs(blobs: BlobClient, tracer?: Tracer): BlobClient {
  return {
    ...checked<Omit<BlobClient, "tags">>(blobs, BLOBS, "blobs", tracer),
    tags: checked(blobs.tags, TAGS, "blobs.tags", tracer),
  };
}

const SETTINGS = {
  priority: amount,
  isEnabled: is.nullable(is.boolean),
  prefixes: texts,
  excludedPrefixes: texts,
  exportedPrefixes: texts,
};

const NO_SETTINGS = {
  names: /^(?:ticket|priority|isenabled|(?:exported|excluded)?prefixes)$/,
  reason: "documents.create takes tickets and settings",
};

const DOCUMENTS: Signatures<Omit<DocumentClient, "open">> = {
  ensure: signature('documents.ensure("name")', { name, options: callOptions({}, NO_EXPIRY, NO_SETTINGS) }),
  list: signature('documents.list({ prefix: "a", limit: 100 })', {
    options: callOptions({ prefix: text, after: text, limit: amount, isWatched: flag }),
  }),
  create: signature('documents.create("name", { exportedPrefixes: ["a/"] })', {
    name,
    options: callOptions({ ...SETTINGS, ticket: text }, NO_EXPIRY),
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

const documentDeletion = request({ kind: is.anything, key }, CONDITION);
const documentWrite = is.tagged("kind", {
  put: request({ kind: is.anything, key, value: is.bytes }, NO_EXPIRY, CONDITION),
  delete: documentDeletion,
  deletePrefix: documentDeletion,
});
const grant = request({ access: is.oneOf(DOCUMENT_ACCESSES), prefix: is.string }, NO_EXPIRY);

const DOCUMENT: Signatures<Omit<ClusterDocument, "name" | "changes">> = {
  get: signature('document.get("key")', { key, options }),
  put: signature('document.put("key", "text")', {
    key,
    value: is.where("a string or a Uint8Array", (value) => typeof value === "string" || value instanceof Uint8Array),
    options: callOptions({}, NO_EXPIRY),
  }),
  delete: signature('document.delete("key")', { key, options: callOptions({}, SELECTION) }),
  write: signature('document.write([{ kind: "put", key: "a", value: bytes }])', {
    changes: is.listOf(documentWrite),
    options: callOptions({}, NO_EXPIRY),
  }),
  list: requestSignature('document.list({ prefix: "a/" })', { request: page }),
  createTicket: signature('document.createTicket({ grants: [{ access: "read", prefix: "" }], ttlMs: 60_000 })', {
    options: callOptions({ grants: is.optional(is.listOf(grant)), ttlMs: amount }, ...TICKET_TOPICS),
  }),
  synchronize: onlyOptions("document.synchronize"),
};
const assertOpen = signature('documents.open("name")', { name });
const assertChanges = signature("document.changes({ signal })", { options: callOptions({}, SELECTION) });

export function checkedDocuments(documents: DocumentClient, tracer?: Tracer): DocumentClient {
  const open = (opened: string): ClusterDocument => {
    assertOpen(opened);
    const document = documents.open(opened);
    const calls: ClusterDocument = {
      ...checked<Omit<ClusterDocument, "name" | "changes">>(document, DOCUMENT, "document", tracer),
      name: document.name,
      async *changes(given) {
        assertChanges(given);
        yield* document.changes(given ?? {});
      },
    };
    return limitArguments(calls as Pick<ClusterDocument, "changes">, {}, { changes: 1 }) as ClusterDocument;
  };
  const client: DocumentClient = {
    ...checked<Omit<DocumentClient, "open">>(documents, DOCUMENTS, "documents", tracer),
    open,
  };
  return limitArguments(client as Pick<DocumentClient, "open">, {}, { open: 1 }) as DocumentClient;
}

const PARAMETERS = { names: /^(?:params|args|values|bindings)$/, reason: "the field is called parameters" };
const SQL: Signatures<SqlStore> = {
  query: requestSignature('sql.query({ sql: "SELECT value_text FROM kv WHERE key = ?", parameters: ["a"] })', {
    request: request(
      { sql: is.string, parameters: is.optional(is.listOf(is.present)), consistency: READ_FIELDS.consistency },
      PARAMETERS,
    ),
  }),
};

export function checkedSql(sql: SqlStore, tracer?: Tracer): SqlStore {
  return checked(sql, SQL, "sql", tracer);
}

const LOG: Signatures<ReplicatedLog> = {
  subscribe: requestSignature('log.subscribe({ fromIndex: 1, keyPrefixes: ["a/"] })', {
    request: is.optional(
      request({ fromIndex: amount, keyPrefixes: texts, progressEveryMs: amount }, SELECTION, HISTORY),
    ),
  }),
};

export function checkedLog(log: ReplicatedLog, tracer?: Tracer): ReplicatedLog {
  return checked(log, LOG, "log", tracer);
}

const nodeId = is.number;
const node = is.object({ nodeId, peerId: is.string, addresses: is.listOf(is.string) });

const CLUSTER: Signatures<ClusterController> = {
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
  return checked(cluster, CLUSTER, "cluster", tracer);
}
