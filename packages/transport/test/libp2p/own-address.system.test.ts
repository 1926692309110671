import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { networkInterfaces } from "node:os";
import { pipeline } from "node:stream";
import { generateKeyPair, privateKeyToProtobuf } from "@libp2p/crypto/keys";
import { expect, onTestFinished, test } from "vitest";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { OPEN_GATE } from "@aspenjs/tls/internal/testing";

const hasIp6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === "::1"));
const DEADLINE = { deadlineMs: 20_000 };

async function start(listen: string, privateKey?: Uint8Array) {
  const endpoint = await createLibp2pTransport({
    listen: [listen],
    gate: OPEN_GATE,
    ...(privateKey && { privateKey }),
  });
  onTestFinished(() => endpoint.stop());
  await endpoint.start();
  const port = /\/(?:tcp|udp)\/(\d+)/.exec(endpoint.addresses[0] ?? "")?.[1] ?? "";
  return { endpoint, port };
}

test.for([
  ["/ip4/127.0.0.1/tcp/0", "/dns4/localhost/tcp/PORT"],
  ["/ip4/127.0.0.1/tcp/0", "/dns4/localhost/tcp/PORT/p2p/SELF"],
  ["/ip4/127.0.0.1/tcp/0", "/dns/relay.invalid/tcp/7700/iroh/p2p/SELF"],
  ["/ip4/127.0.0.1/tcp/0/ws", "/dns4/localhost/tcp/PORT/ws"],
  ["/ip4/0.0.0.0/tcp/0/ws", "/ip4/127.0.0.2/tcp/PORT/ws"],
  ["/ip6/::1/tcp/0/ws", "/ip6/0:0:0:0:0:0:0:1/tcp/PORT/ws"],
  ["/ip4/127.0.0.1/udp/0/quic-v1", "/ip4/127.0.0.1/udp/PORT/quic-v1"],
  ["/ip4/0.0.0.0/udp/0/quic-v1", "/ip4/127.0.0.2/udp/PORT/quic-v1"],
  ["/ip6/::1/udp/0/quic-v1", "/ip6/0:0:0:0:0:0:0:1/udp/PORT/quic-v1"],
] as const)("TO3: an endpoint on %s recognises itself at %s", async ([listen, spelling], { skip }) => {
  skip(listen.startsWith("/ip6") && !hasIp6, "this machine has no ::1");
  const { endpoint, port } = await start(listen);
  const address = spelling.replace("PORT", port).replace("SELF", endpoint.localPeerId);
  await expect(endpoint.probe(address, DEADLINE)).rejects.toMatchObject({ details: { isOwnAddress: true } });
});

test("TO3: an endpoint recognises its WebSocket behind a forwarded port", async () => {
  const { endpoint, port } = await start("/ip4/127.0.0.1/tcp/0/ws");
  const proxy = createServer((near) => pipeline(near, connect(Number(port), "127.0.0.1"), near, () => {}));
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const address = `/ip4/127.0.0.1/tcp/${(proxy.address() as AddressInfo).port}/ws`;
  await expect(endpoint.probe(address, DEADLINE)).rejects.toMatchObject({ details: { isOwnAddress: true } });
});

test.each([
  ["/ip4/127.0.0.1/tcp/0/ws", false],
  ["/ip4/127.0.0.1/udp/0/quic-v1", undefined],
])("TO3: an endpoint on %s does not take a clone for itself", async (listen, isOwnAddress) => {
  const privateKey = privateKeyToProtobuf(await generateKeyPair("Ed25519"));
  const [original, clone] = [await start(listen, privateKey), await start(listen, privateKey)];
  const address = listen.replace("/0/", `/${clone.port}/`);
  const error = await original.endpoint.probe(address, DEADLINE).catch((thrown) => thrown);
  expect(error.message).toContain("clone");
  expect(error.details.isOwnAddress).toBe(isOwnAddress);
});

test.each(["/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/tcp/0/ws", "/ip4/127.0.0.1/udp/0/quic-v1"])(
  "TG5: a dial that meets a connected peer on %s keeps the open session",
  async (listen) => {
    const [{ endpoint: dialer }, { endpoint: peer, port }] = [await start(listen), await start(listen)];
    await dialer.connect(peer.addresses[0] ?? "", DEADLINE);
    const events: unknown[] = [];
    dialer.onPeerEvent((event) => events.push(event));
    const address = listen.replace(/\/0\b/, `/${port}`);
    expect(await dialer.connect(address, DEADLINE)).toBe(peer.localPeerId);
    // A probe takes several round trips, which is longer than a second session would need to replace the first.
    await dialer.probe(address, DEADLINE);
    expect([events, peer.connectedPeers]).toEqual([[], [dialer.localPeerId]]);
  },
);
