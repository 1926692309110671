import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import {
  DocumentSync,
  limits,
  OnDemandSync,
  SharedDocument,
  synchronize,
  viewKey,
  viewPrefix,
} from "@aspenjs/docs-crdt";
import { DocumentGossip, documentGossipsub, PrivateDocumentGossip } from "@aspenjs/docs-crdt/gossipsub";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import { examineDocument, openDocument, repairDocument } from "@aspenjs/docs-crdt/sqlite";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { subject, whole, type Call, type Table } from "../table.ts";

const ID = "ab".repeat(32);
const clock = whole(createSystemClock());
const random = whole(createSystemRandom());
const signal = new AbortController().signal;
const ignore = (): void => {};
const optionalAt = (index: number) => ({ [index]: ["undefined"], [`${index}.*`]: ["undefined"] }) as const;
const optionalFields = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [`0.${name}`, ["undefined"] as const]));

async function contentOf(document: SharedDocument): Promise<unknown> {
  const values = await Promise.all(document.list().map(({ key }) => document.read(key)));
  return [document.entries(), values, document.keys, document.peers, document.fingerprint];
}

async function filled(document: SharedDocument, directory: string) {
  await document.put("oak", "tree");
  await document.put("large", "x".repeat(5_000));
  const ticket = document.createTicket();
  return { document, directory, ticket, copy: createMemoryDocument({ ticket }) };
}

type Filled = Awaited<ReturnType<typeof filled>>;

const query = () => ({ prefix: "", after: "a", isDescending: false, limit: 5 });
const viewOptions = () => ({ codec: whole({ decode: (bytes: Uint8Array) => bytes }), onError: ignore });

const WRITES: Record<string, Call<Filled>> = {
  "SharedDocument.put": {
    args: () => ["elm", Buffer.from("tree")],
    run: ({ document }, key, value) => document.put(key, value),
    accepts: { "1": ["string"] },
    refused: () => [
      ["k".repeat(limits.keyBytesMax + 1), "tree"],
      ["elm", "\uD83C"],
    ],
  },
  "SharedDocument.put of a large value": {
    args: () => ["elm", Buffer.alloc(20_000, "elm")],
    run: ({ document }, key, value) => document.put(key, value),
    accepts: { "1": ["string"] },
  },
  "SharedDocument.delete": { args: () => ["oak"], run: ({ document }, key) => document.delete(key) },
  "SharedDocument.deletePrefix": { args: () => ["o"], run: ({ document }, prefix) => document.deletePrefix(prefix) },
  "SharedDocument.write": {
    args: ({ document }) => [
      [
        { kind: "put", key: "elm", value: Buffer.from("tree") },
        { ...document.get("large")?.content, key: "same" },
      ],
    ],
    run: ({ document }, changes) => document.write(changes),
    accepts: { "0.0.value": ["string"] },
  },
  "SharedDocument.createTicket": {
    args: () => [
      { grants: [{ access: "read", prefix: "o/", expiresAtMs: 5 }], peers: [{ peerId: "a", addresses: ["address"] }] },
    ],
    run: ({ document }, options) => document.createTicket(options),
    accepts: {
      ...optionalAt(0),
      ...optionalFields("grants.0.expiresAtMs"),
      "0.grants.0.prefix": ["undefined", "empty"],
      "0.peers": ["undefined", "empty"],
    },
    refused: () => [[{ peers: [{ peerId: "a", addresses: Array.from({ length: 17 }, () => "address") }] }]],
  },
  "SharedDocument.revoke": {
    args: () => [ID, { keepUntilMs: 5 }],
    run: ({ document }, author, options) => document.revoke(author, options),
    accepts: { ...optionalAt(1), "1.keepUntilMs": ["fraction"] },
  },
  "SharedDocument.revokeTicket": {
    args: ({ ticket }) => [ticket],
    run: ({ document }, ticket) => document.revokeTicket(ticket),
  },
  synchronize: { args: ({ document, copy }) => [document, copy], run: (_, left, right) => synchronize(left, right) },
};

