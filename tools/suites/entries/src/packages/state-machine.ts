import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueEntry, KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry, SnapshotSource } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import {
  canonicalChunks,
  decodeEntries,
  isSameSnapshot,
  readCanonicalState,
  ChangeHistory,
  ReplicaState,
  SessionTable,
  stateMachineLimits,
} from "@aspenjs/state-machine";
import { createMemoryStateMachine, MemoryStateDisk } from "@aspenjs/state-machine/memory";
import {
  compactSqliteState,
  examineSnapshots,
  examineSqliteState,
  openSqliteStateMachine,
  type OpenSqliteStateMachineOutcome,
} from "@aspenjs/state-machine/sqlite";
import { LogScript } from "@aspenjs/state-machine/testing";
import { subject, whole, type Call, type Table } from "../table.ts";

const OMITTED = ["undefined"] as const;
const AMOUNT = ["fraction", "infinity"] as const;
const ALL_KEYS = {
  range: { kind: "prefix", prefix: "" },
  limit: 10,
  reverse: false,
  keysOnly: false,
  after: undefined,
} as const;
const REFERENCE = { sessionId: 2, sequence: 1, acknowledgedThrough: 0 };
/** The number of entries of `script` that every subject has applied. */
const APPLIED = 5;

/** A membership, a session, a lease, a key of that lease and one with a time to live, and then a long value and a membership that are not applied yet. */
function script(): LogEntry[] {
  const log = new LogScript();
  log.membership([1]);
  log.command({ kind: "openSession" });
  log.write({ kind: "leaseGrant", leaseId: 7, ttlMs: 60_000 });
  log.command({ kind: "set", key: "a", value: Buffer.from("oak"), leaseId: 7 }, REFERENCE);
  log.write({ kind: "set", key: "b", value: Buffer.from("elm"), ttlMs: 60_000 });
  log.set("b", "ash".repeat(30_000));
  log.membership([1, 2]);
  return structuredClone(log.entries);
}

function must<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new Error("a value is missing");
  return value;
}

function machineOf(outcome: OpenSqliteStateMachineOutcome): KeyValueStateMachine {
  if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  return outcome.machine;
}

async function filled(machine: KeyValueStateMachine): Promise<KeyValueStateMachine> {
  await machine.apply(script().slice(0, APPLIED));
  await machine.takeSnapshot();
  return machine;
}

async function bytesOf(source: SnapshotSource): Promise<Uint8Array> {
  const read = await source.read(0, source.meta.byteLength);
  return must(read.kind === "bytes" ? read.bytes : undefined);
}

async function withSnapshots(machine: KeyValueStateMachine) {
  const source = must(await (await filled(machine)).openSnapshot());
  const [reader, sink] = [
    must(await (machine.openReader?.() ?? source.openReader?.())),
    await machine.receiveSnapshot(source.meta),
  ];
  return { machine, source, reader, sink, isClosed: false };
}

type World = Awaited<ReturnType<typeof withSnapshots>>;

/** A row for a method of one of the world's objects. */
function method(
  owner: "machine" | "source" | "reader" | "sink",
  name: string,
  args: () => unknown[] = () => [],
  more: Partial<Call<World>> = {},
): [string, Call<World>] {
  const run = (world: World, ...given: never[]): unknown =>
    Reflect.apply(Reflect.get(world[owner], name.replace(/ .*/, "")) as () => unknown, world[owner], given);
  return [`${owner}.${name}`, { args, run, ...more }];
}

const close = (opened: { close(): Promise<void> }): Promise<void> => opened.close();
const LIMIT = { accepts: { "1": ["infinity"] } } as const;
const DUE = { accepts: { "0": AMOUNT, "1": ["infinity"] } } as const;
const [NEXT] = script().slice(APPLIED);

