import { connect, type Socket } from "node:net";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { multiaddr } from "@multiformats/multiaddr";
import { createLibp2p, type Libp2p } from "libp2p";
import type { Stream } from "@libp2p/interface";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { FRAME_KINDS, decodeWireError, type Endpoint } from "@aspenjs/tls/internal";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { InterfaceAddresses } from "@aspenjs/tls/internal/system";
import { webSocketTransport } from "../../src/libp2p/workarounds/web-sockets.ts";
import {
  ECHO,
  OPEN_GATE,
  PROMPT,
  addressOf,
  echo,
  eventually,
  framesIn,
  frame,
  helloFrame,
} from "@aspenjs/tls/internal/testing";

const SESSION_PROTOCOL = "/aspen/session/1";
/** Short for tests that wait for it, and long enough for an honest peer on a busy machine. */
const HANDSHAKE_MS = 1_500;
const ENDING_MS_MAX = 30_000;
const KIB = 1_024;
const OUTGOING_BYTES_MAX = 1_024 * KIB;
const clock = createSystemClock();
const interfaces = new InterfaceAddresses(SILENT_LOGGER);
const utf8 = (text: string) => new TextEncoder().encode(text);

/** A node that completes libp2p's handshake and can then send any bytes. */
function createMisbehavingPeer(): Promise<Libp2p> {
  return createLibp2p({
    transports: [tcp(), webSocketTransport({ socketsMax: 1, interfaces })],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionMonitor: { enabled: false },
  });
}

interface Received {
  readonly bytes: () => Uint8Array;
  readonly closed: Promise<unknown>;
}

function receive(stream: Stream): Received {
  const pieces: Uint8Array[] = [];
  stream.addEventListener("message", (event) => pieces.push(event.data.subarray().slice()));
  const closed = new Promise((resolve) => {
    stream.addEventListener("close", resolve);
    stream.addEventListener("remoteCloseWrite", resolve);
  });
  return { bytes: () => Buffer.concat(pieces), closed };
}

