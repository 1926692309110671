/** No source here opens a socket: those that would are never started with a valid listener. */
import { join } from "node:path";
import {
  AnnouncementBook,
  decodeAnnouncement,
  GossipDiscovery,
  PeerBook,
  signAnnouncement,
  SigningKey,
  StaticDiscovery,
} from "@aspenjs/discovery";
import { DnsDiscovery } from "@aspenjs/discovery/dns";
import { PeerBookFile } from "@aspenjs/discovery/fs";
import { DhtDiscovery } from "@aspenjs/discovery/libp2p";
import { Libp2pMdnsDiscovery } from "@aspenjs/discovery/libp2p-mdns";
import { MdnsDiscovery } from "@aspenjs/discovery/mdns";
import { MemoryLan } from "@aspenjs/discovery/memory";
import type { FoundPeer, PeerDiscovery } from "@aspenjs/ports";
import { SILENT_LOGGER, type Clock } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { subject, whole, type Call, type Table } from "../table.ts";

const OMITTED = ["undefined"] as const;
const WALL_MS = 1_800_000_000_000;
const CID = "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";
const ADDRESS = "/ip4/127.0.0.1/tcp/7600";
const nothing = (): void => {};
const clusterId = "orchard";
const clock = whole<Clock>({
  ...createSystemClock(),
  nowMs: () => 0,
  wallMs: () => WALL_MS,
  setTimer: () => nothing,
  defer: (task) => task(),
});
const [random, logger] = [whole(createSystemRandom()), whole(SILENT_LOGGER)];
const seed = (): Buffer => Buffer.alloc(32, 1);
const [key, other] = [SigningKey.fromSeed(seed()), SigningKey.fromSeed(Buffer.alloc(32, 2))];
const { peerId } = other;
const identity = (): Buffer => Buffer.concat([Uint8Array.of(8, 1, 18, 64), seed(), key.publicKey]);
const statement = (sequence = 1) => ({ sequence, expiresAtWallMs: WALL_MS + 60_000, addresses: [ADDRESS] });
const signed = (sequence = 1): Buffer => Buffer.from(signAnnouncement(statement(sequence), other, clusterId));
const found = (): FoundPeer => ({ peerId, addresses: ["/ip4/127.0.0.1/tcp/7601"], source: "own", expiresAtMs: 9 });
const optionalAt = (...names: string[]) => Object.fromEntries(names.map((name) => [`0.${name}`, OMITTED]));
const ANY_TIME = ["negative", "fraction", "infinity"] as const;

const books = subject({
  setUp: () => {
    const book = new PeerBook({ clusterId, clock });
    book.announcements.receive(signed());
    book.confirm(peerId, ADDRESS);
    return { book, announcements: book.announcements };
  },
  stored: ({ book, announcements }) => [book.contents(), book.addressesOf(peerId), book.peers, announcements.all()],
  calls: {
    ...Object.fromEntries(
      Object.entries({ PeerBook, AnnouncementBook }).map(([name, Book]) => [
        name,
        {
          args: () => [{ clusterId, clock, onChange: nothing }],
          run: (_: unknown, options: never) => new Book(options),
          accepts: optionalAt("onChange"),
        },
      ]),
    ),
    "PeerBook.setDesired": {
      args: () => [[peerId]],
      run: ({ book }, peerIds) => book.setDesired(peerIds),
      refused: () => [[Array.from({ length: 65 }, (_, number) => `peer${number}`)]],
    },
    "PeerBook.note": {
      args: () => [found()],
      run: ({ book }, peer) => book.note(peer),
      accepts: { "0.expiresAtMs": ANY_TIME },
    },
    "PeerBook.confirm": {
      args: () => [peerId, `${ADDRESS}1`],
      run: ({ book }, id, address) => book.confirm(id, address),
    },
    "PeerBook.addressesOf": { args: () => [peerId], run: ({ book }, id) => book.addressesOf(id) },
    "PeerBook.contents": { args: () => [], run: ({ book }) => book.contents() },
    "PeerBook.restore": {
      args: () => [{ announcements: [signed(2)], proven: [{ peerId, addresses: [ADDRESS] }] }],
      run: ({ book }, contents) => book.restore(contents),
      refused: () =>
        [["host:7600"], Array.from({ length: 5 }, () => ADDRESS)].map((addresses) => [
          { announcements: [], proven: [{ peerId, addresses }] },
        ]),
    },
    "AnnouncementBook.changeCluster": {
      args: () => ["grove"],
      run: ({ announcements }, id) => announcements.changeCluster(id),
    },
    "AnnouncementBook.setDesired": {
      args: () => [new Set([peerId])],
      run: ({ announcements }, ids) => announcements.setDesired(ids),
    },
    "AnnouncementBook.receive": {
      args: () => [signed(2)],
      run: ({ announcements }, bytes) => announcements.receive(bytes),
    },
    "AnnouncementBook.record": {
      args: () => [signed(2)],
      run: ({ announcements }, bytes) => announcements.record(bytes),
    },
    "AnnouncementBook.restore": {
      args: () => [signed(2)],
      run: ({ announcements }, bytes) => announcements.restore(bytes),
    },
    "AnnouncementBook.get": { args: () => [peerId], run: ({ announcements }, id) => announcements.get(id) },
    "AnnouncementBook.isCurrent": {
      args: () => [{ expiresAtWallMs: WALL_MS }],
      run: ({ announcements }, announcement) => announcements.isCurrent(announcement),
      accepts: { "0.expiresAtWallMs": ["fraction", "infinity"] },
    },
    "AnnouncementBook.current": { args: () => [], run: ({ announcements }) => announcements.current() },
    "AnnouncementBook.all": { args: () => [], run: ({ announcements }) => announcements.all() },
  },
});