const READS: Record<string, Call<Filled>> = {
  "SharedDocument.get": { args: () => ["oak"], run: ({ document }, key) => document.get(key) },
  "SharedDocument.read": { args: () => ["oak"], run: ({ document }, key) => document.read(key) },
  "SharedDocument.read of a large value": { args: () => ["large"], run: ({ document }, key) => document.read(key) },
  "SharedDocument.readText": { args: () => ["oak"], run: ({ document }, key) => document.readText(key) },
  "SharedDocument.waitForContent": {
    args: () => ["large", { signal }],
    run: ({ document }, key, options) => document.waitForContent(key, options),
    accepts: optionalAt(1),
  },
  "SharedDocument.list": {
    args: () => [query()],
    run: ({ document }, options) => document.list(options),
    accepts: optionalAt(0),
  },
  "SharedDocument.entries": {
    args: ({ document }) => [{ ...query(), key: "oak", author: document.author }],
    run: ({ document }, options) => document.entries(options),
    accepts: optionalAt(0),
  },
  "SharedDocument.changes": {
    args: () => [{ after: 0, signal }],
    run: ({ document }, options) => document.changes(options).next(),
    accepts: optionalAt(0),
  },
  "SharedDocument.references": { args: () => [], run: ({ document }) => document.references() },
  "SharedDocument.get and the getters": {
    args: () => [],
    run: ({ document }) => [document.keys, document.peers, document.refusals, document.heldBack],
  },
  viewKey: {
    args: ({ document }) => [document, "oak", viewOptions()],
    run: (_, document, key, options) => viewKey(document, key, options).getSnapshot(),
    accepts: optionalAt(2),
  },
  viewPrefix: {
    args: ({ document }) => [document, "o", viewOptions()],
    run: (_, document, prefix, options) => [...viewPrefix(document, prefix, options).getSnapshot().values()],
    accepts: { "1": ["empty"], ...optionalAt(2) },
  },
};

const COPY: Call<Filled> = {
  args: ({ directory }) => [join(directory, "copy.sqlite")],
  run: ({ document }, path) => document.copyTo(path),
};

function documentSubject(open: (directory: string) => SharedDocument | Promise<SharedDocument>, more = {}) {
  return subject({
    setUp: async ({ directory }) => await filled(await open(directory), directory),
    tearDown: ({ document }) => document.close(),
    stored: ({ document }) => contentOf(document),
    calls: { ...WRITES, ...READS, ...more },
  });
}

const replicaOptions = (keys: Uint8Array) => ({
  keys: Buffer.from(keys),
  wallMs: () => 5,
  random,
  values: createMemoryBlobStore(),
});
const OPTIONAL_OPTIONS = optionalFields("keys", "wallMs", "random", "values", "ticket", "isDirectoryLocked");

