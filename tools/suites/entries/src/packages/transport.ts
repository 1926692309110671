import { Endpoint } from "@aspenjs/transport";
import { createClientTransport } from "@aspenjs/transport/client";
import {
  assertListenAddresses,
  createLibp2pTransport,
  generateIdentity,
  peerIdOfAddress,
  relaysAmong,
} from "@aspenjs/transport/libp2p";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/transport/memory";
import { subject, whole, type Call, type Table } from "../table.ts";
import {
  ANY_PORT,
  commonOptions,
  connectedPeers,
  identities,
  OPEN_GATE,
  noneAt,
  optionalAt,
  systemPorts,
  TRANSPORT_DEFAULTS,
  UNCHECKED_METHODS,
} from "../transport-calls.ts";

const stop = (endpoint: Endpoint): Promise<void> => endpoint.stop();

const creation = subject({
  setUp: generateIdentity,
  calls: {
    createClientTransport: {
      args: ({ privateKey }) => [{ ...commonOptions(), ...systemPorts(), privateKey: privateKey.slice() }],
      run: (_world, options) => createClientTransport(options),
      accepts: TRANSPORT_DEFAULTS,
      dispose: stop,
    },
    createLibp2pTransport: {
      args: ({ privateKey }) => {
        const addresses = { listen: [ANY_PORT], announce: [ANY_PORT], allowedOrigins: ["http://localhost:*"] };
        const switches = { isRelay: true, isPortMapped: false };
        return [{ ...commonOptions(), ...systemPorts(), ...addresses, ...switches, privateKey: privateKey.slice() }];
      },
      run: (_world, options) => createLibp2pTransport(options),
      accepts: {
        ...TRANSPORT_DEFAULTS,
        ...noneAt("0.announce", "0.allowedOrigins"),
        ...optionalAt("0.isRelay", "0.isPortMapped"),
      },
      refused: () => [[{ gate: OPEN_GATE, listen: ["127.0.0.1:7000"] }]],
      dispose: stop,
    },
    Endpoint: {
      args: ({ peerId }) => [
        { localPeerId: peerId, addresses: whole([]), start() {}, stop() {}, peerIdOf() {}, dial() {} },
        { ...commonOptions(), ...systemPorts(), relays: [{ peerId: "relay", addresses: [ANY_PORT] }] },
      ],
      run: (_world, backend, options) => new Endpoint(backend, options),
      accepts: {
        ...optionalAt("1.gate.heldBytesMax", "1.logger", "1.limits"),
        ...noneAt("1.relays"),
        // The options are usually the whole context that a node gives to a transport.
        "1": ["unknownField"],
        // A backend need not know its addresses before it has started.
        "0.addresses": "anything",
        "1.relays.*.peerId": ["surrogate"],
        "1.relays.*.addresses.*": ["surrogate"],
      },
      dispose: stop,
    },
    assertListenAddresses: {
      args: () => [[ANY_PORT], 4],
      run: (_world, listen, relaysMax) => assertListenAddresses(listen, relaysMax),
      accepts: optionalAt("1"),
    },
    peerIdOfAddress: { args: () => [ANY_PORT], run: (_world, address) => peerIdOfAddress(address) },
    relaysAmong: {
      args: ({ peerId }) => [[`${ANY_PORT}/p2p/${peerId}/p2p-circuit`]],
      run: (_world, listen) => relaysAmong(listen),
    },
    createMemoryNetwork: { args: () => [systemPorts()], run: (_world, options) => createMemoryNetwork(options) },
  },
});

