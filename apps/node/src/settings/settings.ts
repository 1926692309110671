/**
 * The table of all settings. Flags, environment variables, keys of the configuration file, its JSON Schema, `--help`,
 * `--print-config` and docs/reference/settings.md are derived from it.
 */
import { NODE_CONFIG_DEFAULTS } from "@aspenjs/cluster";
import { DRIFT_BOUNDS_DEFAULT } from "@aspenjs/cluster/internal";
import { LOG_STORE_KINDS } from "@aspenjs/data-directory";
import { limits } from "../limits.ts";
import { BACKUP_SETTINGS } from "./backup-settings.ts";
import type { Setting, ValueOf } from "./setting.ts";

export const LOG_LEVELS = ["debug", "info", "warn", "error", "silent"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

const defaults = NODE_CONFIG_DEFAULTS;
const MILLISECONDS = { kind: "number", unit: "ms", min: 1, max: limits.durationMsMax } as const;
const COUNT = { kind: "number", min: 1, max: Number.MAX_SAFE_INTEGER } as const;

export const SETTINGS = {
  dataDir: {
    kind: "path",
    section: "top",
    default: "./aspen-data",
    help: "directory for the identity, the log and the state",
  },
  listen: {
    kind: "addresses",
    section: "top",
    default: ["/ip4/127.0.0.1/tcp/7600"],
    help: "addresses to listen on: :PORT for all of IPv4 and IPv6, HOST:PORT, /ip4/HOST/tcp/PORT or /ip6/HOST/tcp/PORT, with /ws for WebSockets, or /ip4/HOST/udp/PORT/quic-v1",
  },
  announce: {
    kind: "addresses",
    section: "top",
    default: undefined,
    unset: "the addresses it listens on",
    help: "addresses where other nodes and clients reach this node, such as a forwarded port, or a wss:// URL for pages",
  },
  secretFile: {
    kind: "path",
    section: "top",
    default: undefined,
    unset: "cluster.secret in the data directory, created if missing",
    help: "file with the cluster secret; it must have mode 0600, 0400 or 0440",
  },
  secret: {
    kind: "secret",
    section: "top",
    default: undefined,
    unset: "read from a file",
    help: "the cluster secret in hex or base32",
  },
  joinTicketFile: {
    kind: "path",
    section: "top",
    default: undefined,
    unset: "none",
    help: "file with a join ticket, env:VARIABLE, or - for standard input: use its secret, and join its cluster as a learner",
  },
  clusterId: {
    kind: "word",
    section: "top",
    default: undefined,
    unset: "from the join ticket, or learned from a member",
    help: "ID of the cluster, for the first start; a join ticket overrides it, and restore and recover ignore it",
  },
  nodeId: {
    ...COUNT,
    section: "top",
    unit: "id",
    default: undefined,
    unset: "random",
    help: "ID of this node; cannot change after the first start",
  },
  logLevel: {
    kind: "choice",
    section: "top",
    choices: LOG_LEVELS,
    default: "info",
    help: "minimum level of log messages",
  },
  exitWithParent: {
    kind: "switch",
    section: "top",
    default: false,
    help: "stop when standard input ends, for programs that start nodes",
  },
  readyFile: {
    kind: "path",
    section: "top",
    default: undefined,
    unset: "none",
    help: "empty file that the node renews every second while it has all its data and votes or could, for readiness probes",
  },
  heartbeatMs: {
    ...MILLISECONDS,
    section: "raft",
    default: defaults.heartbeatMs,
    help: "interval between heartbeats of the leader",
  },
  electionMsMin: {
    ...MILLISECONDS,
    section: "raft",
    default: defaults.electionMsMin,
    help: "minimum election timeout",
  },
  electionMsMax: {
    ...MILLISECONDS,
    section: "raft",
    default: defaults.electionMsMax,
    help: "maximum election timeout",
  },
  failoverMsMax: {
    ...MILLISECONDS,
    section: "raft",
    min: 0,
    default: defaults.failoverMsMax,
    help: "maximum delay of an election after the connection to the leader breaks; 0 waits for the election timeout",
  },
  leaseDriftMs: {
    ...MILLISECONDS,
    section: "raft",
    default: "off",
    help: "enables leader leases, shortened by this allowance for clock drift; failover-ms-max then has no effect",
  },
  tickMs: {
    ...MILLISECONDS,
    section: "raft",
    default: defaults.tickMs,
    help: "time resolution of consensus; the durations above are rounded to it",
  },
  messageEntriesMax: {
    ...COUNT,
    section: "raft",
    unit: "entries",
    default: defaults.messageEntriesMax,
    help: "maximum log entries in one message",
  },
  inflightMessagesMax: {
    ...COUNT,
    section: "raft",
    unit: "messages",
    default: defaults.inflightMessagesMax,
    help: "maximum messages with entries in flight to one follower",
  },
  logStore: {
    kind: "choice",
    section: "storage",
    choices: LOG_STORE_KINDS,
    default: undefined,
    unset: "that of the data directory, or segments for a new one",
    help: "store of the Raft log, chosen when the data directory is created",
  },
  compactionEntries: {
    ...COUNT,
    section: "storage",
    unit: "entries",
    default: defaults.compactionEntries,
    help: "compact the log when this many entries can be removed",
  },
  compactionBytes: {
    ...COUNT,
    section: "storage",
    unit: "bytes",
    default: defaults.compactionBytes,
    help: "compact the log when this many bytes can be removed",
  },
  retainedEntriesMin: {
    ...COUNT,
    section: "storage",
    unit: "entries",
    min: 0,
    default: defaults.retainedEntriesMin,
    help: "log entries that a compaction keeps, for nodes that are slightly behind",
  },
  retainedBytesMax: {
    ...COUNT,
    section: "storage",
    unit: "bytes",
    min: 0,
    default: defaults.retainedBytesMax,
    unset: "the value of compaction-bytes",
    help: "maximum size of these entries; if they are larger, fewer are kept",
  },
  memoryBytesMax: {
    ...COUNT,
    section: "storage",
    unit: "bytes",
    default: defaults.memoryBytesMax,
    unset: "a cache of an eighth of what the process may use",
    help: "memory of the node, without Node.js itself and connections; at least 128 MiB",
  },
  cacheBytesMax: {
    ...COUNT,
    section: "storage",
    unit: "bytes",
    default: defaults.cacheBytesMax,
    unset: "follows from memory-bytes-max",
    help: "maximum memory for entries of the state, which are otherwise read from disk",
  },
  inlineValueBytesMax: {
    ...COUNT,
    section: "storage",
    unit: "bytes",
    max: limits.inlineValueBytesMax,
    default: defaults.inlineValueBytesMax,
    help: "larger values are stored as blobs, outside of the log and the state",
  },
  valueReplicas: {
    ...COUNT,
    section: "storage",
    unit: "nodes",
    default: defaults.valueReplicas,
    unset: "all voters that can be reached, at most 3",
    help: "nodes that must have a large value before its write succeeds",
  },
  blobGraceMs: {
    ...MILLISECONDS,
    section: "storage",
    min: 0,
    default: defaults.blobGraceMs,
    help: "how long a large value can still be read after it was replaced or deleted",
  },
  reserveBytes: {
    ...COUNT,
    section: "storage",
    unit: "bytes",
    min: 64 * 1_048_576,
    default: undefined,
    unset: "an eighth of the disk, 16 to 256 MiB, plus a snapshot",
    help: "free disk space that data must not take; beyond it, writes that add data are rejected",
  },
  quotaBytes: {
    ...COUNT,
    section: "storage",
    unit: "bytes",
    min: 1_048_576,
    default: undefined,
    unset: "none",
    help: "maximum size of keys, large values and documents; beyond it, writes that add data are rejected",
  },
  membershipCooldownMs: {
    ...MILLISECONDS,
    section: "membership",
    min: 0,
    default: defaults.membershipCooldownMs,
    help: "minimum time between promotions or removals without --force",
  },
  voters: {
    ...COUNT,
    section: "membership",
    unit: "nodes",
    default: undefined,
    unset: "the current number of voters, and at least 3",
    help: "how many of the nodes with peers vote; with one name for all of them, the first start waits for this many",
  },
  voter: {
    kind: "switch",
    section: "membership",
    default: true,
    help: "take a vote when one is free; with --no-voter, the node only holds a copy, and needs peers",
  },
  handOverMs: {
    ...MILLISECONDS,
    section: "membership",
    min: 1_000,
    default: defaults.handOverMs,
    help: "how long a stopping node waits for others to take its vote and data; allow the process 6 s more",
  },
  promoteLearners: {
    kind: "switch",
    section: "membership",
    default: defaults.isPromotingLearners,
    help: "promote learners to voters when they have caught up",
  },
  mdns: {
    kind: "switch",
    section: "discovery",
    default: false,
    help: "find nodes on the local network by multicast DNS",
  },
  libp2pMdns: {
    kind: "switch",
    section: "discovery",
    default: false,
    help: "find nodes by the multicast DNS of libp2p (_p2p._udp.local), where other libp2p programs find this node too",
  },
  peers: {
    kind: "addresses",
    section: "discovery",
    default: undefined,
    unset: "none",
    help: "HOST:PORT of all members, which then form a cluster; or addresses with peer IDs, only to find nodes: /ip4/10.0.0.7/tcp/7600/p2p/ID",
  },
  dnsNames: {
    kind: "names",
    section: "discovery",
    default: undefined,
    unset: "none",
    help: "names with TXT records for nodes: dnsaddr=/ip4/10.0.0.7/tcp/7600/p2p/ID at _dnsaddr.NAME",
  },
  dnsServices: {
    kind: "names",
    section: "discovery",
    default: undefined,
    unset: "none",
    help: "names with SRV records for nodes, such as _aspen._tcp.cluster.example.org",
  },
  dnsServers: {
    kind: "names",
    section: "discovery",
    default: undefined,
    unset: "the servers of the system",
    help: "DNS servers to use, such as 10.0.0.2:53",
  },
  dht: {
    kind: "addresses",
    section: "discovery",
    default: undefined,
    unset: "off",
    help: "find nodes by the cluster's DHT, served at these addresses: HOST:PORT or /ip4/0.0.0.0/tcp/7601",
  },
  dhtPeers: {
    kind: "addresses",
    section: "discovery",
    default: undefined,
    unset: "none: this is the first node of the DHT",
    help: "addresses where other nodes serve the DHT; one that answers is enough",
  },
  dhtGossip: {
    kind: "switch",
    section: "discovery",
    default: false,
    help: "send new addresses to all nodes of the DHT at once, for more nodes than each can be connected to",
  },
  foundingNodes: {
    ...COUNT,
    section: "discovery",
    unit: "nodes",
    default: undefined,
    unset: "none: a new node only joins an existing cluster",
    help: "initialize a new cluster when exactly this many new nodes have found each other",
  },
  clockDriftWarnMs: {
    ...MILLISECONDS,
    section: "observation",
    default: DRIFT_BOUNDS_DEFAULT.warnMs,
    help: "log a warning if the wall clocks of two nodes differ by this much",
  },
  clockDriftAlertMs: {
    ...MILLISECONDS,
    section: "observation",
    default: DRIFT_BOUNDS_DEFAULT.alertMs,
    help: "log an error if they differ by this much; the safety of data does not depend on wall clocks",
  },
  unreliableClock: {
    kind: "switch",
    section: "observation",
    default: false,
    help: "do not count downtime towards times to live and delays, because the wall clock may be wrong",
  },
  tracing: {
    kind: "switch",
    section: "observation",
    default: false,
    help: "make OpenTelemetry spans of writes; an SDK that NODE_OPTIONS loads receives them",
  },
  allowedOrigins: {
    kind: "origins",
    section: "network",
    default: undefined,
    unset: "all",
    help: "origins whose pages may connect over WebSockets, such as https://app.example.org or http://localhost:5173, or none",
  },
  iroh: {
    kind: "word",
    section: "network",
    default: undefined,
    unset: "those in the join ticket",
    help: "URLs of iroh relays, separated by commas, through which this node is reached behind a router; replaces the default of listen",
  },
  relay: {
    kind: "switch",
    section: "network",
    default: false,
    help: "forward connections between members and clients that cannot reach each other",
  },
  upnp: {
    kind: "switch",
    section: "network",
    default: false,
    help: "ask the router to forward the ports, and announce the public address",
  },
  documentGossip: {
    kind: "switch",
    section: "network",
    default: false,
    help: "send small changes of documents to members by gossipsub, over the connections of the DHT; requires dht",
  },
  ...BACKUP_SETTINGS,
  clientsMax: {
    ...COUNT,
    section: "limits",
    unit: "clients",
    default: defaults.clientsMax,
    help: "maximum connected clients, nine tenths of them with one ticket; lowered if file descriptors are too few",
  },
  watchesMax: {
    ...COUNT,
    section: "limits",
    unit: "watches",
    default: defaults.watchesMax,
    help: "maximum watches of all clients, nine tenths of them with one ticket",
  },
  proposalsMax: {
    ...COUNT,
    section: "limits",
    unit: "writes",
    default: defaults.proposalsMax,
    help: "maximum writes that wait for consensus; more are rejected",
  },
  readsMax: {
    ...COUNT,
    section: "limits",
    unit: "reads",
    default: defaults.readsMax,
    help: "maximum reads that wait for consensus; more are rejected",
  },
  valueBytesMax: {
    ...COUNT,
    section: "limits",
    unit: "bytes",
    default: defaults.valueBytesMax,
    help: "maximum size of a value",
  },
  watchQueueBytesMax: {
    ...COUNT,
    section: "limits",
    unit: "bytes",
    default: defaults.watchQueueBytesMax,
    help: "maximum size of the changes queued for one client; beyond it, its watches continue from the history",
  },
} as const satisfies Readonly<Record<string, Setting>>;

export type SettingName = keyof typeof SETTINGS;

export type SettingValues = { readonly [Name in SettingName]: ValueOf<(typeof SETTINGS)[Name]> };

export const SETTING_NAMES = Object.keys(SETTINGS) as readonly SettingName[];

export function settingOf(name: SettingName): Setting {
  return SETTINGS[name];
}
