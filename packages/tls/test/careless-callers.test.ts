/** What a program in JavaScript, or one that reuses its buffers, may do to a transport. */
import type { PeerGate, ProtocolHandlers } from "@aspenjs/ports";
import type { Logger } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { resolveLimits } from "../src/limits.ts";
import { createMemoryNetwork } from "../src/memory/memory-network.ts";
import { ECHO, MIB, OPEN_GATE, PROMPT, echo, eventually, patternedBytes } from "../src/testing/transport-harness.ts";

const REFUSED = expect.objectContaining({ code: "invalid_request" });
/** A body that is one frame, and a body whose fragments wait in a lane. */
const SIZES = [100, 3 * MIB];

async function startPair(handlers: ProtocolHandlers, gate: PeerGate = OPEN_GATE, protocol = ECHO) {
  const clock = createVirtualClock();
  const errors: string[] = [];
  const logger: Logger = { log: (level, text) => void (level === "error" && errors.push(text)), child: () => logger };
  const network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
  network.setDelay({ kind: "fixed", ms: 5 });
  const server = network.createTransport("server", { gate, logger });
  const client = network.createTransport("client", { gate: OPEN_GATE });
  server.handle(protocol, handlers);
  await Promise.all([server.start(), client.start()]);
  const connect = () => clock.settle(client.connect("/memory/server", PROMPT));
  const request = (body: Uint8Array, options = PROMPT) =>
    clock.settle(client.request("server", protocol, body, options));
  const until = (isTrue: () => boolean) => clock.settle(eventually(clock, isTrue));
  return { clock, network, server, client, errors, connect, request, until };
}

async function connectedPair(handlers: ProtocolHandlers, protocol = ECHO) {
  const pair = await startPair(handlers, OPEN_GATE, protocol);
  await pair.connect();
  return pair;
}

const isPattern = (bytes: Uint8Array): boolean => Buffer.compare(bytes, patternedBytes(bytes.byteLength)) === 0;

test.each(SIZES)("messages of %i bytes arrive as they were when they were sent (TQ8)", async (size) => {
  const received: Uint8Array[] = [];
  const { client, until } = await connectedPair({ onMessage: (_from, body) => void received.push(body) });
  const buffer = Buffer.from(patternedBytes(size));
  client.send("server", ECHO, buffer);
  client.sendBulk("server", ECHO, [buffer]);
  client.sendBulk("server", ECHO, [buffer.subarray(0, 9), buffer.subarray(9)]);
  buffer.fill(0);
  await until(() => received.length === 3);
  expect(received.map(isPattern)).toEqual([true, true, true]);
  // The receiver's bytes are its own, also in memory.
  received[0]?.fill(1);
  expect([buffer.some(Boolean), ...received.map(isPattern)]).toEqual([false, false, true, true]);
});

test("a bulk message of one of Aspen's own protocols is not copied (TQ8)", async () => {
  const received: Uint8Array[] = [];
  const protocol = "/aspen/test/1";
  const { client, until } = await connectedPair({ onMessage: (_from, body) => void received.push(body) }, protocol);
  const buffer = new Uint8Array(MIB);
  client.sendBulk("server", protocol, [buffer]);
  buffer.fill(7);
  await until(() => received.length === 1);
  expect(received[0]?.at(-1)).toBe(7);
});

test("a bulk message without pieces arrives as an empty message", async () => {
  const received: Uint8Array[] = [];
  const { client, until } = await connectedPair({ onMessage: (_from, body) => void received.push(body) });
  expect(client.sendBulk("server", ECHO, [])).toBe("queued");
  await until(() => received.length === 1);
  expect(received).toEqual([new Uint8Array(0)]);
});

test.each(SIZES)("a response of %i bytes arrives as it was when its handler resolved (TQ8)", async (size) => {
  const buffer = patternedBytes(size);
  const pair = await connectedPair({
    onRequest: () => {
      pair.clock.setTimer(1, () => buffer.fill(0));
      return Promise.resolve(buffer);
    },
  });
  expect(isPattern(await pair.request(new Uint8Array(0)))).toBe(true);
});

