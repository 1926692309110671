import { join } from "node:path";
import {
  ChainHasher,
  encodeHeader,
  loadChainHasher,
  openLogStore,
  type ChainedLogStore,
  type LogHeader,
  type OpenLogStoreOutcome,
  type RowDisk,
} from "@aspenjs/log-store";
import { compactLmdbLog, examineLmdbLog, openLmdbLogStore } from "@aspenjs/log-store/lmdb";
import { createMemoryLogStore, MemoryDisk } from "@aspenjs/log-store/memory";
import { compactSegmentLog, examineSegmentLog, openSegmentLogStore } from "@aspenjs/log-store/segments";
import type { LogEntry } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { subject, whole, type Call, type Table } from "../table.ts";

const hasher = await loadChainHasher();
const logger = whole(SILENT_LOGGER);
const storeId = "node-1";
const OMITTED = ["undefined"] as const;

function command(index: number, term = 2, bytes: Uint8Array = Buffer.from("oak")): LogEntry {
  return { term, index, payload: { kind: "command", command: bytes } };
}

function membership(index: number): LogEntry {
  const nodes = [{ nodeId: 1, peerId: "a", addresses: ["/memory/a"] }];
  const members = { voters: [1], outgoingVoters: [1], learners: [2], nodes };
  return { term: 2, index, payload: { kind: "membership", membership: members } };
}

function header(): LogHeader {
  const [purged, last] = [1, 2].map((index) => ({ term: 1, index })) as [never, never];
  const state = { hardState: { term: 1, vote: 1 }, purged, last, committed: 1 };
  return { storeId, state, base: Buffer.alloc(32, 1), tip: Buffer.alloc(32, 2) };
}

function storeOf(outcome: OpenLogStoreOutcome): ChainedLogStore {
  if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  return outcome.store;
}

const close = (outcome: OpenLogStoreOutcome): Promise<void> => storeOf(outcome).close();

/** Opens a log with the entries 2 to 4, of which entry 2 is committed. */
async function filled(opening: Promise<OpenLogStoreOutcome>): Promise<ChainedLogStore> {
  const store = storeOf(await opening);
  const entries = [command(1, 1), command(2), membership(3), command(4)];
  await store.append({ entries, hardState: { term: 2, vote: 1 }, committed: 2 });
  await store.purge({ term: 1, index: 1 });
  return store;
}

const STORE_CALLS: Readonly<Record<string, Call<ChainedLogStore>>> = {
  "ChainedLogStore.append": {
    args: () => [
      { entries: [command(4), membership(5)], hardState: { term: 3, vote: 2 }, truncateFrom: 4, committed: 3 },
    ],
    run: (store, batch) => store.append(batch),
    accepts: { "0.hardState": OMITTED, "0.hardState.vote": OMITTED, "0.committed": OMITTED },
    refused: () => [
      [{ entries: [command(5, 2, new Uint8Array(9 * 2 ** 20))] }],
      [{ entries: [command(6)] }],
      [{ entries: [command(5, 1)] }],
      [{ entries: [command(5, 3), command(6, 2)] }],
      [{ entries: [], truncateFrom: 2 }],
      [{ entries: [], committed: 5 }],
      [{ entries: [], hardState: { term: 2, vote: 2 } }],
      [{ entries: [], hardState: { term: 3, vote: 0 } }],
    ],
  },
  "ChainedLogStore.purge": {
    args: () => [{ term: 2, index: 2 }],
    run: (store, through) => store.purge(through),
    refused: () => [[{ term: 2, index: 5 }], [{ term: 1, index: 3 }]],
  },
  "ChainedLogStore.reset": {
    args: () => [{ term: 3, index: 9 }],
    run: (store, to) => store.reset(to),
    refused: () => [[{ term: 1, index: 1 }]],
  },
  "ChainedLogStore.read": {
    args: () => [2, 5, 1_000],
    run: (store, from, to, bytesMax) => store.read(from, to, bytesMax),
    accepts: { "2": ["fraction", "infinity"] },
    refused: () => [[2, 6, 1_000]],
  },
  "ChainedLogStore.read of purged entries": { args: () => [], run: (store) => store.read(1, 2, 1_000) },
  "ChainedLogStore.byteLength": {
    args: () => [2, 5],
    run: (store, from, to) => store.byteLength(from, to),
    refused: () => [[2, 6]],
  },
  "ChainedLogStore.membershipsAfter": { args: () => [0], run: (store, index) => store.membershipsAfter(index) },
  "ChainedLogStore.termRuns": { args: () => [], run: (store) => store.termRuns() },
  "ChainedLogStore.verify": { args: () => [], run: (store) => store.verify() },
  "ChainedLogStore.close": { args: () => [], run: (store) => store.close() },
  "ChainedLogStore and its getters": { args: () => [], run: (store) => [store.state, store.chainTip] },
};

