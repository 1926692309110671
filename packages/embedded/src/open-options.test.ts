import { ClusterSecret } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { checkOptions, type OpenOptions } from "./open-options.ts";

const HEX = "0f".repeat(32);
const MEMBER = { directory: "data", listen: 7600, peers: ["a:7600"], secret: HEX };

test.each([
  [undefined, "must be an object"],
  ["data", "must be an object"],
  [{ dir: "data" }, "options.dir is not supported"],
  [{}, "options.directory must be a path"],
  [{ ...MEMBER, peers: "a:1,b:1" }, "options.peers must be an array"],
  [{ ...MEMBER, peers: ["a"] }, 'options.peers: "a" is not an address'],
  [{ ...MEMBER, listen: Number.NaN }, 'options.listen: "NaN" is not an address'],
  [{ ...MEMBER, listen: undefined }, "options.listen is missing"],
  [{ ...MEMBER, secret: undefined }, "options.secret is missing"],
  [{ ...MEMBER, secret: "hunter2" }, "options.secret: it is too short"],
  [{ ...MEMBER, secret: new Uint8Array(31) }, "options.secret: it is too short"],
  [{ ...MEMBER, deadlineMs: "5s" }, "options.deadlineMs must be a number"],
])("%j is rejected with a right call", (options, problem) => {
  const check = () => checkOptions(options as OpenOptions);
  expect(check).toThrow(expect.objectContaining({ code: "invalid_request" }));
  expect(check).toThrow(new RegExp(`${problem}.*Example: open\\(`));
  expect(check).not.toThrow("hunter2");
});

test("a secret means the same as text, as the bytes of its file, and to aspen-node", () => {
  const nameOf = (secret: string | Uint8Array) => checkOptions({ ...MEMBER, secret }).secret?.name();
  const forms = [HEX, Buffer.from(`\uFEFF${HEX}\r\n`), Buffer.from(HEX, "hex")];
  expect(forms.map(nameOf)).toEqual(forms.map(() => ClusterSecret.parse(HEX).name()));
  const phrase = "zwölf Wörter, die nur die Knoten kennen";
  expect(nameOf(Buffer.from(`${phrase}\n`))).toBe(nameOf(phrase));
});

test("a port alone is opened for IPv6 too if a peer has such an address", () => {
  expect(checkOptions(MEMBER).listen).toEqual(["/ip4/0.0.0.0/tcp/7600"]);
  expect(checkOptions({ ...MEMBER, peers: ["[::1]:1"] }).listen).toEqual(["/ip4/0.0.0.0/tcp/7600", "/ip6/::/tcp/7600"]);
});

test("a port and a WebSocket address can be combined, and origins are checked", () => {
  const listen = [7_600, "/ip4/0.0.0.0/tcp/8600/ws"];
  expect(checkOptions({ directory: "data", listen }).listen).toEqual(["/ip4/0.0.0.0/tcp/7600", listen[1]]);
  expect(() => checkOptions({ directory: "data", listen, allowedOrigins: ["a.test"] })).toThrow(
    'options.allowedOrigins: "a.test" cannot be',
  );
});

const SEEKER = { directory: "data", secret: HEX, voters: 3 };

test.each([
  [{ logStore: "LMDB" }, 'options.logStore must be "segments" or "lmdb"'],
  [{ mdns: "true" }, "options.mdns must be"],
  [{ mdns: true, secret: undefined }, "options.secret is missing: mdns needs it"],
  [{ libp2pMdns: true, secret: undefined }, "options.secret is missing: libp2pMdns needs it"],
  [{ mdns: true, listen: [] }, "options.listen is missing: mdns needs it"],
  [{ mdns: true, peers: ["a:7600"] }, "options.listen is missing: peers needs it"],
  [{ dnsNames: ["cluster.test"] }, "options.listen is missing: dnsNames needs it"],
  [{ dnsServices: ["a b"], listen: 7_600 }, "options.dnsServices[0] must be a name of the DNS"],
  [{ dnsServers: ["10.0.0.2"] }, "options.dnsServers needs dnsNames or dnsServices"],
  [{ dnsNames: ["a.test"], dnsServers: ["ns.test:53"] }, "options.dnsServers[0] must be an IP address"],
  [{ dht: true }, "options.dht must be a port or an address"],
  [{ dht: "a" }, 'options.dht: "a" is not an address'],
  [{ dht: "/ip4/0.0.0.0/udp/7601/quic-v1" }, "options.dht: the DHT uses only TCP"],
  [{ dht: 7_600, listen: 7_600 }, "options.dht needs a port of its own"],
  [{ dht: 7_601, dhtPeers: ["a"] }, 'options.dhtPeers: "a" is not an address'],
  [{ dhtPeers: ["a:7601"] }, "options.dht is missing: dhtPeers needs it"],
  [{ dht: [], dhtGossip: true }, "options.dht is missing: dhtGossip needs it"],
  [{ mdns: true, documentGossip: true }, "options.dht is missing: documentGossip needs it"],
  [{ foundingNodes: 3 }, "options.foundingNodes is for instances that find each other by mdns"],
  [{ ...MEMBER, mdns: true, foundingNodes: 3 }, "with peers, use voters"],
  [{ mdns: true, foundingNodes: 0 }, "options.foundingNodes must be an integer"],
])("the backends %j are rejected by the name of the option", (options, problem) => {
  const check = () => checkOptions({ ...SEEKER, ...options } as OpenOptions);
  expect(check).toThrow(
    expect.objectContaining({ code: "invalid_request", message: expect.stringContaining(problem) }),
  );
  expect(check).not.toThrow("--");
});

test("a node gets a free port only if discovery can tell others of it", () => {
  const listenOf = (options: Partial<OpenOptions>) => checkOptions({ ...SEEKER, ...options }).listen;
  for (const options of [{ mdns: true }, { libp2pMdns: true }, { dht: 7_601 }]) {
    expect(listenOf(options)).toEqual(["/ip4/0.0.0.0/tcp/0"]);
  }
  expect(listenOf({ mdns: true, listen: 7_600 })).toEqual(["/ip4/0.0.0.0/tcp/7600"]);
  expect(listenOf({ mdns: false, dht: [], dnsNames: [], logStore: "lmdb" })).toEqual([]);
});

test.each([
  [7_600, ["/ip6/::/tcp/7600"]],
  ["0.0.0.0:7600", []],
  [0, []],
  [[":7600", "[::1]:7600"], ["/ip6/::1/tcp/7600"]],
])("on a machine with IPv6, listen %j has the IPv6 addresses %j", (listen, expected) => {
  expect(checkOptions({ ...MEMBER, listen }).dualStackListen.slice(1)).toEqual(expected);
});
