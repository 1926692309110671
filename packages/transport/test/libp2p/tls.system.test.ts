import { once } from "node:events";
import { connect as connectTcp, type AddressInfo } from "node:net";
import { connect, createServer, type ConnectionOptions, type TlsOptions } from "node:tls";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { multiaddr } from "@multiformats/multiaddr";
import { createLibp2p, type Libp2p } from "libp2p";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { Endpoint } from "@aspenjs/tls/internal";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import {
  createTlsIdentity,
  decodeCertificate,
  generateIdentityKey,
  type TlsIdentity,
} from "@aspenjs/tls/internal/system";
import { OPEN_GATE, PROMPT, addressOf, framesIn, helloFrame } from "@aspenjs/tls/internal/testing";
import { P256_IDENTITY, derOf, validUntil } from "@aspenjs/helpers/certificates";

const ALPN_PROTOCOL = "session/1";
const LIBP2P_PROTOCOL = "/aspen/session/1";
const HANDSHAKE_MS = 1_000;
const clock = createSystemClock();

let endpoint: Endpoint;
let port: number;
let identity: TlsIdentity;
let expired: TlsIdentity;

beforeAll(async () => {
  identity = createTlsIdentity(generateIdentityKey());
  expired = validUntil(identity, "20010101000000Z");
  endpoint = await createLibp2pTransport({
    listen: ["/ip4/127.0.0.1/tcp/0"],
    gate: OPEN_GATE,
    limits: { handshakeTimeoutMs: HANDSHAKE_MS },
  });
  await endpoint.start();
  port = Number(addressOf(endpoint).split("/")[4]);
});

afterAll(() => endpoint.stop());

async function startLibp2p(): Promise<Libp2p> {
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
  });
  onTestFinished(async () => node.stop());
  return node;
}

describe("a peer that dials", () => {
  /** Says hello as soon as the handshake is complete, and returns what it has received when the connection is closed. */
  async function dial(settings: ConnectionOptions): Promise<Buffer> {
    const options = { port, host: "127.0.0.1", rejectUnauthorized: false, ALPNProtocols: [ALPN_PROTOCOL] };
    const socket = connect({ ...options, ...settings });
    const received: Buffer[] = [];
    socket.on("error", () => {}).on("data", (bytes: Buffer) => received.push(bytes));
    socket.once("secureConnect", () => socket.write(helloFrame(99)));
    await new Promise((resolve) => socket.once("close", resolve));
    return Buffer.concat(received);
  }

  test("is answered if its certificate has its Ed25519 key (TI1)", async () => {
    expect(framesIn(await dial(identity)).map(({ kind }) => kind)).toEqual(["hello", "goodbye"]);
  });

  test.each<[string, () => ConnectionOptions]>([
    ["without a certificate", () => ({})],
    ["with an expired certificate", () => expired],
    ["with a last day that is no date", () => validUntil(identity, "99999999999999Z")],
    ["with a key of another kind", () => P256_IDENTITY],
    ["without a protocol", () => ({ ...identity, ALPNProtocols: [] })],
    ["for another protocol", () => ({ ...identity, ALPNProtocols: ["h2"] })],
    ["with TLS 1.2", () => ({ ...identity, maxVersion: "TLSv1.2" })],
  ])("%s is closed before anything is read or sent (TI1)", async (_, settings) => {
    expect(await dial(settings())).toHaveLength(0);
  });

  test("may use libp2p on the same port (TI2)", async () => {
    const node = await startLibp2p();
    const connection = await node.dial(multiaddr(addressOf(endpoint)));
    const stream = await connection.newStream(LIBP2P_PROTOCOL);
    const answered = once(stream, "message");
    stream.send(helloFrame());
    await answered;
  });

  test("and ends its side of the connection is closed at once", async () => {
    const tcpSocket = connectTcp({ port, host: "127.0.0.1", allowHalfOpen: true });
    const options = { rejectUnauthorized: false, ALPNProtocols: [ALPN_PROTOCOL] };
    const socket = connect({ ...options, ...identity, socket: tcpSocket });
    socket.on("error", () => {}).resume();
    const closed = once(socket, "end");
    await once(socket, "data");
    const startMs = clock.nowMs();
    socket.end();
    await closed;
    expect(clock.nowMs() - startMs).toBeLessThan(HANDSHAKE_MS);
  });

  test("is closed when its handshake takes too long (TL5)", async () => {
    const socket = connectTcp(port, "127.0.0.1");
    socket.on("error", () => {}).resume();
    // The head of a TLS record, then one byte after the other.
    socket.write(Uint8Array.of(0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc));
    const sending = setInterval(() => socket.writable && socket.write(Uint8Array.of(3)), 50);
    const startMs = clock.nowMs();
    // A byte that is under way may reset the connection first.
    await new Promise((resolve) => void socket.once("close", resolve));
    clearInterval(sending);
    expect(clock.nowMs() - startMs).toBeGreaterThan(HANDSHAKE_MS / 2);
  });
});

describe("a dialled port", () => {
  /** A server that sends a hello to each client, and its address. */
  async function listen(settings: TlsOptions): Promise<{ readonly address: string; readonly received: Buffer[] }> {
    const received: Buffer[] = [];
    const options = { requestCert: true, rejectUnauthorized: false, ALPNProtocols: [ALPN_PROTOCOL] };
    const server = createServer({ ...options, ...settings }, (socket) => {
      socket.on("error", () => {}).on("data", (bytes: Buffer) => received.push(bytes));
      socket.write(helloFrame());
    });
    // An endpoint that wrongly kept its side would wait for the end of the connection when it stops.
    server.on("connection", (socket) => onTestFinished(() => void socket.destroy()));
    server.listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return { address: `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`, received };
  }

  test.each<[string, () => TlsOptions]>([
    ["has an expired certificate", () => expired],
    ["has a key of another kind", () => P256_IDENTITY],
    ["speaks another protocol", () => ({ ...identity, ALPNProtocols: ["h2"] })],
  ])("is refused if it %s (TI1)", async (_, settings) => {
    const { address, received } = await listen(settings());
    await expect(endpoint.connect(address, PROMPT)).rejects.toMatchObject({ code: "unavailable" });
    expect(received).toEqual([]);
  });

  test("is refused if a peer other than the expected one answers (TI1)", async () => {
    const { address, received } = await listen(identity);
    const other = decodeCertificate(derOf(createTlsIdentity(generateIdentityKey()).cert), clock.wallMs());
    await expect(endpoint.connect(`${address}/p2p/${other}`, PROMPT)).rejects.toMatchObject({ code: "unavailable" });
    expect(received).toEqual([]);
  });

  test("is refused if it is the endpoint's own", async () => {
    const address = `/ip4/127.0.0.1/tcp/${port}`;
    await expect(endpoint.connect(address, PROMPT)).rejects.toMatchObject({ code: "unavailable" });
  });

  test("that speaks only libp2p fails the dial, with advice", async () => {
    const node = await startLibp2p();
    await expect(endpoint.connect(String(node.getMultiaddrs()[0]), PROMPT)).rejects.toMatchObject({
      code: "unavailable",
      message: expect.stringContaining("must be upgraded"),
    });
  });
});
