import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  addCollection,
  addDirectoryStream,
  blobCid,
  BlobExchange,
  BlobStore,
  decodeBlobTicket,
  encodeBlobTicket,
  limits,
  parseBlobCid,
  readCollection,
} from "@aspenjs/blobs";
import {
  addDirectory,
  addFile,
  examineBlobStore,
  exportCollection,
  exportFile,
  openBlobStore,
} from "@aspenjs/blobs/fs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { subject, whole, type Call, type Table } from "../table.ts";

const HASH = "ab".repeat(32);
const DIRECTORY_STREAM = '{"aspenDirectory":1,"files":[{"name":"a","size":3}]}\noak';
const clock = whole(createSystemClock());
const random = whole(createSystemRandom());
const signal = new AbortController().signal;
const ignore = (): void => {};
const bytesOf = (byteLength: number): Buffer => Buffer.alloc(byteLength, "oak");
const optionalAt = (index: number) => ({ [index]: ["undefined"], [`${index}.*`]: ["undefined"] }) as const;

async function contentOf(store: BlobStore): Promise<unknown> {
  const blobs = await Promise.all(store.list().map(async (blob) => [blob, await store.read(blob.hash)]));
  return { blobs, tags: store.tags.list() };
}

async function filled(store: BlobStore, directory: string) {
  const { hash } = await store.add(bytesOf(20_000), { tag: "kept" });
  const small = await store.add(bytesOf(5));
  const collection = await addCollection(store, [{ name: "a", hash }], { tag: "collection" });
  const files = join(directory, "files");
  mkdirSync(files);
  writeFileSync(join(files, "a"), "elm");
  const reader = await store.open(hash);
  return { store, hold: store.hold(), reader, hash, small: small.hash, collection: collection.hash, files };
}

type Filled = Awaited<ReturnType<typeof filled>>;

function addOptions({ hold }: Filled) {
  return { tag: "new", hold, format: "raw", signal, onProgress: ignore };
}

const STORE_CALLS: Record<string, Call<Filled>> = {
  "BlobStore.add": {
    args: (world) => [bytesOf(7), addOptions(world)],
    run: ({ store }, source, options) => store.add(source, options),
    accepts: optionalAt(1),
    refused: () => [
      [["text"]],
      [new Uint16Array(0)],
      [bytesOf(7), { tag: "t".repeat(limits.tagBytesMax + 1) }],
      [bytesOf(7), { tag: "new", format: "sequence" }],
    ],
  },
  "BlobStore.add of chunks": {
    args: () => [[bytesOf(20_000), bytesOf(9)]],
    run: ({ store }, source) => store.add(source),
    accepts: { "0": ["bytes"] },
  },
  "BlobStore.open": {
    args: ({ hash }) => [hash],
    run: ({ store }, hash) => store.open(hash),
    dispose: (reader: Filled["reader"]) => reader.close(),
  },
  "BlobStore.read": {
    args: ({ small }) => [small, { start: 1, end: 4 }],
    run: ({ store }, hash, range) => store.read(hash, range),
    accepts: optionalAt(1),
  },
  "BlobStore.stream": {
    args: ({ hash }) => [hash, { start: 1, end: 19_000 }],
    run: ({ store }, hash, range) => store.stream(hash, range),
    accepts: optionalAt(1),
  },
  "BlobStore.status": { args: ({ hash }) => [hash], run: ({ store }, hash) => store.status(hash) },
  "BlobStore.verify": {
    args: ({ hash }) => [hash, { range: { start: 0, end: 9 }, signal, onVerified: ignore }],
    run: ({ store }, hash, options) => store.verify(hash, options),
    accepts: { ...optionalAt(1), "1.range.*": ["undefined"] },
  },
  "BlobStore.list": {
    args: () => [{ after: "0", limit: 5 }],
    run: ({ store }, page) => store.list(page),
    accepts: optionalAt(0),
  },
  "BlobStore.hold": { args: () => [], run: ({ store }) => store.hold() },
  "BlobStore.delete": { args: ({ small }) => [small], run: ({ store }, hash) => store.delete(hash) },
  "BlobStore.collectGarbage": {
    args: () => [{ isDryRun: false }],
    run: ({ store }, options) => store.collectGarbage(options),
    accepts: optionalAt(0),
  },
  "BlobStore.childrenOf": { args: ({ collection }) => [collection], run: ({ store }, hash) => store.childrenOf(hash) },
  "BlobHold.protect": {
    args: ({ hash }) => [{ hash, format: "raw" }],
    run: ({ hold }, reference) => hold.protect(reference),
    accepts: { "0.format": ["undefined"] },
  },
  "BlobHold.release": { args: () => [], run: ({ hold }) => hold.release() },
  "BlobReader.read": {
    args: () => [{ start: 1, end: 4 }],
    run: ({ reader }, range) => reader.read(range),
    accepts: optionalAt(0),
  },
  "BlobReader.stream": {
    args: () => [{ start: 1, end: 4 }],
    run: ({ reader }, range) => reader.stream(range),
    accepts: optionalAt(0),
  },
  "BlobReader.close": { args: () => [], run: ({ store, hash }) => store.open(hash).then((reader) => reader.close()) },
  "BlobTags.set": {
    args: ({ hash }) => ["new", { hash, format: "raw" }],
    run: ({ store }, name, reference) => store.tags.set(name, reference),
    accepts: { "1.format": ["undefined"] },
    refused: ({ small }) => [["new", { hash: small, format: "sequence" }]],
  },
  "BlobTags.changeFor": {
    args: ({ hash }) => ["new", { hash, format: "raw" }],
    run: ({ store }, name, reference) => store.tags.changeFor(name, reference),
    accepts: { "1.format": ["undefined"] },
  },
  "BlobTags.get": { args: () => ["kept"], run: ({ store }, name) => store.tags.get(name) },
  "BlobTags.list": {
    args: () => [{ prefix: "k", after: "a", limit: 5 }],
    run: ({ store }, page) => store.tags.list(page),
    accepts: { ...optionalAt(0), "0.prefix": ["undefined", "empty"] },
  },
  "BlobTags.rename": { args: () => ["kept", "moved"], run: ({ store }, from, to) => store.tags.rename(from, to) },
  "BlobTags.delete": { args: () => ["kept"], run: ({ store }, name) => store.tags.delete(name) },
};

