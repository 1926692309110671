/**
 * An endpoint over TCP and QUIC in a process of its own. It connects to the given addresses. `serve` then prints its
 * own addresses and answers until it is killed. `once` calls each peer, stops, prints `stopped`, and must then exit by
 * itself.
 */
import type { IncomingRequest } from "@aspenjs/ports";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";

const ECHO = "/test/echo/1";
const deadline = { deadlineMs: 60_000 };
const gate = { mayConnect: () => true, mayUse: () => true };

const [mode, ...addresses] = process.argv.slice(2);
const listen = ["/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/udp/0/quic-v1"];
const transport = await createLibp2pTransport({ listen, gate });
transport.handle(ECHO, {
  // An empty request is never answered.
  onRequest: ({ body }: IncomingRequest) => (body.byteLength > 0 ? Promise.resolve(body) : new Promise(() => {})),
  onMessage: () => {},
});
await transport.start();
const peerIds = await Promise.all(addresses.map((address) => transport.connect(address, deadline)));
if (mode === "serve") {
  console.log(transport.addresses.join(" "));
} else {
  transport.setDesiredPeers(peerIds.map((peerId, index) => ({ peerId, addresses: addresses.slice(index, index + 1) })));
  for (const peerId of peerIds) {
    await transport.request(peerId, ECHO, new Uint8Array(3), deadline);
    await transport.openStream(peerId, ECHO, new Uint8Array(0), deadline).catch(() => {});
  }
  await transport.stop();
  console.log("stopped");
}
