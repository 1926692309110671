/** The rows that the tables of `tls` and `transport` share: the methods of a transport and of its streams. */
import type { Transport, TransportStream } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { generateIdentity, peerIdOfPublicKey, readIdentity } from "@aspenjs/tls";
import type { Endpoint } from "@aspenjs/transport";
import { subject, whole, type Call, type Subject } from "./table.ts";

export const ANY_PORT = "/ip4/127.0.0.1/tcp/0";
export const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
const PROTOCOL = "/entries/1";
const PROMPT = { deadlineMs: 20_000 };
const MIB = 2 ** 20;

/** The options that every transport takes. Those that have a default may be `undefined`. */
export const commonOptions = () => ({
  gate: { ...OPEN_GATE, heldBytesMax: () => undefined },
  logger: whole({ ...SILENT_LOGGER }),
  limits: { connectionsMax: 10 },
});

export const systemPorts = () => ({ clock: whole(createSystemClock()), random: whole(createSystemRandom()) });

export const optionalAt = (...paths: string[]) =>
  Object.fromEntries(paths.map((path) => [path, ["undefined"] as const]));

/** Lists that may be left out, and that mean "none" when they are empty. */
export const noneAt = (...paths: string[]) =>
  Object.fromEntries(paths.map((path) => [path, ["undefined", "empty"] as const]));

export const TRANSPORT_DEFAULTS = optionalAt(
  ...["gate.heldBytesMax", "logger", "limits", "privateKey", "clock", "random"].map((name) => `0.${name}`),
);

export const identities = subject({
  setUp: () => ({}),
  calls: {
    generateIdentity: { args: () => [], run: () => generateIdentity() },
    readIdentity: {
      args: async () => [(await generateIdentity()).privateKey],
      run: (_world, privateKey) => readIdentity(privateKey),
    },
    peerIdOfPublicKey: {
      args: () => [new Uint8Array(32)],
      run: (_world, publicKey) => peerIdOfPublicKey(publicKey),
      refused: () => [[new Uint8Array(31)], [new Uint8Array(44)]],
    },
  },
});

/** A client that is connected to a server and has a stream open to it, and a transport that has not started. */
interface Peers {
  readonly client: Endpoint;
  readonly server: Endpoint;
  readonly unstarted: Endpoint;
  readonly stream: TransportStream;
  /** The bodies that the server's handlers have got. It keeps them without a copy. */
  readonly received: Uint8Array[];
}

async function connectPeers(create: (name: string) => Transport | Promise<Transport>): Promise<Peers> {
  const [client, server, unstarted] = [await create("client"), await create("server"), await create("unstarted")];
  const received: Uint8Array[] = [];
  server.handle(PROTOCOL, {
    onMessage: (_peerId, body) => void received.push(body),
    onRequest: ({ body }) => {
      if (body.byteLength > 0) received.push(body);
      return Promise.resolve(body);
    },
    onStream: async (stream) => {
      for await (const chunk of stream) received.push(chunk);
    },
  });
  await Promise.all([client.start(), server.start()]);
  const serverId = await client.connect(server.addresses[0] ?? "", PROMPT);
  const stream = await client.openStream(serverId, PROTOCOL, new Uint8Array(0), PROMPT);
  return { client, server, unstarted, stream, received } as Peers;
}

const callOptions = () => ({ ...PROMPT, signal: whole(new AbortController().signal) });

/**
 * A deadline may have passed already, or never pass. A transport does not look for further fields, because every request
 * of a node passes through these methods.
 */
const optionsAt = (position: number) =>
  ({
    [position]: ["unknownField"],
    [`${position}.deadlineMs`]: ["negative", "fraction", "infinity"],
    [`${position}.signal`]: ["undefined"],
  }) as const;

/** A peer id is only looked up, so any string is one, and most name no connected peer. */
const ANY_PEER = { "0": ["surrogate"] } as const;

const wrongTargets = ({ server }: Peers, body: unknown, tooLarge: unknown) => [
  [server.localPeerId, "", body, PROMPT],
  [server.localPeerId, "p".repeat(129), body, PROMPT],
  [server.localPeerId, PROTOCOL, tooLarge, PROMPT],
];

const peerRow = (method: "isDesired" | "disconnect" | "linkTo" | "sessionLoad"): Call<Peers> => ({
  args: ({ unstarted }) => [unstarted.localPeerId],
  run: ({ client }, peerId) => client[method](peerId),
  accepts: ANY_PEER,
});

const dialRow = (method: "connect" | "probe"): Call<Peers> => ({
  args: ({ server }) => [server.addresses[0], callOptions()],
  run: ({ client }, address, options) => client[method](address, options),
  accepts: optionsAt(1),
});

