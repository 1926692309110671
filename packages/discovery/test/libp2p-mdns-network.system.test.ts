/** `@libp2p/mdns` on the loopback interface, on a port of its own. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import type { PeerId } from "@aspenjs/ports";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { Libp2pMdnsDiscovery } from "../src/libp2p/mdns/libp2p-mdns-discovery.ts";
import { limits } from "../src/limits.ts";
import { discoveryCases } from "../src/testing/discovery-cases.ts";
import { FoundPeers } from "../src/testing/discovery-harness.ts";
import { advertisingHarness } from "./advertising-harness.ts";
import { reserveUdpPort } from "./reserve-udp-port.ts";
import { until } from "./until.ts";

const PORT = await reserveUdpPort();
const clock = createSystemClock();
const { networkInterfaces } = os;
const loopback = () => ({ lo: networkInterfaces()["lo"] ?? [] });
let peerIds: readonly PeerId[];

beforeAll(async () => {
  // `multicast-dns` chooses the interface itself.
  setInterfaces(loopback);
  const identities = await Promise.all(Array.from({ length: 3 }, () => generateIdentity()));
  peerIds = identities.map(({ peerId }) => peerId);
});

afterAll(() => setInterfaces(networkInterfaces));

for (const { name, run } of discoveryCases) {
  test(name, async () => {
    const createDiscovery = (peerId: PeerId): Libp2pMdnsDiscovery =>
      new Libp2pMdnsDiscovery({ peerId, clock, logger: SILENT_LOGGER, port: PORT, periodMs: 100 });
    const [seeker = "", first = "", second = ""] = peerIds;
    await run({ ...advertisingHarness(clock, createDiscovery), peers: { seeker, first, second } });
  });
}

/** The clock stands still, so that the limit of log lines does not start anew. */
async function startDiscovery(index: number, addresses: readonly string[] = [], port = PORT) {
  const [found, warnings] = [new FoundPeers(), [] as unknown[]];
  const logger: Logger = {
    log: (_level, _message, fields) => void warnings.push(fields?.["error"]),
    child: () => logger,
  };
  const options = { peerId: peerIds[index] ?? "", clock: { ...clock, nowMs: () => 0 }, logger, port, periodMs: 100 };
  const discovery = new Libp2pMdnsDiscovery(options);
  onTestFinished(() => discovery.stop());
  discovery.setOwnAddresses(addresses);
  await discovery.start(found.listener);
  return { discovery, found, warnings };
}

test("the longest addresses arrive", async () => {
  const addresses = Array.from({ length: limits.addressesMax }, (_, host) =>
    `/ip4/10.1.0.${host}/tcp/7600/http-path/`.padEnd(limits.addressBytesMax, "a"),
  );
  await startDiscovery(0, addresses);
  const { found } = await startDiscovery(1);
  await until(() => found.all.length > 0);
  expect(found.all[0]?.addresses).toEqual(addresses);
});

test("malformed messages do not flood the log", async () => {
  const { found, warnings } = await startDiscovery(0);
  const sender = createSocket("udp4");
  onTestFinished(() => void sender.close());
  await until(async () => {
    for (let sent = 0; sent < 20; sent += 1) {
      await new Promise((resolve) => sender.send("x", PORT, "127.0.0.1", resolve));
    }
    return warnings.length > 0;
  });
  await startDiscovery(1, ["/ip4/10.1.0.1/tcp/7600"]);
  await until(() => found.all.length > 0);
  expect(warnings).toHaveLength(1);
});

test("a port in use is logged, and the source can be stopped", async () => {
  const owner = createSocket("udp4").bind(0, "127.0.0.1");
  onTestFinished(() => void owner.close());
  await once(owner, "listening");
  const { discovery, warnings } = await startDiscovery(0, [], owner.address().port);
  await until(() => warnings.length > 0);
  expect(warnings[0]).toMatchObject({ code: "EADDRINUSE" });
  await discovery.stop();
});

test("interfaces that cannot be listed are logged, and do not end the process", async () => {
  const failure = new Error("uv_interface_addresses returned EMFILE");
  onTestFinished(() => setInterfaces(loopback));
  const { warnings } = await startDiscovery(0);
  // By then it has chosen the loopback interface. It lists the interfaces again after five seconds.
  await new Promise((resolve) => setImmediate(resolve));
  setInterfaces(() => {
    throw failure;
  });
  await until(() => warnings.includes(failure));
});

test("an interface that gets another address is no failure, and peers are still found", async () => {
  onTestFinished(() => setInterfaces(loopback));
  const { found, warnings } = await startDiscovery(0);
  await new Promise((resolve) => setImmediate(resolve));
  // `multicast-dns` lists the interfaces again after five seconds, and then joins its group in the same turn.
  let isListed = false;
  setInterfaces(() => {
    isListed = true;
    return { lo: loopback().lo.map((each) => (each.family === "IPv4" ? { ...each, address: "127.0.0.2" } : each)) };
  });
  await until(() => isListed);
  setInterfaces(loopback);
  await startDiscovery(1, ["/ip4/10.1.0.1/tcp/7600"]);
  await until(() => found.all.length > 0);
  expect(warnings).toEqual([]);
});

function setInterfaces(list: typeof os.networkInterfaces): void {
  os.networkInterfaces = list;
  syncBuiltinESMExports();
}
