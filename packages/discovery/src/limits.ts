import { nodeLimits } from "@aspenjs/ports/internal";
import { assert } from "@aspenjs/runtime/internal";

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;

/** The limits of this package. A message beyond one of them is refused with a reason. */
export const limits = {
  /** How many addresses of one peer a discovery result, an announcement or the peer book can have. */
  addressesMax: nodeLimits.nodeAddressesMax,
  /** The length of one address. With `dnsaddr=` and its peer id, it fits one string of a DNS text record. */
  addressBytesMax: 190,
  peerIdBytesMax: nodeLimits.peerIdBytesMax,
  announcementBytesMax: 4_096,
  /** How long this node's own announcements are valid, and how often it makes a new one. */
  announcementValidMs: HOUR_MS,
  announcementPeriodMs: 5 * MINUTE_MS,
  /** How far in the future an announcement may expire. */
  announcementValidMsMax: 24 * HOUR_MS,
  /** How much the wall clocks of two nodes may differ. */
  clockSkewMsMax: 5 * MINUTE_MS,
  /**
   * The rate limit for decoding announcements of all authors: a burst of this many, then one per `receivedPeriodMs`.
   */
  receivedBurstMax: 256,
  receivedPeriodMs: 30,
  /** The rate limit for the announcements of one author: a burst of this many, then one per `authorPeriodMs`. */
  authorBurstMax: 8,
  authorPeriodMs: 10 * SECOND_MS,
  /** How many peers the book holds. Up to `desiredPeersMax` of them, usually the members, are never evicted. */
  peersMax: 256,
  desiredPeersMax: nodeLimits.peersMax,
  /** How many addresses at which a connection has succeeded are kept for one peer. */
  provenAddressesMax: 4,
  bookBytesMax: 2 * 1_048_576,
  /**
   * The delay between a change of the peer book and its next write. It is long because members often send new
   * addresses, and the same disk has to sync the Raft log.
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
  /** The rate limit for decoding multicast messages: a burst of this many, then one per `multicastPeriodMs`. */
  multicastBurstMax: 512,
  multicastPeriodMs: 5,
  /** DNS names that are queried in one round, including those that other names point to. */
  dnsLookupsMax: 32,
  dnsPeriodMsMin: SECOND_MS,
  dnsPeriodMsDefault: 15 * SECOND_MS,
  dnsPeriodMsMax: HOUR_MS,
  /** For how many query periods a DNS answer stays valid, because a resolver may be unavailable for a while. */
  dnsRoundsValid: 4,
  dnsTimeoutMs: 2 * SECOND_MS,
  dnsTries: 2,
  /** How long a node remembers which peer answered at an address from DNS, as long as the two stay connected. */
  dnsIdentityMs: 10 * MINUTE_MS,
  /** The time between two searches of the DHT: the minimum at first, then the maximum while alone, and otherwise. */
  dhtPeriodMsMin: SECOND_MS,
  dhtLonelyPeriodMs: 4 * SECOND_MS,
  dhtPeriodMs: 15 * SECOND_MS,
  /** The timeout of one step of a DHT search: connecting, a query, or reading or storing a record. */
  dhtLookupMs: 5 * SECOND_MS,
  /** How many peers store each DHT record. It is fixed, so that a step takes no longer in a larger cluster. */
  dhtReplicas: 8,
  /** How many peers one DHT query contacts at a time. */
  dhtQueriesMax: 3,
  dhtConnectionsMax: 128,
  /** How many incoming DHT connections can be open that have not yet proved that they have the network key. */
  dhtHandshakesMax: 32,
  /** How many bytes of announcements can be queued for a slow node of the DHT. Further ones are dropped. */
  gossipBufferBytesMax: 262_144,
  /** How often `@libp2p/mdns` asks for other peers. */
  libp2pMdnsPeriodMs: 10 * SECOND_MS,
  /** How many entries a DHT node stores, counting both the records of other nodes and their known addresses. */
  dhtEntriesMax: 16_384,
  /** How many peers a search for the providers of some content returns. */
  contentProvidersMax: 16,
} as const;

/** The bytes of an announcement besides its addresses: version, key, sequence, expiry, signature and CBOR headers. */
const ANNOUNCEMENT_OVERHEAD_BYTES_MAX = 128;
/** The size of the CBOR header of a text of up to 255 bytes. */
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
assert(limits.addressBytesMax <= nodeLimits.addressBytesMax, "a found address is a valid address of a node");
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