const MACHINE_CALLS = Object.fromEntries([
  method("machine", "apply", () => [script().slice(APPLIED)], {
    refused: () => [[script()], [script().slice(APPLIED + 1)], [[NEXT, NEXT]], [[{ ...NEXT, term: 0 }]]],
  }),
  method("machine", "get", () => ["a"], { accepts: { "0": ["surrogate"] } }),
  method(
    "machine",
    "scan",
    () => [{ ...ALL_KEYS, range: { kind: "range", start: "a", end: "z" }, after: "a", logTimeMs: 2_000 }],
    {
      accepts: {
        "0.logTimeMs": [...OMITTED, ...AMOUNT],
        "0.after": OMITTED,
        "0.reverse": OMITTED,
        "0.keysOnly": OMITTED,
      },
      refused: () => [[{ ...ALL_KEYS, limit: 10_001 }], [{ ...ALL_KEYS, range: { kind: "prefix", prefix: 1 } }]],
    },
  ),
  ...[0, 10, Infinity].flatMap((limit) => [
    method("machine", `scanSystem of ${limit}`, () => [{ lower: "", upper: "z" }, limit], {
      accepts: { ...LIMIT.accepts, "0.upper": OMITTED },
    }),
    method("machine", `leases of ${limit}`, () => [0, limit], LIMIT),
    method("machine", `leaseKeys of ${limit}`, () => [7, limit], LIMIT),
    method("machine", `leasesDueBy of ${limit}`, () => [limit + 0.5, limit], DUE),
    method("machine", `firstDeadlines of ${limit}`, () => [limit, 100_000.5], {
      accepts: { "0": ["infinity"], "1": AMOUNT },
    }),
  ]),
  method("machine", "lease", () => [7]),
  method("machine", "savedLease", () => [7]),
  method("machine", "changesFrom", () => [1, 1_000], { accepts: { "1": AMOUNT } }),
  ...["flush", "sync", "checksum", "takeSnapshot"].map((name) => method("machine", name)),
  method("machine", "openSnapshot", () => [], { dispose: close }),
  method("machine", "receiveSnapshot", () => [], { args: ({ machine }) => [machine.latestSnapshot], dispose: close }),
  method("machine", "close", () => [], { run: (world) => Object.assign(world, { isClosed: true }).machine.close() }),
  method("machine", "get and the fields", () => [], {
    run: ({ machine, source, sink, reader }) => [
      machine.appliedState,
      machine.latestSnapshot,
      source.meta,
      sink.meta,
      reader.contents,
    ],
  }),
  method("source", "read", () => [0, 100], {
    refused: () => [
      [2 ** 40, 1],
      [0, 2 ** 40],
    ],
  }),
  method("source", "openReader", () => [], { dispose: close }),
  method("reader", "entriesAfter", () => [""]),
  method("sink", "write", () => [], { args: async ({ source }) => [Buffer.from(await bytesOf(source))] }),
  method("sink", "install"),
  ...(["source", "reader", "sink"] as const).map((owner) => method(owner, "close")),
]);

const SQLITE_CALLS = Object.fromEntries<Call<World>>([
  method("machine", "reclaimSpace"),
  method("machine", "openReader", () => [], { dispose: close }),
  method("machine", "markDamaged", () => ["differs"], {
    run: (world, message) => {
      world.machine.markDamaged?.(message);
      world.isClosed = true;
    },
  }),
]);

/** Only this subject starts threads and processes, which take long to start. */
const queried = subject({
  setUp: async ({ directory }) => {
    const machine = machineOf(await openSqliteStateMachine({ directory }));
    await machine.apply(script().slice(0, APPLIED));
    return { machine };
  },
  tearDown: ({ machine }) => machine.close(),
  stored: ({ machine }) => machine.scan(ALL_KEYS),
  objects: ({ machine }) => ({ sql: must(machine.sql) }),
  calls: {
    "sql.read": {
      args: () => [
        {
          ...{ sql: "SELECT value FROM kv WHERE value <> ?", parameters: [Buffer.from("a")], keyPrefixes: ["a"] },
          ...{ appliedIndexMin: APPLIED, nowMs: 2_000, deadlineMs: 25_000, signal: new AbortController().signal },
        },
      ],
      run: ({ machine }, reading) => must(machine.sql).read(reading),
      accepts: {
        "0.parameters.*": ["null", "boolean", "number", "bigint", "string"],
        "0.keyPrefixes.*": ["empty"],
        "0.nowMs": [...OMITTED, "fraction"],
        "0.deadlineMs": ["fraction"],
        "0.signal": OMITTED,
      },
    },
  },
});