/** The network has these methods, and so has its member `faults`. */
function faultRows(owner: string, pick: (network: MemoryNetwork) => MemoryNetwork | MemoryNetwork["faults"]) {
  const rows: Record<string, Call<MemoryNetwork>> = {
    setSilent: {
      args: () => ["/memory/a", true],
      run: (network, address, isSilent) => pick(network).setSilent(address, isSilent),
    },
    setDelay: {
      args: () => [{ kind: "uniform", minMs: 1, maxMs: 2 }, "a", "b"],
      run: (network, delay, from, to) => pick(network).setDelay(delay, from, to),
      accepts: { "0.*": ["fraction"] },
      refused: () => [[{ kind: "fixed", ms: Number.NaN }], [{ kind: "normal", ms: 1 }]],
    },
    partition: {
      args: () => ["a", "b", { how: "reset", direction: "both" }],
      run: (network, left, right, partition) => pick(network).partition(left, right, partition),
      refused: () => [["a", "b", { how: "drop", direction: "both" }]],
    },
    heal: { args: () => ["a", "b"], run: (network, left, right) => pick(network).heal(left, right) },
    healAll: { args: () => [], run: (network) => pick(network).healAll() },
  };
  return Object.fromEntries(Object.entries(rows).map(([name, row]) => [`${owner}.${name}`, row]));
}

const faults = subject({
  setUp: () => {
    const network = createMemoryNetwork(systemPorts());
    network.createTransport("a", { gate: OPEN_GATE });
    return network;
  },
  stored: ({ faults: now }) => [now.corruption, now.pieceBytesMax, now.isRefused("a", "b"), now.isSilent("/memory/a")],
  objects: (network) => ({ MemoryNetwork: network, NetworkFaults: network.faults }),
  calls: {
    ...faultRows("MemoryNetwork", (network) => network),
    ...faultRows("NetworkFaults", (network) => network.faults),
    "MemoryNetwork.createTransport": {
      args: () => ["b", commonOptions()],
      run: (network, peerId, options) => network.createTransport(peerId, options),
      accepts: optionalAt("1.gate.heldBytesMax", "1.logger", "1.limits"),
      refused: () => [["a", { gate: OPEN_GATE }]],
    },
    "MemoryNetwork.addressOf": {
      args: () => ["a", "other"],
      run: (network, peerId, way) => network.addressOf(peerId, way),
      accepts: optionalAt("1"),
    },
    "MemoryNetwork.setCorruption": {
      args: () => [{ writesPerMillion: 5, isDetected: true }],
      run: (network, corruption) => network.setCorruption(corruption),
      accepts: { "0": ["undefined"], "0.writesPerMillion": ["fraction", "infinity"] },
    },
    "MemoryNetwork.setPieceBytesMax": {
      args: () => [5],
      run: (network, pieceBytesMax) => network.setPieceBytesMax(pieceBytesMax),
      accepts: optionalAt("0"),
      refused: () => [[0]],
    },
    "MemoryNetwork.resetConnections": {
      args: () => ["a", "b"],
      run: (network, left, right) => network.resetConnections(left, right),
      accepts: optionalAt("1"),
    },
    "MemoryNetwork.crash": {
      args: () => ["a"],
      run: (network, peerId) => network.crash(peerId),
      refused: () => [["b"]],
    },
  },
});

const inMemory = connectedPeers(() => {
  const network = createMemoryNetwork(systemPorts());
  return (name) => network.createTransport(name, { gate: OPEN_GATE });
});

/** The client only dials, and reaches the server through libp2p. */
const overWebSockets = connectedPeers(
  () => (name) =>
    name === "server"
      ? createLibp2pTransport({ listen: [`${ANY_PORT}/ws`], gate: OPEN_GATE })
      : createClientTransport({ gate: OPEN_GATE }),
);

const FAULT_QUERIES = ["isStalled", "isSilent", "isRefused", "delayMs", "conditionsOf"];

export default {
  subjects: { identities, creation, faults, "in memory": inMemory, "over WebSockets": overWebSockets },
  unchecked: {
    ...UNCHECKED_METHODS,
    ...Object.fromEntries(
      FAULT_QUERIES.map((name) => [`NetworkFaults.${name}`, "it only looks a route up, and runs for every write"]),
    ),
  },
} satisfies Table;
