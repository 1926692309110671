import { generateKeyPairSync, sign } from "node:crypto";
import { on, once } from "node:events";
import { blake3 } from "@noble/hashes/blake3.js";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { startRelay, type RelayOptions } from "../src/index.ts";
import { checkRelay } from "../src/system/relay-check.ts";

const TOKEN = "0123456789abcdef";
const context = Buffer.from("iroh-relay handshake v1 challenge signature");

async function start(options: Partial<RelayOptions> = {}): Promise<number> {
  const relay = await startRelay({ host: "127.0.0.1", port: 0, token: TOKEN, holePunching: false, ...options });
  onTestFinished(() => relay.close());
  return relay.port;
}

/** Rejects unless the relay confirms the key. */
async function join(port: number, { token = TOKEN, keys = generateKeyPairSync("ed25519") } = {}) {
  const socket = new WebSocket(`ws://127.0.0.1:${port}/relay`, "iroh-relay-v2", {
    headers: { authorization: `Bearer ${token}` },
  });
  const frames = on(socket, "message", { close: ["close"] });
  const next = async (): Promise<Buffer> => {
    const frame = await frames.next();
    if (frame.done === true) throw new Error("closed");
    return frame.value[0] as Buffer;
  };
  const key = keys.publicKey.export({ format: "der", type: "spki" }).subarray(-32);
  const signature = sign(null, blake3((await next()).subarray(1), { context }), keys.privateKey);
  socket.send(Buffer.of(1, ...key, 64, ...signature));
  expect(await next()).toEqual(Buffer.of(2));
  return { socket, key, keys, next };
}

const packet = (kind: number, key: Buffer, length = 100) => Buffer.concat([Buffer.of(kind), key, Buffer.alloc(length)]);
const check = (port: number, token = TOKEN, key = "") =>
  checkRelay(`/dns/localhost/tcp/${port}/iroh/token/${token}`, new AbortController().signal, key);

test("packets go to the newest connection of a key, and name their sender", async () => {
  const port = await start();
  const [sender, old] = [await join(port), await join(port)];
  const receiver = await join(port, { keys: old.keys });
  await expect(old.next()).rejects.toThrow("closed");
  sender.socket.send(packet(4, receiver.key));
  expect(await receiver.next()).toEqual(packet(6, sender.key));
});

test("a wrong token, a wrong proof and a connection too many are refused", async () => {
  const port = await start();
  await expect(join(port, { token: "other" })).rejects.toThrow("401");
  await expect(check(port, "other")).rejects.toMatchObject({ code: "unauthorized" });
  const keys = { ...generateKeyPairSync("ed25519"), publicKey: generateKeyPairSync("ed25519").publicKey };
  await expect(join(port, { keys })).rejects.toThrow("closed");
  const small = await start({ connectionsMax: 1 });
  await join(small);
  await expect(join(small)).rejects.toThrow("429");
  await expect(check(small)).rejects.toThrow("--connections-max");
});

test.each([
  [4, 0],
  [4, 33],
  [5, 35],
  [9, 2],
  [77, 50],
  [4, 70_000],
])("a frame of kind %i with %i bytes ends only its connection", async (kind, length) => {
  const port = await start();
  const { socket } = await join(port);
  socket.send(Buffer.alloc(length, kind));
  await once(socket, "close");
  await join(port);
});

test("a sender beyond its rate waits, and others do not", async () => {
  const port = await start({ bytesPerSecondMax: 1_000 });
  const [fast, other, receiver] = [await join(port), await join(port), await join(port)];
  fast.socket.send(packet(4, receiver.key, 60_000));
  await receiver.next();
  fast.socket.send(packet(4, receiver.key));
  for (let round = 0; round < 2; round += 1) {
    other.socket.send(packet(4, receiver.key));
    expect(await receiver.next()).toEqual(packet(6, other.key));
  }
});

test("iroh gets no name to look up, and a silent connection is no clone", async () => {
  const port = await start();
  const { socket, key } = await join(port);
  socket.pause();
  onTestFinished(() => socket.terminate());
  expect((await check(port, TOKEN, key.toString("hex"))).config).toEqual({
    url: `http://127.0.0.1:${port}`,
    authToken: TOKEN,
  });
});

test("a short token and a port that is taken are errors", async () => {
  await expect(start({ token: "short" })).rejects.toMatchObject({ code: "invalid_request" });
  await expect(start({ port: await start() })).rejects.toThrow("cannot listen");
});
