import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createMemoryLogStore } from "@aspenjs/log-store/memory";
import type { LogEntry, Membership, SnapshotSink, SnapshotSource, StateMachine } from "@aspenjs/ports";
import * as raft from "@aspenjs/raft";
import { openStateMachine, type OpenStateMachineOutcome } from "@aspenjs/raft/fs";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { subject, whole, type Table } from "../table.ts";

const ABSENT = ["undefined", "null"] as const;
const OPTIONAL_COUNT = [...ABSENT, "infinity"] as const;
const OPTIONAL_DURATION = [...ABSENT, "fraction"] as const;
const AMOUNT = ["fraction", "infinity"] as const;
const TOO_LARGE = new Uint8Array(9 * 2 ** 20);

const clock = whole(createSystemClock());
const random = whole(createSystemRandom());

const id = (term: number, index: number) => ({ term, index });
const recordOf = (nodeId: number) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: ["address"] });
const membershipOf = (...voters: number[]): Membership => ({
  voters,
  outgoingVoters: [],
  learners: [],
  nodes: voters.map(recordOf),
});
const withRecord = (record: object) => ({ ...membershipOf(1), nodes: [{ ...recordOf(1), ...record }] });
const UNREADABLE_MEMBERSHIPS = [
  [withRecord({ peerId: "p".repeat(257) })],
  [withRecord({ addresses: ["a".repeat(513)] })],
  [withRecord({ addresses: Array.from({ length: 17 }, String) })],
];
const commandAt = (index: number): LogEntry => ({
  ...id(1, index),
  payload: { kind: "command", command: Uint8Array.of(index) },
});
const append = (): raft.Message => ({
  kind: "appendRequest",
  term: 1,
  sequence: 1,
  previous: id(0, 0),
  entries: [{ ...id(0, 1), payload: { kind: "membership", membership: membershipOf(1, 2) } }, commandAt(2)],
  committed: 1,
  round: 1,
});
const config = (): raft.RaftConfig => ({
  ...raft.RAFT_CONFIG_DEFAULTS,
  nodeId: 1,
  lease: { kind: "enabled", driftTicks: 2 },
});
const CONFIG_ACCEPTS = {
  "0.tickMs": ["fraction"],
  ...pathsOf("0", ["inflightMessagesMax", "messageEntriesMax", "readsMax", "retainedEntriesMin"], [
    "infinity",
  ] as const),
  ...pathsOf("0", ["inflightBytesMax", "messageBytesMax", "probeBytesMax"], AMOUNT),
} as const;

function pathsOf<Kinds>(parent: string, fields: readonly string[], kinds: Kinds): Record<string, Kinds> {
  return Object.fromEntries(fields.map((field) => [`${parent}.${field}`, kinds]));
}

/** A state that keeps the bytes of its commands, as a careless one may. */
function listState() {
  let commands: Uint8Array[] = [];
  return {
    apply: (command: Uint8Array) => commands.push(command),
    save: () => Buffer.concat(commands),
    load: (saved: Uint8Array) => void (commands = [saved]),
  };
}

async function openMachine(directory: string) {
  const state = listState();
  const opened = await openStateMachine(state, { directory });
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  return { state, machine: opened.machine };
}

async function partsOf(directory: string, nodeId: number, network = createMemoryNetwork({ clock, random })) {
  const log = await createMemoryLogStore({ storeId: "log" });
  if (log.kind === "fault") throw new Error(log.fault.message);
  const { machine } = await openMachine(join(directory, String(nodeId)));
  const gate = { mayConnect: () => true, mayUse: () => true };
  return {
    logStore: whole(log.store),
    stateMachine: whole(machine),
    transport: whole(network.createTransport(`peer-${nodeId}`, { gate })),
    peers: { nodeIdOf: (peerId: string) => Number(peerId.slice(5)), peerIdOf: (other: number) => `peer-${other}` },
    clock,
    random,
    logger: whole(SILENT_LOGGER),
  };
}

async function startNode(...[directory, nodeId, network]: Parameters<typeof partsOf>) {
  const parts = await partsOf(directory, nodeId, network);
  // No election may happen by itself, however slow the machine is.
  const created = await raft.createRaftNode(parts, { nodeId, electionMsMin: 600_000, electionMsMax: 700_000 });
  if (created.kind === "fault") throw new Error(created.fault.message);
  await parts.transport.start();
  created.node.start();
  return { ...parts, node: created.node };
}

type Member = Awaited<ReturnType<typeof startNode>>;

async function stopNode({ node, transport, stateMachine }: Member): Promise<void> {
  await node.stop();
  await Promise.all([transport.stop(), stateMachine.close()]);
}

