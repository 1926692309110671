import { NODE_CONFIG_DEFAULTS } from "@aspenjs/cluster/internal";
import { AspenError } from "@aspenjs/runtime";
import { hasIp6 } from "@aspenjs/transport/internal/system";
import { expect, test } from "vitest";
import { mergeSettings } from "./configuration/configuration.ts";
import { readEnvironment, type Variables } from "./configuration/environment.ts";
import { parseConfigFile } from "./configuration/config-file.ts";
import { nodeOptionsOf, type NodeOptions } from "./node-options.ts";

const SECRET = "00112233".repeat(8);

function optionsOf(variables: Variables, file = ""): NodeOptions {
  return nodeOptionsOf(mergeSettings([readEnvironment(variables), parseConfigFile("aspen.toml", file)]));
}

test("an address to listen on may be host:port", () => {
  const listen = (address: string) =>
    nodeOptionsOf(
      mergeSettings([{ settings: [{ name: "listen", value: [address], origin: { kind: "default" } }], errors: [] }]),
    ).listen;
  expect(listen("0.0.0.0:7600")).toEqual(["/ip4/0.0.0.0/tcp/7600"]);
  expect(listen("localhost:7600")).toEqual(["/ip4/127.0.0.1/tcp/7600"]);
  expect(listen("[::1]:7600")).toEqual(["/ip6/::1/tcp/7600"]);
  expect(listen(":7600")).toEqual(["/ip4/0.0.0.0/tcp/7600", ...(hasIp6() ? ["/ip6/::/tcp/7600"] : [])]);
  expect(listen("example.org:7600")).toEqual(["/dns/example.org/tcp/7600"]);
});

test("peers without peer ids are the list of members, and those with ids only help to find nodes", () => {
  expect(optionsOf({ ASPEN_PEERS: "a:7600,[::1]:7601" }).discovery.members).toEqual([
    "/dns/a/tcp/7600",
    "/ip6/::1/tcp/7601",
  ]);
  const peers = ["/ip4/10.0.0.7/tcp/7600/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"];
  expect(optionsOf({ ASPEN_PEERS: peers.join() }).discovery).toEqual({
    isMdnsUsed: false,
    isLibp2pMdnsUsed: false,
    peers,
  });
  expect(optionsOf({}, '[discovery]\npeers = ["a:1,b:1"]').discovery.members).toHaveLength(2);
  expect(() => optionsOf({ ASPEN_PEERS: "a" })).toThrow('ASPEN_PEERS: "a" is not an address');
});

test("any multiaddr with a peer id is a peer", () => {
  const peerId = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";
  const peers = [`/dnsaddr/relay.test/p2p/${peerId}/p2p-circuit/p2p/${peerId}`, `/dns/a/tcp/443/https/p2p/${peerId}`];
  expect(optionsOf({ ASPEN_PEERS: peers.join() }).discovery.peers).toEqual(peers);
});

test("allowed origins are checked before the node starts", () => {
  const { allowedOrigins } = optionsOf({ ASPEN_ALLOWED_ORIGINS: "https://a.test,http://localhost:*" });
  expect(allowedOrigins).toEqual(["https://a.test", "http://localhost:*"]);
  expect(() => optionsOf({ ASPEN_ALLOWED_ORIGINS: "null" })).toThrow(/^ASPEN_ALLOWED_ORIGINS: "null" cannot be/);
});

test("by default a node listens on the loopback interface", () => {
  expect(optionsOf({})).toEqual({
    dataDirectory: "./aspen-data",
    listen: ["/ip4/127.0.0.1/tcp/7600"],
    isListenDefault: true,
    isRelay: false,
    isPortMapped: false,
    secret: undefined,
    secretFile: undefined,
    joinTicketFile: undefined,
    readyFile: undefined,
    clusterId: undefined,
    nodeId: undefined,
    logLevel: "info",
    exitsWithParent: false,
    isTracing: false,
    config: NODE_CONFIG_DEFAULTS,
    driftBounds: { warnMs: 100, alertMs: 500 },
    discovery: { isMdnsUsed: false, isLibp2pMdnsUsed: false },
    bootstrap: undefined,
  });
});