function opened(open: (directory: string) => Promise<KeyValueStateMachine>, calls: Record<string, Call<World>>) {
  return subject({
    setUp: async ({ directory }) => withSnapshots(await open(directory)),
    tearDown: async ({ machine, source, reader, sink }) => {
      for (const part of [reader, source, sink, machine]) await part.close();
    },
    stored: async ({ machine, sink, isClosed }) => {
      if (isClosed) return undefined;
      const reads = [machine.scan(ALL_KEYS), machine.changesFrom(1, Infinity), machine.leases(0, 10)];
      return [...reads, machine.appliedState, machine.latestSnapshot, sink.receivedBytes, await machine.checksum()];
    },
    objects: ({ machine, source, reader, sink }) => ({ machine, source, reader, sink }),
    calls,
  });
}

const closed = subject({
  setUp: async ({ directory: parent }) => {
    const [directory, scratchDirectory] = [join(parent, "state"), join(parent, "scratch")];
    mkdirSync(scratchDirectory);
    await (await filled(machineOf(await openSqliteStateMachine({ directory, maintenance: "inline" })))).close();
    return { directory, scratchDirectory };
  },
  stored: ({ directory }) => examineSnapshots(directory),
  calls: {
    openSqliteStateMachine: {
      args: ({ directory }) => [
        {
          ...{
            directory,
            logger: whole(SILENT_LOGGER),
            log: whole({ read: () => ({ kind: "entries", entries: [] }) }),
          },
          ...{ checkpointAfterBytes: 2 ** 20, cacheBytesMax: 2 ** 24, maintenance: "inline" },
          ...{ sqlProcessesMax: 1, sqlProcessesPrepared: 0, flushBounds: { flushAfterEntries: 9, flushAfterMs: 9 } },
        },
      ],
      run: (_, options) => openSqliteStateMachine(options),
      accepts: {
        ...Object.fromEntries(
          ["logger", "log", "format", "maintenance", "sqlProcessesMax", "sqlProcessesPrepared", "flushBounds"].map(
            (name) => [`0.${name}`, OMITTED],
          ),
        ),
        ...Object.fromEntries(
          ["checkpointAfterBytes", "cacheBytesMax", "flushBounds.*"].map((name) => [
            `0.${name}`,
            [...OMITTED, ...AMOUNT],
          ]),
        ),
      },
      refused: ({ directory }) => [
        [{ directory: "" }],
        [{ directory, sqlProcessesMax: 11 }],
        [{ directory, format: 7 }],
      ],
      dispose: (outcome: OpenSqliteStateMachineOutcome) => machineOf(outcome).close(),
    },
    compactSqliteState: { args: ({ directory }) => [directory], run: (_, directory) => compactSqliteState(directory) },
    examineSnapshots: { args: ({ directory }) => [directory], run: (_, directory) => examineSnapshots(directory) },
    examineSqliteState: {
      args: (world) => [{ ...world, onProgress: () => {} }],
      run: (_, options) => examineSqliteState(options),
      accepts: { "0.onProgress": OMITTED },
      refused: ({ directory }) => [[{ directory, scratchDirectory: directory }]],
    },
  },
});

const LIMIT_NAMES = Object.keys(stateMachineLimits).filter((name) => /^(history|session(?!Row))/.test(name));
const limitsOf = (prefix = ""): object =>
  Object.fromEntries(
    Object.entries(stateMachineLimits).filter(([name]) => LIMIT_NAMES.includes(name) && name.startsWith(prefix)),
  );
const limitsAt = (position: number) => ({ [position]: OMITTED, [`${position}.*`]: AMOUNT });

async function filledDisk(): Promise<MemoryStateDisk> {
  const disk = new MemoryStateDisk();
  await filled(createMemoryStateMachine({ disk }));
  return disk;
}