/** Reads the log and what the node knows of it, once the node has finished what the last call has begun. */
async function logOf({ node, logStore }: Member) {
  for (let tries = 0; node.view.last.index > 0 && node.view.applied < node.view.last.index; tries += 1) {
    if (tries === 2_000) throw new Error("the node does not apply its log");
    await delay(5);
  }
  const { last, purged, membership } = node.view;
  const read = logStore.read(purged.index + 1, last.index + 1, Infinity);
  return { last, membership, read, snapshot: node.metrics().snapshotLogId };
}

const functions = subject({
  setUp: ({ directory }) => ({ directory }),
  stored: ({ directory }) => readdirSync(directory),
  calls: {
    encodeMessage: {
      args: () => [append()],
      run: (_, message) => raft.encodeMessage(message),
      refused: () => [[{ ...append(), entries: [commandAt(2)] }], [{ ...append(), round: 2 ** 50 }]],
    },
    decodeMessage: {
      args: () => [raft.encodeMessage(append()), false],
      run: (_, bytes, sharesBytes) => raft.decodeMessage(bytes, sharesBytes),
      accepts: { "1": ["undefined"] },
    },
    RaftCore: {
      args: () => [config(), random, startOf([])],
      run: (_, settings, source, start) => new raft.RaftCore(settings, source, start),
      accepts: { ...CONFIG_ACCEPTS, "2.log.hardState.vote": ["null", "number"] },
      refused: () => [
        [config(), random, { ...startOf([]), applied: id(1, 1) }],
        [config(), random, { ...startOf([]), memberships: [] }],
      ],
    },
    openStateMachine: {
      args: ({ directory }) => [listState(), { directory: join(directory, "state") }],
      run: (_, state, options) => openStateMachine(state, options),
      refused: ({ directory }) => [
        [{ ...listState(), apply: async () => {} }, { directory }],
        [listState(), { directory: "" }],
        [listState(), { directory: `${directory}\0` }],
      ],
      dispose: (opened: OpenStateMachineOutcome<number>) => opened.kind === "opened" && opened.machine.close(),
    },
  },
});

function startOf(log: readonly LogEntry[]): raft.RaftStart {
  return {
    log: { hardState: { term: 0, vote: undefined }, purged: id(0, 0), last: id(0, 0), committed: 0 },
    termRuns: [],
    reader: { read: (from, to) => ({ kind: "entries", entries: log.slice(from - 1, to - 1) }) },
    applied: id(0, 0),
    memberships: [{ logId: id(0, 0), membership: membershipOf() }],
  };
}

const TOKEN = ["fraction", "negative"] as const;
const core = subject({
  setUp: () => new raft.RaftCore(config(), random, startOf([])),
  stored: ({ view }) => view,
  calls: {
    "RaftCore.step with a message": {
      args: () => [[{ kind: "receive", from: 2, message: append() }]],
      run: (node, events) => node.step(events),
      refused: () => [
        [[{ kind: "receive", from: 1, message: append() }]],
        [[{ kind: "persisted", sequence: 1 }]],
        [[{ kind: "applied", index: 1 }]],
        [[{ kind: "unknown" }]],
        [[{ kind: "propose", proposals: [{ token: 1, payload: { kind: "command", command: TOO_LARGE } }] }]],
      ],
    },
    "RaftCore.step with requests": {
      args: () => [
        [
          { kind: "bootstrap", token: 1, membership: membershipOf(1, 2) },
          { kind: "propose", proposals: [{ token: 2, payload: commandAt(1).payload }] },
        ],
      ],
      run: (node, events) => node.step(events),
      accepts: { "0.*.token": TOKEN, "0.*.proposals.*.token": TOKEN },
    },
    "RaftCore.step with time": {
      args: () => [[{ kind: "tick", elapsedTicks: 1, graceTicks: 1 }]],
      run: (node, events) => node.step(events),
      accepts: { "0.0.elapsedTicks": ["fraction"], "0.0.graceTicks": OPTIONAL_DURATION },
    },
    "RaftCore.isAwaiting": { args: () => [2, append()], run: (node, from, message) => node.isAwaiting(from, message) },
  },
});

const DURATIONS = { tickMs: 10, heartbeatMs: 100, electionMsMin: 750, electionMsMax: 1_500, failoverMsMax: 120 };
const COUNTS = { compactionEntries: 9, retainedEntriesMin: 9, inflightMessagesMax: 9, proposalsMax: 9, readsMax: 9 };
const SIZES = { compactionBytes: 99, retainedBytesMax: 99 };
const NAMES = { messageProtocol: "/messages", snapshotProtocol: "/snapshots" };
const ignore = () => {};

