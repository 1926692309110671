/** Real multicast on the loopback interface, on a port of its own. `tools/suites/e2e` uses real networks. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import type { FoundPeer, PeerId } from "@aspenjs/ports";
import { SILENT_LOGGER, type Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { afterEach, describe, expect, test } from "vitest";
import { limits } from "../src/limits.ts";
import { MdnsDiscovery } from "../src/mdns/mdns-discovery.ts";
import { encodeAdvertisement, encodeQuery, serviceNameOf } from "../src/mdns/mdns-message.ts";
import { discoveryCases } from "../src/testing/discovery-cases.ts";
import { eventually, FoundPeers } from "../src/testing/discovery-harness.ts";
import { advertisingHarness } from "./advertising-harness.ts";
import { createFastClock } from "./fast-clock.ts";
import { reserveUdpPort } from "./reserve-udp-port.ts";

const clock = createSystemClock();
const fastClock = createFastClock();
const PORT = await reserveUdpPort();
const ADDRESS = "/ip4/127.0.0.1/tcp/7600";
const started: MdnsDiscovery[] = [];

interface DiscoveryChoices {
  readonly clusterId?: string;
  readonly clock?: Clock;
}

function createDiscovery(peerId: PeerId, choices: DiscoveryChoices = {}): MdnsDiscovery {
  const discovery = new MdnsDiscovery({
    peerId,
    clusterId: "c1",
    clock,
    random: createSystemRandom(),
    logger: SILENT_LOGGER,
    port: PORT,
    isLoopbackUsed: true,
    ...choices,
  });
  started.push(discovery);
  return discovery;
}

async function startDiscovery(peerId: PeerId, choices?: DiscoveryChoices): Promise<FoundPeers> {
  const found = new FoundPeers();
  const discovery = createDiscovery(peerId, choices);
  discovery.setOwnAddresses([ADDRESS]);
  await discovery.start(found.listener);
  return found;
}

afterEach(async () => {
  for (const discovery of started.splice(0)) await discovery.stop();
});

describe("multicast DNS", () => {
  for (const { name, run } of discoveryCases) {
    test(name, async () => {
      await run(advertisingHarness(fastClock, (peerId) => createDiscovery(peerId, { clock: fastClock })));
    });
  }

  test("keeps two clusters on one network apart", async () => {
    const first = await startDiscovery("first");
    const other = await startDiscovery("other", { clusterId: "c2" });
    const second = await startDiscovery("second");
    const otherSecond = await startDiscovery("otherSecond", { clusterId: "c2" });
    await eventually(clock, "the nodes of each cluster find each other", () => {
      return first.has("second", ADDRESS) && second.has("first", ADDRESS) && other.has("otherSecond", ADDRESS);
    });
    await eventually(clock, "the last node finds the other one", () => otherSecond.has("other", ADDRESS));
    const peerIdsOf = (found: FoundPeers) => new Set(found.all.map(({ peerId }) => peerId));
    expect([first, second, other, otherSecond].map(peerIdsOf)).toEqual(
      ["second", "first", "otherSecond", "other"].map((peerId) => new Set([peerId])),
    );
  });

  test("answers a query right after another answer, without a periodic advertisement", async () => {
    await startDiscovery("first", { clock: withTimersBelow(limits.interfacePeriodMs / 2) });
    for (let round = 0; round < 4; round += 1) {
      const found = await startDiscovery(`late${round}`);
      await eventually(fastClock, "it is found", () => found.has("first", ADDRESS));
    }
  });

  test("advertises at once when it starts", async () => {
    const found = await startDiscovery("first");
    await startDiscovery("late", { clock: withTimersBelow(0) });
    await eventually(fastClock, "it is found", () => found.has("late", ADDRESS));
  });

  test("rejects with `unavailable` when another process uses the port exclusively, and leaves nothing open", async () => {
    const owner = createSocket({ type: "udp4", reuseAddr: false });
    owner.bind(PORT);
    await once(owner, "listening");
    await expect(createDiscovery("late").start(() => {})).rejects.toMatchObject({ code: "unavailable" });
    owner.close();
    await createDiscovery("later").start(() => {});
  });

  test("ignores malformed messages, and still works after a flood of queries", async () => {
    const found: FoundPeer[] = [];
    await createDiscovery("node").start((peer) => found.push(peer));
    const service = serviceNameOf("c1");
    const advertisement = { peerId: "P", addresses: ["/ip4/10.0.0.1/tcp/1"], validMs: 1_000 };
    const whole = encodeAdvertisement(service, advertisement);
    // Announces more than 200,000 records.
    const withFalseCounts = Uint8Array.from(whole);
    withFalseCounts.fill(0xff, 4, 12);
    const { send, close } = await createSender();
    for (const bytes of [new Uint8Array(0), withFalseCounts, whole.subarray(0, -9), new Uint8Array(20_000)]) {
      await send(bytes);
    }
    for (let sent = 0; sent < 3_000; sent += 1) await send(encodeQuery(service));
    while (found.length === 0) {
      await send(whole);
      await sleep(clock, 10);
    }
    close();
    expect(found[0]).toMatchObject({ peerId: "P", addresses: ["/ip4/10.0.0.1/tcp/1"], source: "mdns" });
  });

  test("ignores messages whose source is on no local network", async () => {
    const found: FoundPeer[] = [];
    const { networkInterfaces } = os;
    const { send, close } = await createSender();
    const message = encodeAdvertisement(serviceNameOf("c1"), { peerId: "P", addresses: [ADDRESS], validMs: 1_000 });
    // The interface keeps its address, and its network no longer contains that of the sender.
    const withCidr = (cidr: string) => () => {
      const lo = networkInterfaces()["lo"]?.filter(({ family }) => family === "IPv4") ?? [];
      return { lo: lo.map((address) => ({ ...address, cidr })) };
    };
    try {
      setInterfaces(withCidr("10.1.2.3/24"));
      const outside = createDiscovery("outside");
      await outside.start((peer) => found.push(peer));
      for (let sent = 0; sent < 20; sent += 1) await send(message);
      await sleep(clock, 50);
      expect(found).toEqual([]);
      await outside.stop();
      setInterfaces(withCidr("127.0.0.1/8"));
      await createDiscovery("inside").start((peer) => found.push(peer));
      await send(message);
      await eventually(clock, "a message from the local network counts", () => found.length > 0);
    } finally {
      setInterfaces(networkInterfaces);
      close();
    }
  });

  test("starts and continues while the interfaces cannot be listed, and then finds peers", async () => {
    const { networkInterfaces } = os;
    try {
      setInterfaces(() => {
        throw new Error("uv_interface_addresses returned EMFILE");
      });
      const found = await startDiscovery("first", { clock: fastClock });
      await sleep(fastClock, 3 * limits.interfacePeriodMs);
      setInterfaces(networkInterfaces);
      await startDiscovery("second", { clock: fastClock });
      await eventually(fastClock, "it finds the peer", () => found.has("second", ADDRESS));
    } finally {
      setInterfaces(networkInterfaces);
    }
  });

  test("decodes only a limited number of messages of a flood", async () => {
    let foundCount = 0;
    let isLastFound = false;
    const onFound = ({ peerId }: FoundPeer): void => {
      if (peerId === "last") isLastFound = true;
      else foundCount += 1;
    };
    await createDiscovery("node").start(onFound);
    const { send, close } = await createSender();
    const service = serviceNameOf("c1");
    const advertise = (peerId: PeerId) =>
      send(encodeAdvertisement(service, { peerId, addresses: ["/ip4/10.0.0.1/tcp/1"], validMs: 1_000 }));
    const startMs = clock.nowMs();
    for (let sent = 0; sent < 5 * limits.multicastBurstMax; sent += 1) {
      await advertise(`P${sent}`);
      // Lets the receiver run, or the system would drop what its buffer has no room for.
      if (sent % 64 === 0) await sleep(clock, 1);
    }
    while (!isLastFound) {
      await advertise("last");
      await sleep(clock, 10);
    }
    close();
    expect(foundCount).toBeGreaterThan(0);
    const laterMax = (clock.nowMs() - startMs) / limits.multicastPeriodMs;
    expect(foundCount).toBeLessThanOrEqual(limits.multicastBurstMax + laterMax + 1);
  });
});

/** A clock whose other timers never fire. */
function withTimersBelow(boundMs: number): Clock {
  const setTimer: Clock["setTimer"] = (delayMs, callback) =>
    delayMs < boundMs ? fastClock.setTimer(delayMs, callback) : () => {};
  return { ...fastClock, setTimer };
}

/** Replaces what the system tells about its network interfaces. */
function setInterfaces(list: typeof os.networkInterfaces): void {
  os.networkInterfaces = list;
  syncBuiltinESMExports();
}

/** Sends any bytes to the multicast group on the loopback interface. */
async function createSender() {
  const socket = createSocket({ type: "udp4", reuseAddr: true });
  socket.bind(0);
  await once(socket, "listening");
  socket.setMulticastInterface("127.0.0.1");
  const send = (bytes: Uint8Array): Promise<unknown> =>
    new Promise((resolve) => socket.send(bytes, PORT, "224.0.0.251", resolve));
  return { send, close: () => void socket.close() };
}