const memoryDisk = subject({
  setUp: filledDisk,
  stored: (disk) => [disk.bytes(), disk.durableThrough],
  calls: {
    createMemoryStateMachine: {
      args: (disk) => [{ disk }],
      run: (_, options) => createMemoryStateMachine(options),
      accepts: { "0": OMITTED, "0.disk": OMITTED },
    },
    MemoryStateDisk: {
      args: () => [limitsOf()],
      run: (_, limits) => new MemoryStateDisk(limits),
      accepts: limitsAt(0),
    },
    "MemoryStateDisk.fail": {
      args: () => [{ code: "disk_full", message: "full" }],
      run: (disk, fault) => disk.fail(fault),
      accepts: { "0": OMITTED },
    },
    "MemoryStateDisk.replace": {
      args: (disk) => [Buffer.from(disk.bytes())],
      run: (disk, bytes) => disk.replace(bytes),
    },
    ...Object.fromEntries(
      (["kill", "cutPower", "bytes", "checksum", "flush"] as const).map((name) => [
        `MemoryStateDisk.${name}`,
        { args: () => [], run: (disk: MemoryStateDisk) => disk[name]() },
      ]),
    ),
  },
});

const BYTES = (await filledDisk()).bytes();
const keyCounts = (): [number, number][] => [5, 7].map((leaseId) => [leaseId, 1]);
const canonical = () => readCanonicalState(BYTES);
const entry = (): KeyValueEntry => ({
  key: "c",
  value: Buffer.from("fir"),
  createRevision: 3,
  modRevision: 3,
  version: 1,
  expiry: { ttlMs: 1_000, deadlineMs: 2_000 },
});

function decodedNext(): unknown {
  const outcome = decodeEntries(script().slice(APPLIED, APPLIED + 1));
  const decoded = must(outcome.kind === "decoded" ? outcome.entries[0] : undefined);
  // The fields of an action are the decoder's own, and are not checked again.
  if (decoded.payload.kind === "command") whole(decoded.payload.command.action);
  return decoded;
}