function opened(open: (directory: string) => Promise<OpenLogStoreOutcome>) {
  return subject({
    setUp: ({ directory }) => filled(open(directory)),
    tearDown: (store) => store.close(),
    stored: async (store) => {
      const { purged, last } = store.state;
      const entries = store.read(purged.index + 1, last.index + 1, Infinity);
      const unchanged = await store.append({ entries: [] });
      return [store.state, store.chainTip, entries, store.membershipsAfter(0), store.termRuns(), unchanged];
    },
    calls: STORE_CALLS,
  });
}

const OPTIONAL = Object.fromEntries(
  ["mustExist", "logger", "segmentBytes", "mapBytes", "prepare", "onProgress", "disk"].map((name) => [
    `0.${name}`,
    OMITTED,
  ]),
);
const prepare = () => Promise.resolve(STORAGE_DONE);
const onProgress = (): void => {};

const closed = subject({
  setUp: async ({ directory }) => {
    const [segments, lmdb] = [join(directory, "segments"), join(directory, "lmdb")];
    await (await filled(openSegmentLogStore({ directory: segments, storeId }))).close();
    await (await filled(openLmdbLogStore({ directory: lmdb, storeId }))).close();
    const common = { storeId, mustExist: true, logger };
    return {
      segments: { ...common, directory: segments, segmentBytes: 65_536 },
      lmdb: { ...common, directory: lmdb, mapBytes: 2 ** 30 },
    };
  },
  stored: ({ segments, lmdb }) =>
    Promise.all([examineSegmentLog({ directory: segments.directory }), examineLmdbLog({ directory: lmdb.directory })]),
  calls: {
    openSegmentLogStore: {
      args: ({ segments }) => [{ ...segments }],
      run: (_, options) => openSegmentLogStore(options),
      accepts: { ...OPTIONAL, "0.segmentBytes": ["undefined", "infinity"] },
      refused: ({ segments }) =>
        [
          { storeId: "" },
          { storeId: "x".repeat(257) },
          { directory: "" },
          { directory: "a\0" },
          { segmentBytes: 0 },
        ].map((wrong) => [{ ...segments, ...wrong }]),
      dispose: close,
    },
    compactSegmentLog: {
      args: ({ segments }) => [{ ...segments, prepare }],
      run: (_, options) => compactSegmentLog(options),
      accepts: { ...OPTIONAL, "0.segmentBytes": ["undefined", "infinity"] },
    },
    examineSegmentLog: {
      args: ({ segments }) => [{ directory: segments.directory, onProgress }],
      run: (_, options) => examineSegmentLog(options),
      accepts: OPTIONAL,
    },
    openLmdbLogStore: {
      args: ({ lmdb }) => [{ ...lmdb }],
      run: (_, options) => openLmdbLogStore(options),
      accepts: OPTIONAL,
      dispose: close,
    },
    compactLmdbLog: {
      args: ({ lmdb }) => [{ ...lmdb, prepare, onProgress }],
      run: (_, options) => compactLmdbLog(options),
      accepts: OPTIONAL,
    },
    examineLmdbLog: {
      args: ({ lmdb }) => [{ directory: lmdb.directory, onProgress }],
      run: (_, options) => examineLmdbLog(options),
      accepts: OPTIONAL,
    },
  },
});

function sessionOf(disk: MemoryDisk): RowDisk {
  const session = disk.openSession(hasher);
  if (session === undefined) throw new Error("the disk is open");
  return session;
}

async function filledDisk(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  await (await filled(createMemoryLogStore({ storeId, disk }))).close();
  return disk;
}

