import type { Transport } from "@aspenjs/ports";
import { createTlsTransport } from "@aspenjs/tls";
import { ECHO, MIB, OPEN_GATE, PROMPT, echo, patternedBytes } from "@aspenjs/tls/internal/testing";
import { expect, onTestFinished, test } from "vitest";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";

async function start(create: typeof createTlsTransport | typeof createLibp2pTransport): Promise<Transport> {
  const transport = await create({ listen: ["/ip4/127.0.0.1/tcp/0"], gate: OPEN_GATE });
  onTestFinished(() => transport.stop());
  transport.handle(ECHO, echo);
  await transport.start();
  return transport;
}

test.each([
  ["a transport of the package tls dials one with libp2p", createTlsTransport, createLibp2pTransport],
  ["a transport with libp2p dials one of the package tls", createLibp2pTransport, createTlsTransport],
])("%s", async (_name, createClient, createServer) => {
  const [client, server] = [await start(createClient), await start(createServer)];
  const serverId = await client.connect(server.addresses[0] ?? "", PROMPT);
  const body = patternedBytes(MIB);
  expect(Buffer.compare(await client.request(serverId, ECHO, body, PROMPT), body)).toBe(0);
});