const creation = subject({
  setUp: ({ directory }) => partsOf(directory, 1),
  tearDown: ({ stateMachine }) => stateMachine.close(),
  stored: ({ logStore }) => logStore.state,
  calls: {
    createRaftNode: {
      args: (parts) => [
        {
          ...parts,
          listener: { onRoleChanged: ignore, onMembershipChanged: ignore, onApplied: ignore, onFailed: ignore },
          room: { admitEntries: () => true, admitSnapshot: async () => {} },
        },
        { nodeId: 1, ...DURATIONS, ...COUNTS, ...SIZES, ...NAMES, leaseDriftMs: 50, messageEntriesMax: 9 },
      ],
      run: (_, deps, options) => raft.createRaftNode(deps, options),
      accepts: {
        ...pathsOf("0", ["listener", "listener.*", "room"], ABSENT),
        ...pathsOf("1", [...Object.keys(DURATIONS), "leaseDriftMs"], OPTIONAL_DURATION),
        ...pathsOf("1", Object.keys(COUNTS), OPTIONAL_COUNT),
        ...pathsOf("1", Object.keys(SIZES), [...ABSENT, ...AMOUNT] as const),
        ...pathsOf("1", [...Object.keys(NAMES), "messageEntriesMax"], ABSENT),
      },
      refused: (parts) => [
        [parts, { nodeId: 1, heartbeatMs: 1_000 }],
        [parts, { nodeId: 1, messageProtocol: "/same", snapshotProtocol: "/same" }],
      ],
    },
  },
});

const newNode = subject({
  setUp: ({ directory }) => startNode(directory, 1),
  tearDown: stopNode,
  stored: async (member) => {
    if (member.node.view.last.index > 0) await member.node.readIndex("quorum");
    return await logOf(member);
  },
  calls: {
    "RaftNode.bootstrap": {
      args: () => [membershipOf(1)],
      run: ({ node }, membership) => node.bootstrap(membership),
      refused: () => UNREADABLE_MEMBERSHIPS,
    },
  },
});

const leader = subject({
  setUp: async ({ directory }) => {
    const network = createMemoryNetwork({ clock, random });
    const [first, other] = [await startNode(directory, 1, network), await startNode(directory, 2, network)];
    await first.transport.connect(network.addressOf("peer-2"), { deadlineMs: 30_000 });
    await first.node.bootstrap(membershipOf(1));
    await first.node.propose(Uint8Array.of(1));
    await first.node.changeMembership(membershipOf(1, 2));
    return { ...first, other };
  },
  tearDown: (world) => Promise.all([stopNode(world), stopNode(world.other)]),
  stored: async (world) => {
    await world.node.readIndex("quorum");
    await world.other.node.readIndex("quorum");
    return await logOf(world);
  },
  objects: ({ node }) => ({ RaftNode: node }),
  calls: {
    "RaftNode.propose": {
      args: () => [Buffer.from("command")],
      run: ({ node }, command) => node.propose(command),
      refused: () => [[TOO_LARGE]],
    },
    "RaftNode.propose unsealed": {
      args: () => [{ byteLength: 1, seal: () => Uint8Array.of(1) }],
      run: ({ node }, command) => node.propose(command),
      accepts: { "0": "anything" },
      refused: () => [
        ...[Number.NaN, -1, Infinity, "1", TOO_LARGE.length].map((byteLength) => [
          { byteLength, seal: () => TOO_LARGE },
        ]),
        ...[TOO_LARGE, "text", undefined].map((sealed) => [{ byteLength: 1, seal: () => sealed }]),
      ],
    },
    "RaftNode.readIndex": {
      args: () => ["quorum"],
      run: ({ node }, mode) => node.readIndex(mode),
      refused: () => [["local"]],
    },
    "RaftNode.changeMembership": {
      args: () => [{ voters: [1], learners: [2], nodes: [recordOf(1), recordOf(2)] }],
      run: ({ node }, target) => node.changeMembership(target),
      refused: () => UNREADABLE_MEMBERSHIPS,
    },
    "RaftNode.transferLeadership": {
      args: () => [2],
      run: ({ node }, target) => node.transferLeadership(target),
      accepts: { "0": ["undefined"] },
    },
    "RaftNode.compactLog": {
      args: () => [1_000],
      run: ({ node }, retainedBytes) => node.compactLog(retainedBytes),
      accepts: { "0": ["undefined", ...AMOUNT] },
    },
    "RaftNode.replaceState": {
      args: () => [1, 1, new AbortController().signal],
      run: ({ other }, source, indexMin, signal) => other.node.replaceState(source, indexMin, signal),
      accepts: { "2": ["undefined"] },
      refused: () => [[2, 1]],
    },
    "RaftNode.readCommitted": {
      args: () => [1, 1_000],
      run: ({ node }, fromIndex, bytesMax) => node.readCommitted(fromIndex, bytesMax),
      accepts: { "1": AMOUNT },
    },
    "RaftNode.takeSnapshot": { args: () => [], run: ({ node }) => node.takeSnapshot() },
    "RaftNode.metrics": { args: () => [], run: ({ node }) => [node.metrics(), node.view] },
    "RaftNode.start": { args: () => [], run: ({ node }) => node.start() },
    "RaftNode.assertApplying": { args: () => [], run: ({ node }) => node.assertApplying() },
    "RaftNode.isReceivingSnapshot": { args: () => [], run: ({ node }) => node.isReceivingSnapshot() },
    RaftNode: {
      args: () => [],
      run: (_, ...args) => args.length > 0 && (Reflect.construct(raft.RaftNode, args) as unknown),
      refused: () => [[{}], [undefined]],
    },
  },
});