const COLLECTION_CALLS: Record<string, Call<Filled>> = {
  addCollection: {
    args: (world) => [world.store, [{ name: "b", hash: world.hash }], addOptions(world)],
    run: (_, store, children, options) => addCollection(store, children, options),
    accepts: optionalAt(2),
  },
  readCollection: {
    args: ({ store, collection }) => [store, collection],
    run: (_, store, hash) => readCollection(store, hash),
  },
  addDirectoryStream: {
    args: (world) => [world.store, [Buffer.from(DIRECTORY_STREAM)], addOptions(world)],
    run: (_, store, source, options) => addDirectoryStream(store, source, options),
    accepts: optionalAt(2),
  },
  addFile: {
    args: (world) => [world.store, join(world.files, "a"), { ...addOptions(world), isReferenced: false }],
    run: (_, store, path, options) => addFile(store, path, options),
    accepts: optionalAt(2),
  },
  addDirectory: {
    args: (world) => [world.store, world.files, { ...addOptions(world), isReferenced: false, onOmitted: ignore }],
    run: (_, store, path, options) => addDirectory(store, path, options),
    accepts: optionalAt(2),
    refused: ({ store }) => [[store, ""]],
  },
  exportFile: {
    args: ({ store, hash, files }) => [store, hash, join(files, "copy")],
    run: (_, store, hash, path) => exportFile(store, hash, path),
    refused: ({ store, hash }) => [[store, hash, "a\0b"]],
  },
  exportCollection: {
    args: ({ store, collection, files }) => [store, collection, join(files, "copy")],
    run: (_, store, hash, path) => exportCollection(store, hash, path),
  },
};

function storeSubject(open: (directory: string) => BlobStore | Promise<BlobStore>) {
  return subject({
    setUp: async ({ directory }) => await filled(await open(directory), directory),
    tearDown: ({ store, reader }) => reader.close().then(() => store.close()),
    stored: async ({ store, files }) => [await contentOf(store), readdirSync(files)],
    objects: ({ store, hold, reader }) => ({ BlobTags: store.tags, BlobHold: hold, BlobReader: reader }),
    calls: { ...STORE_CALLS, ...COLLECTION_CALLS },
  });
}

const providers = () => [{ peerId: "sender", addresses: ["address"] }];

