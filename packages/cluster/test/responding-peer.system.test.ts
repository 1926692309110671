import { createSystemClock } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { afterEach, expect, test, vi } from "vitest";
import { respondingPeers } from "../src/default/responding-peers.ts";

const clock = createSystemClock();
const PROMPT = { deadlineMs: 20_000 };
const transports: { stop(): Promise<void> }[] = [];

afterEach(async () => {
  for (const transport of transports) await transport.stop();
});

async function startTransport(address = "/ip4/127.0.0.1/tcp/0") {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const transport = await createLibp2pTransport({ listen: [address], gate });
  transports.push(transport);
  await transport.start();
  return transport;
}

const addressOf = ({ addresses }: { addresses: readonly string[] }) => addresses[0]?.replace(/\/p2p\/.*$/, "") ?? "";

test("identifying the peer at an address leaves an existing connection to it open, and is not repeated", async () => {
  const [here, there] = [await startTransport(), await startTransport()];
  const peerAt = respondingPeers(here, clock);
  expect(await peerAt(addressOf(there))).toBe(there.localPeerId);
  await here.connect(there.addresses[0] ?? "", PROMPT);
  const events: string[] = [];
  here.onPeerEvent(({ kind }) => events.push(kind));
  const probe = vi.spyOn(here, "probe");
  for (let count = 0; count < 3; count += 1) expect(await peerAt(addressOf(there))).toBe(there.localPeerId);
  expect(await peerAt(addressOf(here))).toBe(here.localPeerId);
  await here.request(there.localPeerId, "/unknown/1", new Uint8Array(), PROMPT).catch(() => {});
  expect(events).toEqual([]);
  expect(probe).toHaveBeenCalledTimes(1);
});

test("the peer at an address is forgotten with its connection", async () => {
  const [here, first] = [await startTransport(), await startTransport()];
  const address = addressOf(first);
  const peerAt = respondingPeers(here, clock);
  await here.connect(address, PROMPT);
  expect(await peerAt(address)).toBe(first.localPeerId);
  const disconnected = new Promise((resolve) => void here.onPeerEvent(resolve));
  await first.stop();
  await disconnected;
  const second = await startTransport(address);
  expect(await peerAt(address)).toBe(second.localPeerId);
});