const callRow = (method: "request" | "openStream", bytesMax: number): Call<Peers> => ({
  args: ({ server }) => [server.localPeerId, PROTOCOL, Uint8Array.of(1, 2), callOptions()],
  run: ({ client }, peerId, protocol, body, options) => client[method](peerId, protocol, body, options),
  accepts: { ...ANY_PEER, ...optionsAt(3) },
  refused: (peers) => wrongTargets(peers, Uint8Array.of(1), new Uint8Array(bytesMax + 1)),
});

const CALLS: Readonly<Record<string, Call<Peers>>> = {
  "Endpoint.start": { args: () => [], run: ({ unstarted }) => unstarted.start() },
  "Endpoint.stop": { args: () => [], run: ({ unstarted }) => unstarted.stop() },
  "Endpoint.handle": {
    args: () => [PROTOCOL, { onMessage() {}, onRequest() {}, onStream() {} }],
    run: ({ unstarted }, protocol, handlers) => unstarted.handle(protocol, handlers),
    accepts: optionalAt("1.*"),
    refused: () => [
      ["", {}],
      ["p".repeat(129), {}],
    ],
  },
  "Endpoint.connect": dialRow("connect"),
  "Endpoint.probe": dialRow("probe"),
  "Endpoint.setDesiredPeers": {
    args: ({ server }) => [[{ peerId: server.localPeerId, addresses: server.addresses }]],
    run: ({ client }, peers) => client.setDesiredPeers(peers),
    accepts: { "0.*.peerId": ["surrogate"], "0.*.addresses.*": ["surrogate"] },
    refused: () => [[Array.from({ length: 100 }, (_, index) => ({ peerId: `peer-${index}`, addresses: [] }))]],
  },
  "Endpoint.isDesired": peerRow("isDesired"),
  "Endpoint.disconnect": peerRow("disconnect"),
  "Endpoint.linkTo": peerRow("linkTo"),
  "Endpoint.sessionLoad": peerRow("sessionLoad"),
  "Endpoint.onPeerEvent": { args: () => [() => {}], run: ({ client }, listener) => client.onPeerEvent(listener) },
  "Endpoint.send": {
    args: ({ server }) => [server.localPeerId, PROTOCOL, Uint8Array.of(1, 2)],
    run: ({ client }, peerId, protocol, body) => client.send(peerId, protocol, body),
    accepts: ANY_PEER,
    refused: (peers) => wrongTargets(peers, Uint8Array.of(1), new Uint8Array(10 * MIB + 1)),
  },
  "Endpoint.sendBulk": {
    args: ({ server }) => [server.localPeerId, PROTOCOL, [Uint8Array.of(1, 2)]],
    run: ({ client }, peerId, protocol, pieces) => client.sendBulk(peerId, protocol, pieces),
    accepts: ANY_PEER,
    refused: (peers) => wrongTargets(peers, [Uint8Array.of(1)], [new Uint8Array(10 * MIB), Uint8Array.of(1)]),
  },
  "Endpoint.request": callRow("request", 10 * MIB),
  "Endpoint.openStream": callRow("openStream", 64 * 1_024),
  "TransportStream.write": {
    args: () => [Uint8Array.of(1, 2)],
    run: ({ stream }, chunk) => stream.write(chunk),
    refused: () => [[new Uint8Array(MIB + 1)]],
  },
  "TransportStream.end": { args: () => [], run: ({ stream }) => stream.end() },
  "TransportStream.abort": {
    args: () => [new Error("enough")],
    run: ({ stream }, error) => stream.abort(error),
    // The argument is usually what a `catch` has got. Anything but an `AspenError` reaches the peer as `internal`.
    accepts: { "0": "anything" },
  },
};

export function connectedPeers(createFactory: () => Parameters<typeof connectPeers>[0]): Subject<Peers> {
  return {
    setUp: () => connectPeers(createFactory()),
    tearDown: ({ client, server, unstarted }) => Promise.all([client.stop(), server.stop(), unstarted.stop()]),
    async stored({ client, server, received }) {
      // The first request may overtake a chunk, which then arrives before the second. Both show that the session lives.
      for (let round = 0; round < 2; round += 1) {
        await client.request(server.localPeerId, PROTOCOL, new Uint8Array(0), PROMPT);
      }
      return { received, addresses: server.addresses, isDesired: client.isDesired(server.localPeerId) };
    },
    objects: ({ client, stream }) => ({ Endpoint: client, TransportStream: stream }),
    calls: CALLS,
  };
}

const NOT_IN_TYPE = "it is no part of the public type; only Aspen's packages call it";

export const UNCHECKED_METHODS = Object.fromEntries(
  [
    ...["addressesOf", "refusalOf"].map((name) => `Endpoint.${name}`),
    ...["grant", "onChunk", "onCredit", "onEnd", "finish", "lose", "fail"].map((name) => `TransportStream.${name}`),
  ].map((name) => [name, NOT_IN_TYPE]),
);