const opening = subject({
  async setUp({ directory }) {
    const [path, scratchDirectory] = [join(directory, "closed.sqlite"), join(directory, "scratch")];
    mkdirSync(scratchDirectory);
    const closed = await openDocument({ path, isDirectoryLocked: true });
    const { keys, id } = closed;
    const ticket = closed.createTicket();
    await closed.close();
    return { directory, path, scratchDirectory, keys, id, ticket };
  },
  stored: ({ directory }, result?: unknown) =>
    result instanceof SharedDocument ? result.keys : readdirSync(directory),
  calls: {
    createMemoryDocument: {
      args: ({ keys }) => [replicaOptions(keys)],
      run: (_, options) => createMemoryDocument(options),
      accepts: optionalAt(0),
      refused: () => [[{ ticket: 5 }]],
    },
    SharedDocument: {
      args: ({ keys }) => [new MemoryStore(), replicaOptions(keys)],
      run: (_, store, options) => new SharedDocument(store, options),
      accepts: optionalAt(1),
    },
    openDocument: {
      args: ({ directory, keys, ticket }) => [
        { path: join(directory, "new.sqlite"), isDirectoryLocked: true, ticket, ...replicaOptions(keys) },
      ],
      run: (_, options) => openDocument(options),
      accepts: { ...OPTIONAL_OPTIONS, "0.ticket": ["undefined", "function"] },
      refused: () => [[{ path: "" }]],
      dispose: (document: SharedDocument) => document.close(),
    },
    examineDocument: {
      args: ({ path, id, scratchDirectory }) => [{ path, documentId: id, scratchDirectory }],
      run: (_, options) => examineDocument(options),
      refused: ({ path, id, directory }) => [[{ path, documentId: id, scratchDirectory: directory }]],
    },
    repairDocument: {
      args: ({ path, keys }) => [{ path, keys: Buffer.from(keys), fetch: () => Promise.resolve() }],
      run: (_, options) => repairDocument(options),
    },
  },
});

const peers = subject({
  async setUp() {
    const network = createMemoryNetwork({ clock, random });
    const gate = { mayConnect: () => true, mayUse: () => true };
    const [own, peer, lender, unstarted] = ["own", "peer", "lender", "unstarted"].map((name) =>
      whole(network.createTransport(name, { gate })),
    );
    if (!own || !peer || !lender || !unstarted) throw new Error("a transport is missing");
    const document = createMemoryDocument();
    await document.put("oak", "tree");
    const [sync, other] = [
      new DocumentSync({ transport: own, clock, random }),
      new DocumentSync({ transport: peer, clock, random }),
    ];
    sync.add(document);
    other.add(createMemoryDocument({ ticket: document.createTicket() }));
    const lent = createMemoryDocument({ ticket: document.createTicket() });
    const onDemand = new OnDemandSync({ transport: lender, clock, withDocument: (work) => work(lent) });
    const transports = [own, peer, lender];
    await Promise.all(transports.map((transport) => transport.start()));
    await Promise.all([own, lender].map((each) => each.connect(network.addressOf("peer"), { deadlineMs: 20_000 })));
    await sync.whenSynced(document);
    return { document, sync, other, onDemand, own, unstarted, transports, address: network.addressOf("lender") };
  },
  async tearDown({ sync, other, transports }) {
    for (const each of [sync, other]) each.close();
    await Promise.all(transports.map((transport) => transport.stop()));
  },
  stored: async ({ document, sync }) => [await contentOf(document), sync.documents.length],
  calls: {
    DocumentSync: {
      args: ({ unstarted }) => {
        const optional = { mayShare: ignore, mayAsk: ignore, onReader: ignore, logger: whole(SILENT_LOGGER) };
        return [{ transport: unstarted, clock, random, exchange: whole({ fetch: ignore }), ...optional }];
      },
      run: (_, options) => new DocumentSync(options),
      accepts: optionalFields("exchange", "mayShare", "mayAsk", "onReader", "logger"),
      dispose: (sync: DocumentSync) => sync.close(),
    },
    "DocumentSync.add": {
      args: () => [createMemoryDocument(), { gossip: new PrivateDocumentGossip(() => true) }],
      run: ({ sync }, document, options) => sync.add(document, options),
      accepts: optionalAt(1),
    },
    "DocumentSync.remove": { args: ({ document }) => [document], run: ({ sync }, document) => sync.remove(document) },
    "DocumentSync.compareWith": { args: () => ["peer"], run: ({ sync }, peerId) => sync.compareWith(peerId) },
    "DocumentSync.synchronize": {
      args: ({ document }) => [document, "peer"],
      run: ({ sync }, document, peerId) => sync.synchronize(document, peerId),
    },
    "DocumentSync.whenSynced": {
      args: ({ document }) => [document, { signal }],
      run: ({ sync }, document, options) => sync.whenSynced(document, options),
      accepts: optionalAt(1),
    },
    "DocumentSync.statusOf": {
      args: ({ document }) => [document],
      run: ({ sync }, document) => sync.statusOf(document),
    },
    "DocumentSync.mayRead": { args: () => ["peer", ID], run: ({ sync }, peerId, hash) => sync.mayRead(peerId, hash) },
    OnDemandSync: {
      args: ({ unstarted }) => [{ transport: unstarted, clock, withDocument: ignore }],
      run: (_, options) => new OnDemandSync(options),
    },
    "OnDemandSync.synchronize": { args: () => ["peer"], run: ({ onDemand }, peerId) => onDemand.synchronize(peerId) },
    "OnDemandSync.mayRead": {
      args: () => ["peer", ID],
      run: ({ onDemand }, peerId, hash) => onDemand.mayRead(peerId, hash),
    },
  },
});

