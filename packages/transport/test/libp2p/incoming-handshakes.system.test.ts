import { connect, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { IncomingHandshakes } from "@aspenjs/tls/internal/system";
import { OPEN_GATE, PROMPT, addressOf, eventually } from "@aspenjs/tls/internal/testing";

/** Handshakes that end when the test settles them, or when their connection is aborted. */
function createScene(handshakesMax: number) {
  const handshakes = new IncomingHandshakes(handshakesMax);
  const running = new Set<string>();
  const begin = (host: string, port: number): PromiseWithResolvers<void> => {
    const name = `${host}:${port}`;
    const handshake = Promise.withResolvers<void>();
    running.add(name);
    handshakes
      .limit(host, { abort: handshake.reject }, () => handshake.promise)
      .catch(() => {})
      .finally(() => running.delete(name));
    return handshake;
  };
  const runningNow = async (): Promise<readonly string[]> => {
    await new Promise(setImmediate);
    return [...running];
  };
  return { begin, runningNow };
}

test("when all places are taken, the host with most connections loses its oldest one (TL5)", async () => {
  const { begin, runningNow } = createScene(4);
  begin("10.0.0.1", 1);
  for (const port of [1, 2, 3]) begin("10.0.0.9", port);
  begin("10.0.0.9", 4);
  begin("10.0.0.2", 1);
  expect(await runningNow()).toEqual(["10.0.0.1:1", "10.0.0.9:3", "10.0.0.9:4", "10.0.0.2:1"]);
});

test("a completed or failed handshake frees its place (TL5)", async () => {
  const { begin, runningNow } = createScene(2);
  begin("10.0.0.1", 1).resolve();
  begin("10.0.0.1", 2).reject(new Error("no handshake"));
  expect(await runningNow()).toEqual([]);
  begin("10.0.0.1", 3);
  begin("10.0.0.1", 4);
  expect(await runningNow()).toEqual(["10.0.0.1:3", "10.0.0.1:4"]);
});

test("silent connections do not keep an honest peer out (TL5)", async () => {
  const endpoint = await createLibp2pTransport({
    listen: ["/ip4/127.0.0.1/tcp/0"],
    gate: OPEN_GATE,
    // The silent connections stay open for longer than the test runs.
    limits: { handshakesMax: 16, connectionsMax: 32, handshakeTimeoutMs: 60_000 },
  });
  const honest = await createLibp2pTransport({ listen: [], gate: OPEN_GATE });
  onTestFinished(async () => {
    await Promise.all([honest.stop(), endpoint.stop()]);
  });
  await Promise.all([endpoint.start(), honest.start()]);
  const address = addressOf(endpoint);
  const port = Number(/tcp\/(\d+)/.exec(address)?.[1]);
  const sockets: readonly Socket[] = Array.from({ length: 64 }, () => connect({ host: "127.0.0.1", port }));
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  for (const socket of sockets) socket.on("error", () => {}).resume();
  const openCount = () => sockets.filter(({ readyState }) => readyState === "open").length;
  await eventually(createSystemClock(), () => openCount() === 16);
  expect(await honest.connect(address, PROMPT)).toBe(endpoint.localPeerId);
});
