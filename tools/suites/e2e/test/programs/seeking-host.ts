/**
 * A program that only runs peer discovery: `seeking-host.ts PEER CLUSTER mdns|loopback|dns [RESOLVER]`, where
 * `loopback` is mDNS on a host that listens on loopback alone. It prints each peer that it finds as a line of JSON, and
 * exits when its standard input ends.
 */
import { randomBytes, randomInt } from "node:crypto";
import { networkInterfaces } from "node:os";
import { DnsDiscovery } from "@aspenjs/discovery/dns";
import { MdnsDiscovery } from "@aspenjs/discovery/mdns";
import type { PeerDiscovery } from "@aspenjs/ports";
import { SILENT_LOGGER, type Clock, type Random } from "@aspenjs/runtime";

const LOOK_MS = 1_000;
const [peerId = "", clusterId = "", kind = "", resolver = ""] = process.argv.slice(2);

/** The program has its own clock, because importing that of the transport would load all of libp2p in each process. */
const clock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  setTimer: (delayMs, callback) => {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
  defer: (callback) => void setImmediate(callback),
};
const random: Random = { below: (bound) => randomInt(bound), bytes: (byteLength) => randomBytes(byteLength) };

function createDiscovery(): PeerDiscovery {
  const context = { clock, logger: SILENT_LOGGER };
  if (kind === "dns") return new DnsDiscovery({ ...context, names: [clusterId], servers: [resolver] });
  return new MdnsDiscovery({ ...context, peerId, clusterId, random });
}

/** The addresses that a transport reports when it listens on every interface, or on loopback. */
function ownAddresses(): readonly string[] {
  if (kind === "loopback") return ["/ip4/127.0.0.1/tcp/7600"];
  const interfaces = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const outer = interfaces.filter(({ internal, family }) => !internal && family === "IPv4");
  return outer.map(({ address }) => `/ip4/${address}/tcp/7600`);
}

const discovery = createDiscovery();
discovery.setOwnAddresses(ownAddresses());
await discovery.start((peer) => console.log(JSON.stringify(peer)));
const watch = setInterval(() => discovery.setOwnAddresses(ownAddresses()), LOOK_MS);
process.stdin.resume().on("end", () => {
  clearInterval(watch);
  void discovery.stop();
});
