import type { FoundPeer, PeerId } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DnsDiscovery, type DnsDiscoveryOptions } from "../src/dns/dns-discovery.ts";
import { limits } from "../src/limits.ts";
import { discoveryCases } from "../src/testing/discovery-cases.ts";
import { eventually, SAMPLE_PEERS } from "../src/testing/discovery-harness.ts";
import { NameServer } from "../src/testing/name-server.ts";
import { createFastClock } from "./fast-clock.ts";

const NAME = "cluster.test";
const SERVICE = "_aspen._tcp.cluster.test";
const clock = createFastClock();
let server: NameServer;
let discoveries: DnsDiscovery[];

beforeEach(async () => {
  server = await NameServer.listen();
  discoveries = [];
});

afterEach(async () => {
  for (const discovery of discoveries) await discovery.stop();
  server.close();
});

function createDiscovery(options: Partial<DnsDiscoveryOptions> = {}): DnsDiscovery {
  const discovery = new DnsDiscovery({
    names: [NAME],
    servers: [server.address],
    periodMs: limits.dnsPeriodMsMin,
    clock,
    logger: SILENT_LOGGER,
    ...options,
  });
  discoveries.push(discovery);
  return discovery;
}

async function startDiscovery(options: Partial<DnsDiscoveryOptions> = {}): Promise<readonly FoundPeer[]> {
  const found: FoundPeer[] = [];
  await createDiscovery(options).start((peer) => found.push(peer));
  return found;
}

describe("DNS discovery", () => {
  for (const { name, run } of discoveryCases) {
    test(name, async () => {
      const addressesByPeer = new Map<PeerId, readonly string[]>();
      await run({
        clock,
        peers: SAMPLE_PEERS,
        create: async () => createDiscovery(),
        place: async (peerId, addresses) => {
          addressesByPeer.set(peerId, addresses);
          const texts = Array.from(addressesByPeer).flatMap(([peer, all]) =>
            all.map((address) => `dnsaddr=${address}/p2p/${peer}`),
          );
          server.setTexts(`_dnsaddr.${NAME}`, texts);
        },
        close: async () => {},
      });
    });
  }

  test("follows a reference to another name once, and takes only the peer that the reference names", async () => {
    server.setTexts(`_dnsaddr.${NAME}`, ["dnsaddr=/dnsaddr/site.test/p2p/wanted", `dnsaddr=/dnsaddr/${NAME}`]);
    server.setTexts("_dnsaddr.site.test", [
      "dnsaddr=/ip4/10.0.0.1/tcp/1/p2p/wanted",
      "dnsaddr=/ip4/10.0.0.2/tcp/1/p2p/other",
      `dnsaddr=/dnsaddr/${NAME}/p2p/wanted`,
      "v=spf1 -all",
    ]);
    const found = await startDiscovery({ periodMs: limits.dnsPeriodMsMax });
    await eventually(clock, "the round ends", () => found.length > 0);
    expect(found).toMatchObject([{ peerId: "wanted", addresses: ["/ip4/10.0.0.1/tcp/1"], source: "dns" }]);
    expect(server.questions).toBeLessThan(limits.dnsLookupsMax);
  });

  test("sends a bounded number of queries for an endless chain of names", async () => {
    const chain = (link: number): string => `link-${link}.test`;
    server.setTexts(`_dnsaddr.${NAME}`, [`dnsaddr=/dnsaddr/${chain(0)}`, "dnsaddr=/ip4/10.0.0.1/tcp/1/p2p/near"]);
    for (let link = 0; link < 100; link += 1) {
      server.setTexts(`_dnsaddr.${chain(link)}`, [`dnsaddr=/dnsaddr/${chain(link + 1)}`]);
    }
    const found = await startDiscovery({ periodMs: limits.dnsPeriodMsMax });
    await eventually(clock, "the round ends", () => found.length > 0);
    expect(server.questions).toBe(limits.dnsLookupsMax);
  });

  test("asks `peerAt` for each host of an SRV record, and notices when two peers swap their addresses", async () => {
    server.setServices(
      SERVICE,
      ["one.test", "two.test", "dead.test"].map((host) => ({ host, port: 7_600 })),
    );
    let atFirst = "one";
    const peerAt = async (address: string): Promise<PeerId> => {
      if (address.includes("dead")) throw new Error("connection refused");
      return address.includes(atFirst) ? "first" : "second";
    };
    const found = await startDiscovery({ names: [], services: [SERVICE], peerAt });
    await eventually(clock, "two rounds", () => found.length >= 4);
    expect(new Set(found.map(({ peerId, addresses }) => `${peerId} ${addresses.join(" ")}`))).toEqual(
      new Set(["first /dns/one.test/tcp/7600", "second /dns/two.test/tcp/7600"]),
    );
    atFirst = "two";
    const count = found.length;
    await eventually(clock, "two more rounds", () => found.length >= count + 4);
    expect(found.findLast(({ peerId }) => peerId === "first")?.addresses).toEqual(["/dns/two.test/tcp/7600"]);
  });

  test("resolves the hosts of SRV records at the same server, and finds a host at all its addresses", async () => {
    server.setServices(SERVICE, [{ host: "one.test", port: 7_600 }]);
    server.setHosts("one.test", ["10.0.0.1", "10.0.1.1"]);
    const found = await startDiscovery({ names: [], services: [SERVICE], peerAt: async () => "first" });
    await eventually(clock, "it is found", () => found.length > 0);
    expect(found[0]?.addresses.toSorted()).toEqual(["/ip4/10.0.0.1/tcp/7600", "/ip4/10.0.1.1/tcp/7600"]);
  });

  test("repeats the first queries quickly, even with a long period", async () => {
    const found = await startDiscovery({ periodMs: limits.dnsPeriodMsMax });
    await eventually(clock, "the first query", () => server.questions > 0);
    server.setTexts(`_dnsaddr.${NAME}`, ["dnsaddr=/ip4/10.0.0.1/tcp/1/p2p/late"]);
    await eventually(clock, "it is found", () => found.length > 0);
  });

  test("repeats a query without an answer, and logs the failure once", async () => {
    const lines: string[] = [];
    const logger = { log: (_: string, message: string) => void lines.push(message), child: () => logger };
    const found = await startDiscovery({ logger });
    await eventually(clock, "two queries", () => server.questions >= 2);
    expect(lines).toEqual(["a DNS query failed"]);
    server.setTexts(`_dnsaddr.${NAME}`, ["dnsaddr=/ip4/10.0.0.1/tcp/1/p2p/late"]);
    await eventually(clock, "it is found", () => found.some(({ peerId }) => peerId === "late"));
  });

  test.each([
    ["neither names nor services", { names: [] }],
    ["services without `peerAt`", { services: ["_aspen._tcp.test"] }],
    ["a period below a second", { periodMs: 10 }],
    ["a period that is not a number", { periodMs: Number.NaN }],
    ["a host name as resolver", { servers: ["resolver.test"] }],
  ])("refuses %s", (_, options) => {
    expect(() => createDiscovery(options)).toThrow(expect.objectContaining({ code: "invalid_request" }));
  });
});
