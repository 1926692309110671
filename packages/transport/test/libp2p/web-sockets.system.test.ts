import { once } from "node:events";
import { connect } from "node:net";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import type { Endpoint } from "@aspenjs/tls/internal";
import { createClientTransport } from "../../src/client/create-client-transport.ts";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { MESSAGE_BYTES_MAX } from "../../src/libp2p/workarounds/web-sockets.ts";
import { OPEN_GATE, addressOf } from "@aspenjs/tls/internal/testing";

/** So long that a test would notice if it waited for it. */
const HANDSHAKE_MS = 10_000;
const clock = createSystemClock();

describe("a port for WebSockets", () => {
  let endpoint: Endpoint;
  let host: string;
  let warnings: unknown[];

  beforeEach(async () => {
    warnings = [];
    endpoint = await createLibp2pTransport({
      listen: ["/ip4/127.0.0.1/tcp/0/ws"],
      gate: OPEN_GATE,
      limits: { handshakeTimeoutMs: HANDSHAKE_MS, connectionsMax: 256 },
      allowedOrigins: ["https://app.example.org"],
      logger: { ...SILENT_LOGGER, log: (level, _message, fields) => void (level === "warn" && warnings.push(fields)) },
    });
    await endpoint.start();
    host = `127.0.0.1:${addressOf(endpoint).split("/")[4]}`;
  });

  afterEach(() => endpoint.stop());

  test("answers HTTP requests with 426", async () => {
    const responses = await Promise.all(["/", "/health", "/metrics"].map((path) => fetch(`http://${host}${path}`)));
    expect(responses.map(({ status }) => status)).toEqual([426, 426, 426]);
    expect(await Promise.all(responses.map((response) => response.text()))).toEqual(["", "", ""]);
  });

  test.each([
    ["larger than a few encrypted frames", new Uint8Array(MESSAGE_BYTES_MAX + 1), 1_009],
    ["text", "hello", 1_006],
  ])("closes a connection whose message is %s", async (_, message, code) => {
    const webSocket = new WebSocket(`ws://${host}`);
    await once(webSocket, "open");
    webSocket.send(message);
    expect(await once(webSocket, "close")).toContain(code);
  });

  test("TL5: keeps only the newest silent connections, and a WebSocket that is open", async () => {
    const webSocket = new WebSocket(`ws://${host}`);
    await once(webSocket, "open");
    const sockets = [];
    for (let count = 0; count < 130; count += 1) {
      const socket = connect(Number(host.split(":")[1]), "127.0.0.1").resume();
      sockets.push(socket.on("error", () => {}));
      await once(socket, "connect");
    }
    await expect.poll(() => sockets.filter(({ destroyed }) => destroyed).length, { timeout: HANDSHAKE_MS / 2 }).toBe(2);
    expect([sockets[1].destroyed, webSocket.readyState]).toEqual([true, WebSocket.OPEN]);
  });

  /** Resolves with the close code and reason, or with `open` if the node answers the first message of libp2p. */
  async function visit(origin?: string): Promise<string> {
    const webSocket = new WebSocket(`ws://${host}`, origin === undefined ? {} : { origin });
    webSocket.on("open", () => webSocket.send(Buffer.from("\u0013/multistream/1.0.0\n")));
    const closed = once(webSocket, "close").then((parts) => parts.join(" "));
    return Promise.race([closed, once(webSocket, "message").then(() => "open")]).finally(() => webSocket.terminate());
  }

  test("TO1: tells a page of another origin why it is refused, and logs that", async () => {
    const outcomes = await Promise.all([undefined, "https://app.example.org", "https://evil.test\u009b"].map(visit));
    expect(outcomes).toEqual(["open", "open", "4403 origin not allowed"]);
    expect(warnings).toEqual([{ origin: String.raw`https://evil.test\u009b`, host: "127.0.0.1" }]);
  });

  test("logs only some of many refusals", async () => {
    await Promise.all(Array.from({ length: 100 }, (_, count) => visit(`https://${count}.test`)));
    expect(warnings.length).toBeGreaterThan(0);
    expect(warnings.length).toBeLessThan(100);
  });

  test("answers the pings of a proxy", async () => {
    const webSocket = new WebSocket(`ws://${host}`);
    await once(webSocket, "open");
    webSocket.ping("a");
    expect(String(await once(webSocket, "pong"))).toBe("a");
  });

  test("closes at once, even with silent connections", async () => {
    const socket = connect(Number(host.split(":")[1]), "127.0.0.1");
    const webSocket = new WebSocket(`ws://${host}`);
    await Promise.all([once(socket, "connect"), once(webSocket, "open")]);
    const startMs = clock.nowMs();
    await endpoint.stop();
    expect(clock.nowMs() - startMs).toBeLessThan(HANDSHAKE_MS);
  });
});