const replica = subject({
  setUp: async () => {
    const disk = await filledDisk();
    const state = new ReplicaState(canonical().state, keyCounts());
    return { state, table: disk.contents.table, meta: must(disk.snapshot).meta };
  },
  stored: ({ state, table }, made?: object) => [
    state.saved(),
    table.get("b"),
    made instanceof SessionTable
      ? made.saved(2)
      : made instanceof ReplicaState || made instanceof ChangeHistory
        ? made.saved()
        : undefined,
  ],
  calls: {
    decodeEntries: {
      args: () => [script().slice(APPLIED), true],
      run: (_, entries, copies) => decodeEntries(entries, copies),
      accepts: { "1": OMITTED },
    },
    canonicalChunks: {
      args: () => [[entry()], canonical().state],
      run: (_, entries, state) => canonicalChunks(entries, state),
      accepts: { "0.*.expiry": OMITTED },
    },
    readCanonicalState: { args: () => [Buffer.from(BYTES)], run: (_, bytes) => readCanonicalState(bytes) },
    isSameSnapshot: {
      args: ({ meta }) => [structuredClone(meta), structuredClone(meta)],
      run: (_, left, right) => isSameSnapshot(left, right),
    },
    ReplicaState: {
      args: () => [canonical().state, keyCounts(), limitsOf()],
      run: (_, saved, counts, limits) => new ReplicaState(saved, counts, limits),
      accepts: { "0": OMITTED, "1": [...OMITTED, "empty"], ...limitsAt(2) },
    },
    "ReplicaState.saved": { args: () => [], run: ({ state }) => [state.saved(), state.lastApplied, state.membership] },
    "ReplicaState.keysIn": {
      args: ({ table }) => [table, 2_000],
      run: ({ state }, table, logTimeMs) => state.keysIn(table, logTimeMs).get("b"),
      accepts: { "1": [...OMITTED, ...AMOUNT] },
    },
    "ReplicaState.apply": {
      args: ({ table }) => [decodedNext(), table],
      run: ({ state }, decoded, table) => state.apply(decoded, table),
      refused: ({ table }) => [
        [{ term: 1, index: 9, payload: { kind: "blank" } }, table],
        [decodedNext(), Object.create(table, { firstDeadlines: { value: undefined } })],
      ],
    },
    SessionTable: {
      args: () => [canonical().state.sessions, limitsOf("session")],
      run: (_, saved, limits) => new SessionTable(saved, limits),
      accepts: { "0": [...OMITTED, "empty"], ...limitsAt(1) },
    },
    "SessionTable.expire": { args: () => [1], run: ({ state }, timeMs) => state.sessions.expire(timeMs) },
    "SessionTable.open": {
      args: () => [9, 1, 1],
      run: ({ state }, id, timeMs, level) => state.sessions.open(id, timeMs, level),
      accepts: { "2": OMITTED },
      refused: () => [[2, 1]],
    },
    "SessionTable.has": { args: () => [2], run: ({ state }, id) => state.sessions.has(id) },
    "SessionTable.close": { args: () => [2], run: ({ state }, id) => state.sessions.close(id) },
    "SessionTable.saved": { args: () => [2], run: ({ state }, id) => state.sessions.saved(id) },
    "SessionTable.settle": {
      args: () => [{ ...REFERENCE }, 1, 1],
      run: ({ state }, reference, digest, timeMs) => state.sessions.settle(reference, digest, timeMs),
    },
    "SessionTable.remember": {
      args: () => [{ ...REFERENCE, sequence: 2 }, 1, { kind: "sessionClosed" }],
      run: ({ state }, reference, digest, result) => state.sessions.remember(reference, digest, result),
      refused: () => [[{ ...REFERENCE, sessionId: 9 }, 1, { kind: "sessionClosed" }]],
    },
    "SessionTable.sessionIds": { args: () => [], run: ({ state }) => state.sessions.sessionIds() },
    "SessionTable.takeChanges": { args: () => [], run: ({ state }) => state.sessions.takeChanges() },
    ChangeHistory: {
      args: () => [canonical().state.changes, canonical().state.revision, limitsOf("history")],
      run: (_, saved, revision, limits) => new ChangeHistory(saved, revision, limits),
      accepts: limitsAt(2),
    },
    "ChangeHistory.expire": { args: () => [1], run: ({ state }, timeMs) => state.history.expire(timeMs) },
    "ChangeHistory.record": {
      args: ({ state }) => [
        state.revision + 1,
        state.logTimeMs,
        [
          { kind: "put", entry: entry() },
          { kind: "delete", key: "d" },
        ],
        [{ key: "e", deadlineMs: 2_000 }],
      ],
      run: ({ state }, revision, timeMs, changes, touches) => state.history.record(revision, timeMs, changes, touches),
      accepts: { "2.*.entry.expiry": OMITTED, "3": [...OMITTED, "empty"] },
      refused: () => [[9, 1, []]],
    },
    "ChangeHistory.changesFrom": {
      args: () => [1, 1_000],
      run: ({ state }, revision, bytesMax) => state.history.changesFrom(revision, bytesMax),
      accepts: { "1": AMOUNT },
    },
    "ChangeHistory.at": {
      args: () => [1],
      run: ({ state }, revision) => state.history.at(revision),
      refused: () => [[9]],
    },
    "ChangeHistory.partsFrom": {
      args: () => [1],
      run: ({ state }, revision) => state.history.partsFrom(revision).map(({ cells }) => cells),
    },
    "ChangeHistory.saved": { args: () => [], run: ({ state }) => state.history.saved() },
  },
});

const INTERNAL = [
  "ChangeHistory.attach",
  "ChangeHistory.noteStored",
  "ChangeHistory.bytesFrom",
  "MemoryStateDisk.found",
];

export default {
  subjects: {
    "in memory": opened(() => Promise.resolve(createMemoryStateMachine()), MACHINE_CALLS),
    "in SQLite": opened(
      async (directory) => machineOf(await openSqliteStateMachine({ directory, maintenance: "inline" })),
      {
        ...MACHINE_CALLS,
        ...SQLITE_CALLS,
      },
    ),
    "SQL queries": queried,
    "a closed state": closed,
    "a memory disk": memoryDisk,
    "the parts of backends": replica,
  },
  unchecked: {
    ...Object.fromEntries(INTERNAL.map((name) => [name, "It is internal."])),
  },
} satisfies Table;