/** Stands in for gossipsub, which keeps the messages that it publishes. */
function serviceKeeping(messages: Uint8Array[]) {
  const publish = (_topic: string, message: Uint8Array) => Promise.resolve(messages.push(message));
  return whole({ topicValidators: new Map(), subscribe: ignore, getSubscribers: () => [], publish }) as never;
}

function gossipSubject(
  name: string,
  create: (messages: Uint8Array[]) => DocumentGossip | PrivateDocumentGossip,
  row: Call<unknown>,
) {
  return subject<{ messages: Uint8Array[]; gossip: DocumentGossip | PrivateDocumentGossip }>({
    setUp() {
      const messages: Uint8Array[] = [];
      return { messages, gossip: create(messages) };
    },
    stored: ({ messages }) => messages,
    calls: {
      [name]: row,
      [`${name}.join`]: { args: () => [ID, ignore], run: ({ gossip }, id, listener) => gossip.join(id, listener) },
      [`${name}.publish`]: {
        args: () => [ID, Buffer.from("entries")],
        run: ({ gossip }, id, message) => gossip.publish(id, message),
      },
      [`${name}.peersOf`]: { args: () => [ID], run: ({ gossip }, id) => gossip.peersOf(id) },
      documentGossipsub: { args: () => [], run: () => documentGossipsub() },
    },
  });
}

const because = (reason: string, names: readonly string[]) => Object.fromEntries(names.map((name) => [name, reason]));
const WITHOUT_DATA = [
  ...["DocumentSync", "SharedDocument"].map((name) => `${name}.close`),
  ...["flush", "compact", "destroy"].map((name) => `YjsProvider.${name}`),
];

export default {
  subjects: {
    "in a file": documentSubject(
      (directory) =>
        openDocument({
          path: join(directory, "notes.sqlite"),
          isDirectoryLocked: true,
          values: createMemoryBlobStore(),
        }),
      { "SharedDocument.copyTo": COPY },
    ),
    "in memory": documentSubject(() => createMemoryDocument({ values: createMemoryBlobStore() })),
    opening,
    "between peers": peers,
    gossip: gossipSubject("DocumentGossip", (messages) => new DocumentGossip(serviceKeeping(messages)), {
      args: () => [serviceKeeping([])],
      run: (_, service) => new DocumentGossip(service),
    }),
    "private gossip": gossipSubject("PrivateDocumentGossip", () => new PrivateDocumentGossip(() => true), {
      args: () => [ignore],
      run: (_, mayTakePart) => new PrivateDocumentGossip(mayTakePart),
    }),
  },
  unchecked: {
    ...because("takes no arguments, and returns no data", WITHOUT_DATA),
    ...because("marked @internal", ["DocumentSync.compareTracked", "SharedDocument.find", "SharedDocument.writeAt"]),
    YjsProvider: "needs the library yjs; packages/docs-crdt/test/arguments.test.ts tries wrong arguments",
    deleteDocument: "needs a browser; it checks its one option before it looks for IndexedDB",
  },
} satisfies Table;