test("discovery makes a new node join a cluster; founding-nodes lets it initialize one", () => {
  const bootstrapOf = (file: string) => optionsOf({}, file).bootstrap;
  expect(bootstrapOf("[discovery]\nmdns = true")).toEqual({ foundingNodeCount: undefined });
  expect(bootstrapOf("[discovery]\nlibp2p-mdns = true")).toEqual({ foundingNodeCount: undefined });
  expect(bootstrapOf("[discovery]\nfounding-nodes = 3")).toEqual({ foundingNodeCount: 3 });
});

test("dht-peers, dht-gossip and document-gossip require an address in dht", () => {
  const section = '[discovery]\ndht = ["/ip4/0.0.0.0/tcp/7601"]\n';
  const peers = 'dht-peers = ["/ip4/10.0.0.7/tcp/7601"]';
  const { discovery, bootstrap } = optionsOf({}, section + peers);
  const dht = { listen: ["/ip4/0.0.0.0/tcp/7601"], entrances: [], isGossipUsed: false, isDocumentGossipUsed: false };
  expect(discovery.dht).toEqual({ ...dht, entrances: ["/ip4/10.0.0.7/tcp/7601"] });
  expect(bootstrap).toEqual({ foundingNodeCount: undefined });
  expect(optionsOf({}, `${section}dht-gossip = true`).discovery.dht).toEqual({ ...dht, isGossipUsed: true });
  expect(() => optionsOf({}, `[discovery]\n${peers}`)).toThrow("aspen.toml:2:1: dht-peers requires an address in dht");
  expect(() => optionsOf({}, "[discovery]\ndht-gossip = true")).toThrow("dht-gossip requires an address in dht");
  const documents = "[network]\ndocument-gossip = true";
  expect(optionsOf({}, section + documents).discovery.dht).toEqual({ ...dht, isDocumentGossipUsed: true });
  expect(() => optionsOf({}, documents)).toThrow("aspen.toml:2:1: document-gossip requires an address in dht");
});

test("every field of the node configuration has a setting", () => {
  const file = `
[raft]
tick-ms = 5
heartbeat-ms = 50
election-ms-min = 500
election-ms-max = 900
failover-ms-max = 0
lease-drift-ms = 20
message-entries-max = 10
inflight-messages-max = 11
[storage]
compaction-entries = 12
compaction-bytes = 13
retained-entries-min = 14
retained-bytes-max = 140
memory-bytes-max = 300000000
cache-bytes-max = 145
inline-value-bytes-max = 141
value-replicas = 2
blob-grace-ms = 142
reserve-bytes = 100000000
quota-bytes = 200000000
[observation]
unreliable-clock = true
[membership]
membership-cooldown-ms = 15
hand-over-ms = 1500
promote-learners = true
[limits]
clients-max = 151
watches-max = 152
proposals-max = 16
reads-max = 17
value-bytes-max = 171
watch-queue-bytes-max = 18`;
  const { config } = optionsOf({}, file);
  expect(config).toEqual({
    isClockUnreliable: true,
    tickMs: 5,
    heartbeatMs: 50,
    electionMsMin: 500,
    electionMsMax: 900,
    failoverMsMax: 0,
    leaseDriftMs: 20,
    messageEntriesMax: 10,
    inflightMessagesMax: 11,
    compactionEntries: 12,
    compactionBytes: 13,
    retainedEntriesMin: 14,
    retainedBytesMax: 140,
    memoryBytesMax: 300_000_000,
    cacheBytesMax: 145,
    membershipCooldownMs: 15,
    handOverMs: 1500,
    voter: true,
    isPromotingLearners: true,
    clientsMax: 151,
    watchesMax: 152,
    proposalsMax: 16,
    readsMax: 17,
    watchQueueBytesMax: 18,
    inlineValueBytesMax: 141,
    valueBytesMax: 171,
    valueReplicas: 2,
    blobGraceMs: 142,
    reserveBytes: 100_000_000,
    quotaBytes: 200_000_000,
  });
  expect(Object.keys(config).sort()).toEqual(Object.keys(NODE_CONFIG_DEFAULTS).sort());
});