const exchanges = subject({
  async setUp() {
    const network = createMemoryNetwork({ clock, random });
    const gate = { mayConnect: () => true, mayUse: () => true };
    const start = async (name: string) => {
      const [store, transport] = [createMemoryBlobStore(), network.createTransport(name, { gate })];
      const exchange = new BlobExchange({ store, transport, clock, mayPush: () => true });
      const { hash } = await store.add(Buffer.alloc(20_000, name));
      await transport.start();
      return { store, transport, exchange, hash };
    };
    const [sender, own] = [await start("sender"), await start("own")];
    await own.transport.connect(network.addressOf("sender"), { deadlineMs: 20_000 });
    return { ...own, sender, unstarted: whole(network.createTransport("unstarted", { gate })) };
  },
  tearDown: ({ transport, sender }) => Promise.all([transport.stop(), sender.transport.stop()]),
  stored: async ({ store, sender }) => [await contentOf(store), await contentOf(sender.store)],
  calls: {
    BlobExchange: {
      args: ({ store, unstarted }) => [
        { store, served: store, transport: unstarted, clock, mayRead: ignore, mayPush: ignore, onDoubt: ignore },
      ],
      run: (_, options) => new BlobExchange(options),
      accepts: Object.fromEntries(
        ["served", "mayRead", "mayPush", "onDoubt"].map((name) => [`0.${name}`, ["undefined"]]),
      ),
    },
    "BlobExchange.fetch": {
      args: ({ store, sender }) => [
        { hash: sender.hash, format: "raw" },
        {
          providers: providers(),
          findProviders: async function* () {},
          ranges: [{ start: 0, end: 20_000 }],
          priority: 1,
          tag: "new",
          hold: store.hold(),
          signal,
          onProgress: ignore,
        },
      ],
      run: ({ exchange }, target, options) => exchange.fetch(target, options),
      accepts: {
        "0.format": ["undefined"],
        "1.*": ["undefined"],
        "1.ranges.0.*": ["undefined"],
        "1.priority": ["negative", "fraction", "infinity"],
        "1.providers": ["undefined", "empty"],
      },
      refused: ({ sender }) => [[sender.hash, {}]],
    },
    "BlobExchange.challenge": {
      args: ({ sender }) => [{ hash: sender.hash, byteLength: 20_000 }, { providers: providers(), signal }, random],
      run: ({ exchange }, blob, options, source) => exchange.challenge(blob, options, source),
      accepts: { "1.signal": ["undefined"] },
    },
    "BlobExchange.ask": {
      args: ({ sender }) => ["sender", [sender.hash]],
      run: ({ exchange }, peerId, hashes) => exchange.ask(peerId, hashes),
      refused: () => [["sender", Array.from({ length: limits.askedHashesMax + 1 }, () => HASH)]],
    },
    "BlobExchange.push": {
      args: ({ hash }) => ["sender", { hash, format: "raw" }, signal],
      run: ({ exchange }, peerId, reference, ending) => exchange.push(peerId, reference, ending),
      accepts: { "1.format": ["undefined"], "2": ["undefined"] },
    },
  },
});

const functions = subject({
  async setUp({ directory }) {
    const closed = await openBlobStore({ directory: join(directory, "closed") });
    await closed.add(bytesOf(5));
    await closed.close();
    return { directory };
  },
  stored: ({ directory }) => readdirSync(directory),
  calls: {
    openBlobStore: {
      args: ({ directory }) => [{ directory: join(directory, "new"), graceMs: 5, references: () => [] }],
      run: (_, options) => openBlobStore(options),
      accepts: { "0.graceMs": ["undefined", "negative", "fraction", "infinity"], "0.references": ["undefined"] },
      dispose: (store: BlobStore) => store.close(),
    },
    createMemoryBlobStore: {
      args: () => [{ clock, graceMs: 5, references: () => [] }],
      run: (_, options) => createMemoryBlobStore(options),
      accepts: { ...optionalAt(0), "0.graceMs": ["negative", "fraction", "infinity"] },
    },
    BlobStore: {
      args: () => {
        const [catalog, files] = ["catalog", "files"].map((part): unknown =>
          Reflect.get(createMemoryBlobStore(), part),
        );
        return [{ catalog, files, wallMs: () => 0, options: { graceMs: 5 }, onClose: ignore }];
      },
      run: (_, parts) => new BlobStore(parts),
      accepts: { "0.onClose": ["undefined"], "0.options.graceMs": ["negative", "fraction", "infinity"] },
    },
    examineBlobStore: {
      args: ({ directory }) => [
        { directory: join(directory, "closed"), scratchDirectory: directory, onProgress: ignore },
      ],
      run: (_, options) => examineBlobStore(options),
      accepts: { "0.onProgress": ["undefined"] },
      refused: ({ directory }) => [
        [{ directory: join(directory, "closed"), scratchDirectory: `${directory}/closed/` }],
      ],
    },
    "BlobStore.close": { args: () => [], run: () => createMemoryBlobStore().close() },
    blobCid: { args: () => [{ hash: HASH, format: "raw" }], run: (_, reference) => blobCid(reference) },
    parseBlobCid: { args: () => [blobCid({ hash: HASH, format: "raw" })], run: (_, text) => parseBlobCid(text) },
    encodeBlobTicket: {
      args: () => [{ hash: HASH, format: "raw", providers: providers() }],
      run: (_, ticket) => encodeBlobTicket(ticket),
      refused: () => [
        [{ hash: "ab", format: "raw", providers: [] }],
        [{ hash: HASH, format: "raw", providers: [{ peerId: "a", addresses: ["a".repeat(513)] }] }],
      ],
    },
    decodeBlobTicket: {
      args: () => [encodeBlobTicket({ hash: HASH, format: "raw", providers: providers() })],
      run: (_, text) => decodeBlobTicket(text),
    },
  },
});

const INTERNAL_METHODS = [
  "addStaged",
  "addFinished",
  "openContent",
  "openShared",
  "collectLongUnused",
  "receive",
  "endReceiving",
];

export default {
  subjects: {
    "in a directory": storeSubject((directory) => openBlobStore({ directory: join(directory, "store"), graceMs: 0 })),
    "in memory": storeSubject(() => createMemoryBlobStore()),
    "between peers": exchanges,
    "without a store": functions,
  },
  unchecked: Object.fromEntries(INTERNAL_METHODS.map((name) => [`BlobStore.${name}`, "marked @internal"])),
} satisfies Table;