const signatures = subject({
  setUp: () => undefined,
  stored: (_, made?: unknown) => [key.seed, made instanceof SigningKey ? made.seed : undefined],
  calls: {
    SigningKey: { args: () => [seed()], run: (_, bytes) => new SigningKey(bytes) },
    "SigningKey.fromSeed": { args: () => [seed()], run: (_, bytes) => SigningKey.fromSeed(bytes) },
    "SigningKey.fromIdentity": { args: () => [identity()], run: (_, bytes) => SigningKey.fromIdentity(bytes) },
    "SigningKey.generate": {
      args: () => [random],
      run: (_, given) => SigningKey.generate(given),
      accepts: { "0": OMITTED },
    },
    "SigningKey.sign": {
      args: () => [seed()],
      run: (_, bytes) => [key.sign(bytes), key.seed],
      accepts: { "0": ["array"] },
    },
    signAnnouncement: {
      args: () => [statement(), key, clusterId],
      run: (_, what, signer, id) => signAnnouncement(what, signer, id),
      refused: () =>
        [["host:7600"], Array.from({ length: 17 }, () => ADDRESS)].map((addresses) => [
          { ...statement(), addresses },
          key,
          clusterId,
        ]),
    },
    decodeAnnouncement: { args: () => [signed()], run: (_, bytes) => decodeAnnouncement(bytes) },
  },
});

const fileOptions = (directory: string) => ({ path: join(directory, "peers"), key, clusterId, clock, logger });
const file = subject({
  setUp: async ({ directory }) => ({ directory, opened: await PeerBookFile.open(fileOptions(directory)) }),
  calls: {
    "PeerBookFile.open": {
      args: ({ directory }) => [fileOptions(directory)],
      run: (_, options) => PeerBookFile.open(options),
    },
    "PeerBookFile.close": { args: () => [], run: ({ opened }) => opened.close() },
  },
});

/**
 * Tries a listener on a source that would open sockets. A valid one is not passed on. A wrong one goes to the real
 * method, but without the source as `this`, so that even a method without its check fails before it opens anything.
 */
function startWithoutSockets(made: PeerDiscovery, onFound: never): Promise<void> {
  return typeof onFound === "function" ? Promise.resolve() : made.start.call({}, onFound);
}

/** The rows that all sources share. */
function source<Source extends PeerDiscovery>(
  name: string,
  make: Omit<Call<unknown>, "run"> & { run(world: unknown, options: never): Source },
  { opensSockets = false, calls = {} }: { opensSockets?: boolean; calls?: Record<string, Call<Source>> } = {},
) {
  return subject<Source>({
    setUp: async () => make.run(undefined, ...((await make.args(undefined)) as [never])),
    tearDown: (made) => made.stop(),
    objects: (made) => ({ [name]: made }),
    calls: {
      [name === "MemoryDiscovery" ? "MemoryLan.createDiscovery" : name]: make,
      [`${name}.start`]: {
        args: () => [nothing],
        run: (made, onFound) => (opensSockets ? startWithoutSockets(made, onFound) : made.start(onFound)),
      },
      [`${name}.setOwnAddresses`]: {
        args: () => [[ADDRESS]],
        run: (made, addresses) => made.setOwnAddresses(addresses),
        refused: () => [[["host:7600"]]],
      },
      [`${name}.stop`]: { args: () => [], run: (made) => made.stop() },
      ...calls,
    },
  });
}

