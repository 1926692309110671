import { once } from "node:events";
import { connect } from "node:net";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import type { Endpoint } from "../../src/endpoint.ts";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { MESSAGE_BYTES_MAX } from "../../src/libp2p/workarounds/web-sockets.ts";
import { OPEN_GATE, addressOf } from "../../src/testing/transport-harness.ts";

/** So long that a test would notice if it waited for it. */
const HANDSHAKE_MS = 10_000;
const clock = createSystemClock();

describe("a port for WebSockets", () => {
  let endpoint: Endpoint;
  let host: string;

  beforeEach(async () => {
    endpoint = await createLibp2pTransport({
      listen: ["/ip4/127.0.0.1/tcp/0/ws"],
      gate: OPEN_GATE,
      limits: { handshakeTimeoutMs: HANDSHAKE_MS },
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

  test("closes at once, even with silent connections", async () => {
    const socket = connect(Number(host.split(":")[1]), "127.0.0.1");
    const webSocket = new WebSocket(`ws://${host}`);
    await Promise.all([once(socket, "connect"), once(webSocket, "open")]);
    const startMs = clock.nowMs();
    await endpoint.stop();
    expect(clock.nowMs() - startMs).toBeLessThan(HANDSHAKE_MS);
  });
});
