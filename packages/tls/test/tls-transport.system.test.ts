import { once } from "node:events";
import { connect, createServer } from "node:net";
import { connect as connectTls } from "node:tls";
import { P256_IDENTITY } from "@aspenjs/helpers/certificates";
import type { Transport } from "@aspenjs/ports";
import { createSystemClock } from "@aspenjs/runtime/system";
import { describe, expect, onTestFinished, test } from "vitest";
import { createTlsTransport, generateIdentity, type Identity, type TlsTransportOptions } from "../src/index.ts";
import { transportCases } from "../src/testing/transport-cases.ts";
import { ECHO, OPEN_GATE, PROMPT, echo, eventually, type TransportHarness } from "../src/testing/transport-harness.ts";
import { createTlsEndpoint } from "../src/tls/create-tls-transport.ts";

const ANY_PORT = "/ip4/127.0.0.1/tcp/0";
const clock = createSystemClock();

function createHarness(): TransportHarness {
  const identities = new Map<string, Identity>();
  /** The addresses of endpoints that have crashed, by peer id, for their restart. */
  const addresses = new Map<string, readonly string[]>();
  return {
    clock,
    create: async (name, options = {}) => {
      const identity = identities.get(name) ?? (await generateIdentity());
      identities.set(name, identity);
      const listen = addresses.get(identity.peerId) ?? [ANY_PORT];
      return createTlsEndpoint({ privateKey: identity.privateKey, listen, gate: OPEN_GATE, ...options });
    },
    crash: (endpoint) => {
      addresses.set(endpoint.localPeerId, endpoint.addresses);
      return endpoint.stop();
    },
  };
}

async function create(options: Partial<TlsTransportOptions> = {}): Promise<Transport> {
  const transport = await createTlsTransport({ listen: [ANY_PORT], gate: OPEN_GATE, ...options });
  onTestFinished(() => transport.stop());
  transport.handle(ECHO, echo);
  return transport;
}

async function start(options: Partial<TlsTransportOptions> = {}): Promise<Transport> {
  const transport = await create(options);
  await transport.start();
  return transport;
}

const addressOf = ({ addresses }: Transport): string => addresses[0] ?? "";
const portOf = (transport: Transport): number => Number(addressOf(transport).split("/")[4]);

describe("the acceptance cases over TLS alone", () => {
  for (const { name, run } of transportCases) test(name, () => run(createHarness()));
});

test("a list as the gate admits its peers, and no others in either direction", async () => {
  const [member, stranger] = [await start(), await start()];
  const server = await start({ gate: [member.localPeerId] });
  await member.connect(addressOf(server), PROMPT);
  expect(await member.request(server.localPeerId, ECHO, Uint8Array.of(7), PROMPT)).toEqual(Uint8Array.of(7));
  await expect(stranger.connect(addressOf(server), PROMPT)).rejects.toMatchObject({ code: "unavailable" });
  await expect(server.connect(addressOf(stranger), PROMPT)).rejects.toMatchObject({ code: "forbidden" });
  expect(server.connectedPeers).toEqual([member.localPeerId]);
});

test("a dial fails if another peer answers than the address names (TI1)", async () => {
  const [client, server] = [await start({ listen: [] }), await start()];
  const address = addressOf(server).replace(server.localPeerId, (await generateIdentity()).peerId);
  await expect(client.connect(address, PROMPT)).rejects.toMatchObject({ details: { answeredBy: server.localPeerId } });
});

test("a peer without an Ed25519 certificate is disconnected, and gets no bytes (TI1)", async () => {
  const server = await start();
  const options = { ...P256_IDENTITY, ALPNProtocols: ["session/1"], rejectUnauthorized: false };
  const socket = connectTls({ ...options, host: "127.0.0.1", port: portOf(server) });
  const received: unknown[] = [];
  await new Promise((resolve) =>
    socket
      .on("data", (bytes) => received.push(bytes))
      .on("error", resolve)
      .on("close", resolve),
  );
  expect([received, server.connectedPeers]).toEqual([[], []]);
});

test("a connection that does not begin with TLS is closed, and the port goes on serving", async () => {
  const server = await start({ limits: { handshakeTimeoutMs: 600_000 } });
  await once(connect(portOf(server), "127.0.0.1").resume().end("GET / HTTP/1.1\r\n\r\n"), "close");
  expect(await (await start()).connect(addressOf(server), PROMPT)).toBe(server.localPeerId);
});

test("silent connections keep no peer out, and do not delay a stop (TL5)", async () => {
  const server = await start({ limits: { handshakesMax: 4, connectionsMax: 8, handshakeTimeoutMs: 600_000 } });
  const silent = Array.from({ length: 12 }, () =>
    connect(portOf(server), "127.0.0.1")
      .on("error", () => {})
      .resume(),
  );
  await eventually(clock, () => silent.filter(({ closed }) => closed).length === 8);
  expect(await (await start()).connect(addressOf(server), PROMPT)).toBe(server.localPeerId);
  await server.stop();
  await eventually(clock, () => silent.every(({ closed }) => closed));
});

test("a dial of a port that does not speak TLS fails with unavailable", async () => {
  const other = createServer((socket) =>
    socket
      .on("error", () => {})
      .resume()
      .end("no"),
  ).listen(0, "127.0.0.1");
  onTestFinished(() => void other.close());
  await once(other, "listening");
  const address = `/ip4/127.0.0.1/tcp/${(other.address() as { port: number }).port}`;
  await expect((await start()).connect(address, PROMPT)).rejects.toMatchObject({ code: "unavailable" });
});

test("a start that finds one of its ports taken fails, and leaves none open", async () => {
  const transport = await create({ listen: [ANY_PORT, `/ip4/127.0.0.1/tcp/${portOf(await start())}`] });
  await expect(transport.start()).rejects.toMatchObject({ code: "unavailable", cause: { code: "EADDRINUSE" } });
  expect(transport.addresses).toEqual([]);
});

test("a stop during the start leaves no port open", async () => {
  const transport = await create({ listen: [ANY_PORT, ANY_PORT] });
  await Promise.all([transport.start(), transport.stop()]);
  expect(transport.addresses).toEqual([]);
});

test("an address of another kind is refused, and skipped among those of a desired peer", async () => {
  const [client, server] = [await start(), await start()];
  const webSocket = addressOf(server).replace("/p2p/", "/ws/p2p/");
  await expect(client.connect(webSocket, PROMPT)).rejects.toMatchObject({ code: "invalid_request" });
  await expect(create({ listen: ["127.0.0.1:0"] })).rejects.toThrow("write /ip4/HOST/tcp/PORT");
  await expect(create({ listen: [addressOf(server)] })).rejects.toMatchObject({ code: "invalid_request" });
  client.setDesiredPeers([{ peerId: server.localPeerId, addresses: [webSocket, addressOf(server)] }]);
  await eventually(clock, () => client.connectedPeers.length === 1);
});