const memoryDisk = subject({
  setUp: filledDisk,
  stored: (disk) => [disk.entryIndexes, disk.headerByteLength, disk.syncCount, disk.isOpen],
  calls: {
    createMemoryLogStore: {
      args: (disk) => [{ storeId, mustExist: true, disk }],
      run: (_, options) => createMemoryLogStore(options),
      accepts: OPTIONAL,
    },
    MemoryDisk: {
      args: () => [{ sync: "manual", onTransaction: onProgress }],
      run: (_, options) => new MemoryDisk(options),
      accepts: { "0": ["undefined", "object"], "0.*": OMITTED },
    },
    "MemoryDisk.setSync": {
      args: () => ["manual"],
      run: (disk, mode) => disk.setSync(mode),
      refused: () => [["later"]],
    },
    "MemoryDisk.completeSync": { args: () => [], run: (disk) => disk.completeSync() },
    "MemoryDisk.failNextSync": { args: () => ["disk_full"], run: (disk, code) => disk.failNextSync(code) },
    "MemoryDisk.crash": {
      args: () => [{ keptBatches: 0, isTorn: true }],
      run: (disk, options) => disk.crash(options),
      accepts: { "0": OMITTED, "0.*": OMITTED },
      refused: () => [[{ keptBatches: 1 }]],
    },
    "MemoryDisk.erase": { args: () => [], run: (disk) => disk.erase() },
    "MemoryDisk.flipEntryBit": {
      args: () => [2, 0],
      run: (disk, index, bit) => disk.flipEntryBit(index, bit),
      refused: () => [[2, 9_999]],
    },
    "MemoryDisk.flipHeaderBit": { args: () => [0], run: (disk, bit) => disk.flipHeaderBit(bit) },
    "MemoryDisk.rowByteLength": { args: () => [2], run: (disk, index) => disk.rowByteLength(index) },
    "MemoryDisk.openSession": { args: () => [hasher], run: (disk, given) => disk.openSession(given) },
  },
});

const rowDisk = subject({
  setUp: async () => whole(sessionOf(await filledDisk())),
  stored: (session) => [session.readHeader(), session.readRow(2)],
  objects: (session) => ({ RowDisk: session }),
  calls: {
    openLogStore: {
      args: (session) => [hasher, session, { storeId, mustExist: true }],
      run: (_, given, disk, identity) => openLogStore(given, disk, identity),
      accepts: { "2.mustExist": OMITTED },
    },
    "RowDisk.readHeader": { args: () => [], run: (session) => session.readHeader() },
    "RowDisk.readRow": { args: () => [2], run: (session, index) => session.readRow(index) },
    "RowDisk.adopt": {
      args: () => [header()],
      run: (session, given) => session.adopt(given),
      accepts: { "0.state.hardState.vote": OMITTED },
    },
    "RowDisk.commit": {
      args: () => [
        [{ header: header(), rows: [{ index: 2, bytes: Buffer.from("oak") }], dead: { first: 3, last: 4 } }],
      ],
      run: (session, changes) => session.commit(changes),
      accepts: { "0.*.header.state.hardState.vote": OMITTED, "0.*.dead": OMITTED },
    },
    "RowDisk.isEmpty": { args: () => [], run: (session) => session.isEmpty() },
    "RowDisk.inspect": { args: () => [], run: (session) => session.inspect() },
    "RowDisk.pause": { args: () => [], run: (session) => session.pause() },
    "RowDisk.close": { args: () => [], run: (session) => session.close() },
  },
});

const parts = subject({
  setUp: () => undefined,
  stored: () => hasher.digest(encodeHeader(hasher, header())),
  calls: {
    loadChainHasher: { args: () => [], run: () => loadChainHasher() },
    ChainHasher: {
      args: () => [whole({ init: onProgress, update: onProgress, digest: onProgress })],
      run: (_, blake3) => new ChainHasher(blake3),
    },
    "ChainHasher.digest": { args: () => [Buffer.from("oak")], run: (_, bytes) => hasher.digest(bytes) },
    "ChainHasher.link": {
      args: () => [Buffer.alloc(32), Buffer.from("oak")],
      run: (_, previous, encoded) => hasher.link(previous, encoded),
    },
    encodeHeader: {
      args: () => [hasher, header()],
      run: (_, given, value) => encodeHeader(given, value),
      accepts: { "1.state.hardState.vote": OMITTED },
      refused: () => [[hasher, { ...header(), tip: new Uint8Array(31) }]],
    },
  },
});

export default {
  subjects: {
    "in memory": opened(() => createMemoryLogStore({ storeId })),
    "in segments": opened((directory) => openSegmentLogStore({ directory, storeId })),
    "in LMDB": opened((directory) => openLmdbLogStore({ directory, storeId })),
    "closed logs": closed,
    "a memory disk": memoryDisk,
    "a session of a memory disk": rowDisk,
    "the parts of backends": parts,
  },
  unchecked: {
    "MemoryDisk.copyFrom": "It is internal.",
    "MemoryDisk.openOwnSession": "It is internal.",
  },
} satisfies Table;
