import { PeerBook } from "@aspenjs/discovery";
import { createSystemClock } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { afterEach, expect, test } from "vitest";
import { answeringPeer } from "../src/default/discovery.ts";

const clock = createSystemClock();
const PROMPT = { deadlineMs: 20_000 };
const transports: { stop(): Promise<void> }[] = [];

afterEach(async () => {
  for (const transport of transports) await transport.stop();
});

async function startTransport() {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const transport = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
  transports.push(transport);
  await transport.start();
  return transport;
}

test("identifying the peer at an address leaves an existing connection to it open", async () => {
  const [here, there] = [await startTransport(), await startTransport()];
  const addresses = there.addresses.map((address) => address.replace(/\/p2p\/.*$/, ""));
  const [address = ""] = addresses;
  const book = new PeerBook({ clusterId: "c1", clock });
  // The address is not known yet: only dialling tells.
  expect(await answeringPeer(address, here, book)).toBe(there.localPeerId);
  book.note({ peerId: there.localPeerId, addresses, source: "gossip", expiresAtMs: Number.POSITIVE_INFINITY });
  await here.disconnect(there.localPeerId);
  await here.connect(there.addresses[0] ?? "", PROMPT);
  const events: string[] = [];
  here.onPeerEvent(({ kind }) => events.push(kind));
  expect(await answeringPeer(address, here, book)).toBe(there.localPeerId);
  expect(await answeringPeer(here.addresses[0]?.replace(/\/p2p\/.*$/, "") ?? "", here, book)).toBe(here.localPeerId);
  await here.request(there.localPeerId, "/unknown/1", new Uint8Array(), PROMPT).catch(() => {});
  expect(events).toEqual([]);
});