describe("an endpoint with a misbehaving peer", () => {
  const refusedPeers = new Set<string>();
  const logged: string[] = [];
  const logger: Logger = { log: (_level, message) => void logged.push(message), child: () => logger };
  let endpoint: Endpoint;
  let honest: Endpoint;
  let peer: Libp2p;

  beforeAll(async () => {
    endpoint = await createLibp2pTransport({
      listen: ["/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/tcp/0/ws"],
      gate: { mayConnect: (peerId) => !refusedPeers.has(peerId), mayUse: () => true },
      logger,
      limits: {
        handshakeTimeoutMs: HANDSHAKE_MS,
        frameTimeoutMs: 600,
        sessionTickMs: 200,
        bodyBytesMax: 256 * KIB,
        outgoingBytesMax: OUTGOING_BYTES_MAX,
        controlBytesMax: 64 * KIB,
      },
    });
    endpoint.handle(ECHO, echo);
    honest = await createLibp2pTransport({ listen: [], gate: OPEN_GATE });
    await Promise.all([endpoint.start(), honest.start()]);
    await honest.connect(addressOf(endpoint), PROMPT);
  });

  beforeEach(async () => {
    peer = await createMisbehavingPeer();
  });

  afterEach(async () => {
    const response = await honest.request(endpoint.localPeerId, ECHO, new Uint8Array(5), PROMPT);
    await peer.stop();
    if (response.byteLength !== 5) throw new Error("the honest peer got a wrong response");
  });

  afterAll(async () => {
    await Promise.all([honest.stop(), endpoint.stop()]);
  });

  // Without `force`, libp2p would return an earlier connection that the endpoint is about to close.
  const dial = (address = addressOf(endpoint)) => peer.dial(multiaddr(address), { force: true });
  const isConnected = () => endpoint.connectedPeers.includes(peer.peerId.toString());
  const openSession = async (stream: Stream) => {
    stream.send(helloFrame());
    if (peer.peerId.toString() < endpoint.localPeerId) stream.send(frame(FRAME_KINDS.accept, 0));
    await eventually(clock, isConnected);
  };

  test("answers random bytes with a goodbye and closes the connection, over TCP and WebSockets", async () => {
    for (const address of endpoint.addresses) {
      const connection = await dial(address);
      const stream = await connection.newStream(SESSION_PROTOCOL);
      const received = receive(stream);
      stream.send(utf8("GET / HTTP/1.1\r\n".repeat(20)));
      await received.closed;
      const last = framesIn(received.bytes()).at(-1);
      expect([last?.kind, decodeWireError(last?.body ?? utf8(""))?.code]).toEqual(["goodbye", "invalid_request"]);
    }
  });

  test("refuses a peer that may not connect before it can open a stream", async () => {
    refusedPeers.add(peer.peerId.toString());
    logged.length = 0;
    const opened = await dial()
      .then((connection) => connection.newStream(SESSION_PROTOCOL))
      .catch(() => "refused");
    expect([opened, logged]).toEqual(["refused", ["refused"]]);
  });

  test("tells a peer with another protocol version why it is refused", async () => {
    const stream = await (await dial()).newStream(SESSION_PROTOCOL);
    const received = receive(stream);
    stream.send(helloFrame(99));
    await received.closed;
    const last = framesIn(received.bytes()).at(-1);
    expect(decodeWireError(last?.body ?? utf8(""))).toMatchObject({ code: "unsupported" });
  });

  test("closes a connection without a stream, and a stream without a hello, after the handshake timeout", async () => {
    const otherPeer = await createMisbehavingPeer();
    const startMs = clock.nowMs();
    const [withoutStream, withoutHello] = [await dial(), await otherPeer.dial(multiaddr(addressOf(endpoint)))];
    await withoutHello.newStream(SESSION_PROTOCOL);
    const connections = [withoutStream, withoutHello];
    await eventually(clock, () => connections.every(({ status }) => status !== "open"), ENDING_MS_MAX);
    expect(clock.nowMs() - startMs).toBeGreaterThan(HANDSHAKE_MS);
    await otherPeer.stop();
  });

  test("refuses a second stream and other protocols, and keeps the session", async () => {
    const connection = await dial();
    const stream = await connection.newStream(SESSION_PROTOCOL);
    const received = receive(stream);
    await openSession(stream);
    await expect(connection.newStream("/ipfs/id/1.0.0")).rejects.toThrow("rotocol");
    const second = await connection.newStream(SESSION_PROTOCOL).catch(() => undefined);
    await eventually(clock, () => second === undefined || second.status !== "open");
    stream.send(frame(FRAME_KINDS.ping, 1));
    await eventually(clock, () => framesIn(received.bytes()).some(({ kind }) => kind === "pong"));
    expect(isConnected()).toBe(true);
  });

  test("ends the session after an incomplete frame (TL1)", async () => {
    const stream = await (await dial()).newStream(SESSION_PROTOCOL);
    const received = receive(stream);
    await openSession(stream);
    stream.send(Uint8Array.of(0xff, 0xff, 0x3f, FRAME_KINDS.message));
    const sending = setInterval(() => stream.status === "open" && stream.send(Uint8Array.of(0)), 50);
    await received.closed;
    clearInterval(sending);
    expect(framesIn(received.bytes()).at(-1)?.kind).toBe("goodbye");
  });

  test("refuses an oversized frame by its length alone (TF1)", async () => {
    const stream = await (await dial()).newStream(SESSION_PROTOCOL);
    const received = receive(stream);
    await openSession(stream);
    stream.send(Uint8Array.of(0xff, 0xff, 0xff, 0x7f));
    await received.closed;
    expect(isConnected()).toBe(false);
  });

  test("ends the session of a peer that sends requests and reads no responses, with bounded memory (TQ4)", async () => {
    const stream = await (await dial()).newStream(SESSION_PROTOCOL);
    await openSession(stream);
    stream.pause();
    stream.send(frame(FRAME_KINDS.name, 0, utf8(ECHO)));
    let queuedBytesMax = 0;
    let id = 0;
    const peerId = peer.peerId.toString();
    for (let round = 0; round < 4_000 && isConnected(); round += 1) {
      const requests = Array.from({ length: 100 }, () =>
        frame(FRAME_KINDS.request, (id += 1), new Uint8Array(300), 0, 60_000),
      );
      if (stream.status !== "open") break;
      stream.send(Buffer.concat(requests));
      await new Promise((resolve) => setImmediate(resolve));
      queuedBytesMax = Math.max(queuedBytesMax, endpoint.sessionLoad(peerId)?.queuedBytes ?? 0);
    }
    await eventually(clock, () => !isConnected());
    expect(queuedBytesMax).toBeGreaterThan(OUTGOING_BYTES_MAX / 2);
    expect(queuedBytesMax).toBeLessThan(2 * OUTGOING_BYTES_MAX);
  });

  test("closes sockets that send nothing or no handshake, and accepts honest peers meanwhile", async () => {
    const sockets: Socket[] = [];
    for (const address of endpoint.addresses) {
      const [, , host, , port] = address.split("/");
      for (let index = 0; index < 30; index += 1) {
        const socket = connect(Number(port), host);
        // Without a reader, the end of the connection would not be noticed.
        socket.on("error", () => {}).resume();
        sockets.push(socket);
        if (index % 2 === 0) socket.write(Buffer.from(utf8("\u0000\u0013garbage".repeat(50))));
      }
    }
    await eventually(clock, () => sockets.every((socket) => !socket.connecting));
    const late = await createLibp2pTransport({ listen: [], gate: OPEN_GATE });
    await late.start();
    expect(await late.connect(addressOf(endpoint), PROMPT)).toBe(endpoint.localPeerId);
    await late.stop();
    const openCount = () => sockets.filter(({ readyState }) => readyState === "open").length;
    await eventually(clock, () => openCount() === 0, ENDING_MS_MAX);
  });
});
