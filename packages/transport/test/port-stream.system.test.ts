import { once } from "node:events";
import { MessageChannel } from "node:worker_threads";
import type { ProtocolHandlers } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { readLine } from "../src/system/local-streams.ts";
import { connectLocal, serveLocal } from "../src/system/same-machine-sessions.ts";
import { PortStream, portStream } from "../src/system/port-stream.ts";
import { echo, ECHO, MIB, patternedBytes, PROMPT } from "@aspenjs/tls/internal/testing";

/** A client and a node with these handlers, at the two ends of a port. */
async function connectTo(handlers: ProtocolHandlers) {
  const { port1, port2: nodePort } = new MessageChannel();
  const stream = portStream(nodePort);
  const route = {
    peerId: "node",
    callerId: "caller",
    handlers: new Map([[ECHO, handlers]]),
    ticket: () => "ticket",
    onLost: () => () => {},
    close: vi.fn<() => void>(),
  };
  const served = readLine(stream).then(() => serveLocal(stream, "/local", async () => route, SILENT_LOGGER));
  const { transport } = await connectLocal(async () => portStream(port1), PROMPT);
  onTestFinished(() => transport.stop().then(() => served));
  return { transport, nodePort, route, served };
}

test("the route of a client is closed when its connection has ended", async () => {
  const { transport, route, served } = await connectTo({});
  expect(route.close).not.toHaveBeenCalled();
  await transport.stop();
  await served;
  expect(route.close).toHaveBeenCalledOnce();
});

test("a port that always has another message leaves turns to the program, and keeps the order", async () => {
  const { port1, port2 } = new MessageChannel();
  const [reader, writer] = [portStream(port1), portStream(port2)];
  const seen: number[] = [];
  let firstTurnCount = Infinity;
  reader.once("data", () => setImmediate(() => (firstTurnCount = seen.length)));
  reader.on("data", (bytes: Uint8Array) => {
    if (seen.push(...bytes) < 200) writer.write(Uint8Array.of(seen.length));
    else writer.end();
  });
  writer.write(Uint8Array.of(0));
  await once(reader, "close");
  expect(seen).toEqual(Array.from({ length: 200 }, (_, index) => index));
  expect(firstTurnCount).toBeLessThanOrEqual(32);
});

test("a link first gets what the stream has not read, then later messages, and then the end", async () => {
  const { port1, port2 } = new MessageChannel();
  const stream = new PortStream(port1);
  for (const byte of [1, 2, 3]) port2.postMessage(Uint8Array.of(byte));
  port2.close();
  const seen: number[] = [];
  await new Promise<void>((resolve) => {
    port1.once("message", () => {
      const onData = (bytes: Uint8Array): void => void seen.push(...bytes);
      stream.toLink("peer", true).attach({ onData, onWritable: () => {}, onClosed: resolve });
    });
  });
  expect(seen).toEqual([1, 2, 3]);
});

test("bodies of all sizes arrive whole, and the caller keeps its own", async () => {
  const { transport } = await connectTo(echo);
  const sizes = [0, 300, 8_192, 40_000, 12_000, 300_000, 1, MIB, MIB + 1, 3 * MIB, 40_000, 40_000];
  const bodies = sizes.map((size, seed) => patternedBytes(size, seed));
  const answers = await Promise.all(bodies.map((body) => transport.request("node", ECHO, body, PROMPT)));
  expect(bodies.map(({ byteLength }) => byteLength)).toEqual(sizes);
  expect(bodies.map((body, at) => Buffer.compare(body, answers[at] ?? Uint8Array.of(0)))).toEqual(sizes.map(() => 0));
});

test("a handler sees that its caller has given up, and the end of its thread fails the calls under way", async () => {
  const [started, aborted] = [Promise.withResolvers<undefined>(), Promise.withResolvers<unknown>()];
  const { transport, nodePort } = await connectTo({
    onRequest: ({ signal }) => {
      signal.addEventListener("abort", () => aborted.resolve(signal.reason));
      started.resolve(undefined);
      return new Promise(() => {});
    },
  });
  const giveUp = new AbortController();
  const given = transport.request("node", ECHO, Uint8Array.of(1), { ...PROMPT, signal: giveUp.signal });
  const lost = transport.request("node", ECHO, Uint8Array.of(2), PROMPT);
  await started.promise;
  giveUp.abort();
  await expect(given).rejects.toMatchObject({ code: "timeout" });
  expect(await aborted.promise).toBeInstanceOf(AspenError);
  nodePort.close();
  await expect(lost).rejects.toMatchObject({ code: "unavailable" });
  expect(transport.connectedPeers).toEqual([]);
});