test("an error for inconsistent settings lists the ones involved, with their origins", () => {
  const variables = { ASPEN_HEARTBEAT_MS: "400", ASPEN_READS_MAX: "5" };
  expect(() => optionsOf(variables, "[raft]\nelection-ms-min = 700\ninflight-messages-max = 5")).toThrow(
    new AspenError(
      "invalid_request",
      "the configuration is inconsistent: two heartbeats fit into the shortest election timeout " +
        "(heartbeat 400 ms, election timeout 700 to 1500 ms)\n" +
        "  heartbeat-ms = 400 (ASPEN_HEARTBEAT_MS)\n" +
        "  election-ms-min = 700 (aspen.toml:2:1)",
    ),
  );
});

test("the limit for warnings must be below the one for errors", () => {
  expect(optionsOf({ ASPEN_CLOCK_DRIFT_WARN_MS: "20" }).driftBounds).toEqual({ warnMs: 20, alertMs: 500 });
  expect(() => optionsOf({}, "[observation]\nclock-drift-warn-ms = 600")).toThrow(
    "clock-drift-warn-ms = 600 (aspen.toml:2:1)",
  );
});

test("an invalid address is rejected with its origin", () => {
  expect(() => optionsOf({}, 'listen = ["/ip4/127.0.0.1/tcp/1", "localhost"]')).toThrow(
    'aspen.toml:1:1: "localhost" is not an address',
  );
});

test("an unsupported address is rejected before the node starts", () => {
  expect(() => optionsOf({ ASPEN_LISTEN: "/ip4/0.0.0.0/udp/7600" })).toThrow(
    'ASPEN_LISTEN: nothing can listen on "/ip4/0.0.0.0/udp/7600"',
  );
});

test("the secret is set in the environment or in a file, but not in both, and never repeated in an error", () => {
  expect(optionsOf({ ASPEN_SECRET: `${SECRET}\n` }).secret?.format()).toBe(SECRET);
  expect(() => optionsOf({ ASPEN_SECRET: "hush" })).toThrow(
    new AspenError("invalid_request", "ASPEN_SECRET: a cluster secret is written in hex or base32"),
  );
  expect(() => optionsOf({ ASPEN_SECRET: SECRET }, "secret-file = '/etc/secret'")).toThrow(
    new AspenError(
      "invalid_request",
      "ASPEN_SECRET and aspen.toml:1:1 both set the cluster secret; remove one of them",
    ),
  );
});

test("a node that is no voter needs a list of members", () => {
  const given = { ASPEN_VOTER: "false", ASPEN_PEERS: "app:7600" };
  expect(optionsOf(given).config.voter).toBe(false);
  expect(() => optionsOf({ ASPEN_VOTER: "false" })).toThrow("ASPEN_VOTER: a node that is no voter needs peers");
  expect(() => optionsOf({ ...given, ASPEN_FOUNDING_NODES: "3" })).toThrow("needs peers");
});

test.each([
  [{ ASPEN_DNS_SERVERS: "127.0.0.1:53" }, "requires dns-names or dns-services"],
  [{ ASPEN_LEASE_DRIFT_MS: "50", ASPEN_FAILOVER_MS_MAX: "60" }, "has no effect"],
])("%j is refused, because a setting would have no effect", (variables, message) => {
  expect(() => optionsOf(variables)).toThrow(message);
});