async function bytesOf(source: SnapshotSource | undefined): Promise<Uint8Array> {
  const read = await source?.read(0, source.meta.byteLength);
  if (read?.kind !== "bytes") throw new Error("the snapshot cannot be read");
  return read.bytes;
}

async function sourceOf(machine: StateMachine<number>, entries: readonly LogEntry[]): Promise<SnapshotSource> {
  await machine.apply(entries);
  await machine.takeSnapshot();
  const source = await machine.openSnapshot();
  if (source === undefined) throw new Error("the snapshot is missing");
  return source;
}

async function installed(sink: SnapshotSink): Promise<void> {
  const outcome = await sink.install();
  if (outcome.kind !== "installed") throw new Error(`the snapshot is not installed: ${outcome.kind}`);
}

const machine = subject({
  setUp: async ({ directory }) => {
    const [own, other] = [await openMachine(join(directory, "own")), await openMachine(join(directory, "other"))];
    const source = await sourceOf(own.machine, [commandAt(1)]);
    const offered = await sourceOf(other.machine, [commandAt(1), commandAt(2)]);
    await other.machine.close();
    return { ...own, source, offered, sink: await own.machine.receiveSnapshot(offered.meta) };
  },
  tearDown: (world) => world.machine.close(),
  stored: async ({ machine: own, state, sink }) => {
    if (sink.receivedBytes > 0) await installed(sink);
    return [own.appliedState, own.latestSnapshot, [...state.save()], await bytesOf(await own.openSnapshot())];
  },
  objects: ({ machine: own, source, sink }) => ({ StateMachine: own, SnapshotSource: source, SnapshotSink: sink }),
  calls: {
    "StateMachine.apply": {
      args: () => [[commandAt(2), { ...id(1, 3), payload: { kind: "membership", membership: membershipOf(1) } }]],
      run: (world, entries) => world.machine.apply(entries),
      refused: () => [[[commandAt(1)]], [[commandAt(2), commandAt(4)]]],
    },
    "StateMachine.receiveSnapshot": {
      args: ({ offered }) => [structuredClone(offered.meta)],
      run: (world, meta) => world.machine.receiveSnapshot(meta),
    },
    "StateMachine.flush": { args: () => [], run: (world) => world.machine.flush() },
    "StateMachine.sync": { args: () => [], run: (world) => world.machine.sync?.() },
    "StateMachine.takeSnapshot": { args: () => [], run: (world) => world.machine.takeSnapshot() },
    "StateMachine.openSnapshot": { args: () => [], run: async (world) => (await world.machine.openSnapshot())?.meta },
    "StateMachine.close": { args: () => [], run: (world) => world.machine.close() },
    "SnapshotSource.read": { args: () => [0, 99], run: ({ source }, offset, length) => source.read(offset, length) },
    "SnapshotSource.close": { args: () => [], run: ({ source }) => source.close() },
    "SnapshotSink.write": {
      args: async ({ offered }) => [await bytesOf(offered)],
      run: ({ sink }, bytes) => sink.write(bytes),
    },
    "SnapshotSink.install": { args: () => [], run: ({ sink }) => sink.install() },
    "SnapshotSink.close": { args: () => [], run: ({ sink }) => sink.close() },
  },
});

export default {
  subjects: { functions, core, creation, "a new node": newNode, "a leader": leader, machine },
  unchecked: { "RaftNode.stop": "It takes no argument, and each row of a node calls it at its end." },
} satisfies Table;
