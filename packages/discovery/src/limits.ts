import { limits as apiLimits } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;

const current = {
  /** Addresses in one hint, in one announcement, and of one peer in the book. */
  addressesMax: apiLimits.nodeAddressesMax,
  /** One address. With `dnsaddr=` and its peer id it fits one string of a DNS record. */
  addressBytesMax: 190,
  peerIdBytesMax: apiLimits.peerIdBytesMax,
  announcementBytesMax: 4_096,
  /** How long this node's own announcements are valid, and how often it makes a new one. */
  announcementValidMs: HOUR_MS,
  announcementPeriodMs: 5 * MINUTE_MS,
  /** How far in the future an announcement may expire. */
  announcementValidMsMax: 24 * HOUR_MS,
  /** How much the wall clocks of two nodes may differ. */
  clockSkewMsMax: 5 * MINUTE_MS,
  /** Announcements of all authors that are decoded: this many at once, and one more in every period. */
  receivedBurstMax: 256,
  receivedPeriodMs: 30,
  /** The same for the announcements of one author. */
  authorBurstMax: 8,
  authorPeriodMs: 10 * SECOND_MS,
  /** Peers in the book, and how many of them may be desired ones, which are never replaced by others. */
  peersMax: 256,
  desiredPeersMax: apiLimits.peersMax,
  /** Addresses of one peer at which the transport has met it. */
  provenAddressesMax: 4,
  bookBytesMax: 2 * 1_048_576,
  /**
   * Time from a change of the book to its next write. The disk also syncs the log, and members often send new
   * addresses.
   */
  bookSaveDelayMs: 30 * SECOND_MS,
  /** How long an advertisement on the local network is valid. */
  advertisementValidMs: MINUTE_MS,
  /** How often the network interfaces are checked. Every third check sends an advertisement. */
  interfacePeriodMs: 5 * SECOND_MS,
  looksPerAdvertisement: 3,
  /** The longest random delay of an answer to a query, and the shortest time between two answers. */
  answerDelayMsMax: 120,
  answerPeriodMs: SECOND_MS,
  /** Messages on the local network that are decoded: this many at once, and one more in every period. */
  multicastBurstMax: 512,
  multicastPeriodMs: 5,
  /** DNS names that are queried in one round, including those that other names point to. */
  dnsLookupsMax: 32,
  dnsPeriodMsMin: SECOND_MS,
  dnsPeriodMsDefault: 15 * SECOND_MS,
  dnsPeriodMsMax: HOUR_MS,
  /** Rounds for which an answer is valid, because a resolver may be unavailable for a while. */
  dnsRoundsValid: 4,
  dnsTimeoutMs: 2 * SECOND_MS,
  dnsTries: 2,
  /** For how long a node remembers the peer at an address without a peer id, if the two stay connected. */
  dnsIdentityMs: 10 * MINUTE_MS,
  /** Time between two searches of the DHT: at first, while there is no other node, and later. */
  dhtPeriodMsMin: SECOND_MS,
  dhtLonelyPeriodMs: 4 * SECOND_MS,
  dhtPeriodMs: 15 * SECOND_MS,
  /** One step of a search: a connection, a query, or a record. */
  dhtLookupMs: 5 * SECOND_MS,
  /** How many peers store a record. In a larger cluster, a step does not take more time. */
  dhtReplicas: 8,
  /** Peers that one query contacts at a time. */
  dhtQueriesMax: 3,
  dhtConnectionsMax: 128,
  /** Connections of the DHT that have not yet proven to have the network key. */
  dhtHandshakesMax: 32,
  /** Announcements that wait for a slow node of the DHT. Further ones are dropped. */
  gossipBufferBytesMax: 262_144,
  /** How often `@libp2p/mdns` asks for other peers. */
  libp2pMdnsPeriodMs: 10 * SECOND_MS,
  /** Stored records of other nodes and known addresses of DHT nodes, together. */
  dhtEntriesMax: 16_384,
  /** Peers that a search for some content returns. */
  contentProvidersMax: 16,
} as const;

/** The limits of this package. A message beyond one of them is refused with a reason. */
export const limits = {
  ...current,
  // The names of the DHT's limits up to release 0.2.0.
  tablePeriodMsMin: current.dhtPeriodMsMin,
  tableLonelyPeriodMs: current.dhtLonelyPeriodMs,
  tablePeriodMs: current.dhtPeriodMs,
  tableLookupMs: current.dhtLookupMs,
  tableReplicas: current.dhtReplicas,
  tableQueriesMax: current.dhtQueriesMax,
  tableConnectionsMax: current.dhtConnectionsMax,
  tableHandshakesMax: current.dhtHandshakesMax,
  tableEntriesMax: current.dhtEntriesMax,
} as const;

/** Version, key, sequence, expiry and signature with their CBOR heads. */
const ANNOUNCEMENT_OVERHEAD_BYTES_MAX = 128;
/** CBOR head of a text of up to 255 bytes. */
const TEXT_HEAD_BYTES = 2;
const DNS_STRING_BYTES_MAX = 255;
const ED25519_PEER_ID_BYTES = 52;
const DNSADDR_OVERHEAD_BYTES = "dnsaddr=/p2p/".length + ED25519_PEER_ID_BYTES;

assert(
  ANNOUNCEMENT_OVERHEAD_BYTES_MAX + limits.addressesMax * (TEXT_HEAD_BYTES + limits.addressBytesMax) <=
    limits.announcementBytesMax,
  "an announcement has room for the longest addresses",
);
assert(
  limits.addressBytesMax + DNSADDR_OVERHEAD_BYTES <= DNS_STRING_BYTES_MAX,
  "an address fits one string of a DNS record",
);
assert(limits.addressBytesMax <= apiLimits.addressBytesMax, "a found address is a valid address of a node");
assert(limits.announcementValidMs <= limits.announcementValidMsMax, "other nodes accept the announcements of this one");
assert(limits.announcementPeriodMs * 3 <= limits.announcementValidMs, "two lost announcements in a row do no harm");
assert(limits.desiredPeersMax < limits.peersMax, "the book has room for peers that are not desired");
assert(
  limits.peersMax * (limits.announcementBytesMax + limits.provenAddressesMax * limits.addressBytesMax + 256) <=
    limits.bookBytesMax,
  "a full book fits its file",
);
assert(
  limits.interfacePeriodMs * limits.looksPerAdvertisement * 3 < limits.advertisementValidMs,
  "two lost advertisements in a row do no harm",
);
assert(
  limits.dhtHandshakesMax + limits.desiredPeersMax <= limits.dhtConnectionsMax,
  "connections without the network key leave room for all members",
);