test("TL5: closes sockets that send nothing, half a request, or no answer to their refusal", async () => {
  const options = { gate: OPEN_GATE, allowedOrigins: [], limits: { handshakeTimeoutMs: 200 } };
  const endpoint = await createLibp2pTransport({ ...options, listen: ["/ip4/127.0.0.1/tcp/0/ws"] });
  await endpoint.start();
  onTestFinished(() => endpoint.stop());
  const start =
    "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n";
  const request = `${start}Sec-WebSocket-Key: ${btoa("k".repeat(16))}\r\n`;
  const answers = ["", start, `${request}\r\n`, `${request}Origin: https://a.test\r\n\r\n`].map(async (text) => {
    const socket = connect(Number(addressOf(endpoint).split("/")[4]), "127.0.0.1");
    socket.write(text);
    return Buffer.concat(await socket.toArray())
      .toString()
      .slice(9, 12);
  });
  expect(await Promise.all(answers)).toEqual(["", "", "101", "101"]);
});

test("TL6: serves many more peers from one host at once than may be in their handshakes", async () => {
  const limits = { handshakesMax: 4, handshakeTimeoutMs: 60_000, connectTimeoutMs: 60_000 };
  const endpoint = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0/ws"], gate: OPEN_GATE, limits });
  const peers = await Promise.all(Array.from({ length: 30 }, () => createClientTransport({ gate: OPEN_GATE, limits })));
  await Promise.all([endpoint, ...peers].map((one) => one.start()));
  onTestFinished(async () => void (await Promise.all([endpoint, ...peers].map((one) => one.stop()))));
  const answering = await Promise.all(peers.map((peer) => peer.connect(addressOf(endpoint), { deadlineMs: 60_000 })));
  expect(new Set(answering)).toEqual(new Set([endpoint.localPeerId]));
}, 60_000);

test("TO2: passes a limited number of WebSockets on, to the proven port of a desired peer, while it is connected", async () => {
  const start = async (listen: string[], limits = {}): Promise<Endpoint> => {
    const endpoint = await createLibp2pTransport({ listen, gate: OPEN_GATE, limits });
    await endpoint.start();
    onTestFinished(() => endpoint.stop());
    return endpoint;
  };
  const front = await start(["/ip4/127.0.0.1/tcp/0/ws"], { connectionsMax: 2 });
  const [wanted, other] = [await start(["/ip4/127.0.0.1/tcp/0"]), await start(["/ip4/127.0.0.1/tcp/0"])];
  const [first, second] = [await start([]), await start([])];
  const peerId = wanted.localPeerId;
  const at = (endpoint: Endpoint): string => addressOf(endpoint).replace(endpoint.localPeerId, peerId);
  const options = { deadlineMs: HANDSHAKE_MS };
  await front.connect(at(wanted), options);
  await expect(first.connect(at(front), options)).rejects.toHaveProperty("details.answeredBy", front.localPeerId);

  front.setDesiredPeers([{ peerId, addresses: [at(other)] }]);
  await expect(first.connect(at(front), options)).rejects.not.toHaveProperty("details.answeredBy");
  front.setDesiredPeers([{ peerId, addresses: [at(other), at(wanted)] }]);
  expect(await first.connect(at(front), options)).toBe(peerId);
  await expect(second.connect(at(front), options)).rejects.toMatchObject({ code: "unavailable" });

  await front.disconnect(peerId);
  await expect.poll(() => first.connectedPeers, { timeout: HANDSHAKE_MS }).toEqual([]);
});