const list = (): unknown[] => [[`${ADDRESS}/p2p/${peerId}`]];
const transport = whole({ connectedPeers: [], handle: nothing, onPeerEvent: () => nothing, send: nothing });
const book = (): AnnouncementBook => new AnnouncementBook({ clusterId, clock });
const NONE = ["undefined", "empty"] as const;
const PERIOD = { "0.periodMs": ["undefined", "fraction"] } as const;
const byCid = (name: "provide" | "withdraw" | "findProviders"): [string, Call<DhtDiscovery>] => [
  `DhtDiscovery.${name}`,
  { args: () => [CID], run: (dht, cid) => dht[name](cid), refused: () => [["oak"]] },
];

const SOURCES = {
  "a list": source(
    "StaticDiscovery",
    { args: list, run: (_, peers) => new StaticDiscovery(peers) },
    {
      calls: { "StaticDiscovery.setPeers": { args: list, run: (made, peers) => made.setPeers(peers) } },
    },
  ),
  gossip: source(
    "GossipDiscovery",
    {
      args: () => [{ transport, book: book(), key, clusterId, mayHear: nothing, clock, random, logger }],
      run: (_, options) => new GossipDiscovery(options),
    },
    { calls: { "GossipDiscovery.greet": { args: () => [peerId], run: (made, id) => made.greet(id) } } },
  ),
  DNS: source(
    "DnsDiscovery",
    {
      args: () => [
        {
          names: ["a.test"],
          services: ["_a._tcp.a.test"],
          peerAt: nothing,
          servers: ["127.0.0.1"],
          periodMs: 1_000,
          clock,
          logger,
        },
      ],
      run: (_, options) => new DnsDiscovery(options),
      accepts: { "0.names": NONE, "0.services": NONE, "0.servers": NONE, ...PERIOD },
    },
    { opensSockets: true },
  ),
  "multicast DNS": source(
    "MdnsDiscovery",
    {
      args: () => [{ peerId, clusterId, clock, random, logger, port: 5_354, isLoopbackUsed: true }],
      run: (_, options) => new MdnsDiscovery(options),
      accepts: optionalAt("port", "isLoopbackUsed"),
      refused: () =>
        [{ peerId: "a".repeat(64) }, { port: 65_536 }].map((wrong) => [
          { peerId, clusterId, clock, random, logger, ...wrong },
        ]),
    },
    { opensSockets: true },
  ),
  "the multicast DNS of libp2p": source(
    "Libp2pMdnsDiscovery",
    {
      args: () => [{ peerId, clock, logger, serviceName: "_a._udp.local", port: 5_354, periodMs: 1_000 }],
      run: (_, options) => new Libp2pMdnsDiscovery(options),
      accepts: { ...optionalAt("serviceName", "port"), ...PERIOD },
    },
    { opensSockets: true },
  ),
  "the DHT": source(
    "DhtDiscovery",
    {
      args: () => [
        {
          ...{
            privateKey: identity(),
            clusterId,
            networkKey: seed(),
            listen: [ADDRESS],
            entrances: [ADDRESS],
            services: {},
          },
          ...{ isGossipUsed: true, isWithoutCluster: nothing, book: book(), clock, random, logger },
        },
      ],
      run: (_, options) => new DhtDiscovery(options),
      accepts: { "0.services": ["undefined", "unknownField"], ...optionalAt("isGossipUsed", "isWithoutCluster") },
    },
    { opensSockets: true, calls: Object.fromEntries([byCid("provide"), byCid("withdraw"), byCid("findProviders")]) },
  ),
  "a network in memory": source(
    "MemoryDiscovery",
    {
      args: () => [{ peerId, clusterId }],
      run: (_, options) => new MemoryLan(clock).createDiscovery(options),
    },
    { calls: { MemoryLan: { args: () => [clock], run: (_, given) => new MemoryLan(given) } } },
  ),
};

const OWN = [
  "MemoryLan.add",
  "MemoryLan.remove",
  "MemoryLan.send",
  "MemoryDiscovery.receive",
  "MemoryDiscovery.advertise",
];

export default {
  subjects: { books, signatures, "a book in a file": file, ...SOURCES },
  unchecked: {
    PeerBookFile: "Its constructor is private.",
    ...Object.fromEntries(OWN.map((name) => [name, "Only the network and its sources call it, on each other."])),
  },
} satisfies Table;