test("a stream keeps the header and the chunks that it was given, although one buffer holds them in turn", async () => {
  const received: Uint8Array[] = [];
  const { clock, client, until } = await connectedPair({
    onStream: async (stream) => {
      received.push(stream.header);
      for await (const chunk of stream) received.push(chunk);
    },
  });
  const buffer = Buffer.alloc(MIB, 1);
  const stream = await clock.settle(client.openStream("server", ECHO, buffer.subarray(0, 4), PROMPT));
  for (const byte of [2, 3, 4]) await clock.settle(stream.write(buffer.fill(byte)));
  buffer.fill(0);
  await until(() => received.length === 4);
  expect([stream.header, ...received].map((bytes) => [...new Set(bytes)])).toEqual([[1], [1], [2], [3], [4]]);
});

test("handlers that return no promise are served", async () => {
  const handlers = { onRequest: () => Uint8Array.of(7), onStream: () => {} } as unknown as ProtocolHandlers;
  const { clock, client, request } = await connectedPair(handlers);
  expect(await request(new Uint8Array(0))).toEqual(Uint8Array.of(7));
  const stream = await clock.settle(client.openStream("server", ECHO, new Uint8Array(0), PROMPT));
  expect(await clock.settle(Array.fromAsync(stream))).toEqual([]);
});

test("the memory of a request is given back after its handler has transferred the body", async () => {
  const { server, request } = await connectedPair({
    onRequest: async ({ body }) => structuredClone(body, { transfer: [body.buffer as ArrayBuffer] }),
  });
  expect(isPattern(await request(patternedBytes(MIB)))).toBe(true);
  expect(server.sessionLoad("client")?.incomingBytes).toBe(0);
});

test.each([Infinity, Number.MAX_SAFE_INTEGER])("a request with a deadline of %d ms is answered", async (deadlineMs) => {
  const { request } = await connectedPair(echo);
  expect(await request(Uint8Array.of(7), { deadlineMs })).toEqual(Uint8Array.of(7));
});

test.each([
  ["is async", async () => false],
  ["rejects", () => Promise.reject(new Error("no database"))],
  ["throws", () => JSON.parse("{") as unknown],
])("a gate that %s rejects every peer, and is reported once", async (_name, ask) => {
  const closed = await startPair(echo, { ...OPEN_GATE, mayConnect: ask as never });
  await expect(closed.connect()).rejects.toMatchObject({ code: "forbidden" });
  const { connect, request, errors } = await startPair(echo, { ...OPEN_GATE, mayUse: ask as never });
  await connect();
  for (const byte of [1, 2]) await expect(request(Uint8Array.of(byte))).rejects.toMatchObject({ code: "forbidden" });
  expect([closed.errors.length, errors.length]).toEqual([1, 1]);
});

test("a gate may answer with any value that is no promise", async () => {
  const members = new Map([["client", { name: "client" }]]);
  const ask = (peerId: string) => members.get(peerId) as never;
  const { connect, request } = await startPair(echo, { mayConnect: ask, mayUse: ask });
  await connect();
  expect(await request(Uint8Array.of(7))).toEqual(Uint8Array.of(7));
});

test("a listener cannot change the event that the next listener gets, nor a caller the addresses", async () => {
  const { client, connect } = await startPair(echo);
  const events: unknown[] = [];
  client.onPeerEvent((event) => Object.assign(event, { peerId: "other" }));
  client.onPeerEvent((event) => events.push(event));
  await connect();
  (client.addresses as string[]).pop();
  expect([events, client.addresses]).toEqual([[{ kind: "connected", peerId: "server" }], ["/memory/client"]]);
});

test("calls in the wrong order are refused with a code", async () => {
  const { network, server } = await startPair(echo);
  expect(() => server.handle("/late/1", echo)).toThrow(REFUSED);
  await expect(server.start()).rejects.toEqual(REFUSED);
  expect(() => network.createTransport("server", { gate: OPEN_GATE })).toThrow(REFUSED);
  const third = network.createTransport("third", { gate: OPEN_GATE, limits: { protocolsMax: 2 } });
  third.handle(ECHO, echo);
  expect(() => third.handle(ECHO, echo)).toThrow(REFUSED);
  third.handle("/second/1", echo);
  expect(() => third.handle("/third/1", echo)).toThrow(REFUSED);
});

test("limits that do not fit each other are refused with the value that would fit", () => {
  expect(() => resolveLimits({ bodyBytesMax: 20 * MIB })).toThrow(
    "limits.outgoingBytesMax must be at least 20971520, to fit bodyBytesMax",
  );
});
