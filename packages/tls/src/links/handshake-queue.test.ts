import { PassThrough } from "node:stream";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { SLOW_HANDSHAKE_MS, HandshakeQueue } from "./handshake-queue.ts";

const HELLO = Buffer.of(0x16, 3, 1, 0, 2, 7, 7);
const TIMEOUT_MS = 5_000;

/** One handshake runs at a time, and six connections may wait. */
function createScene() {
  const clock = createVirtualClock();
  const queue = new HandshakeQueue(clock, { handshakesMax: 4, connectionsMax: 12, handshakeTimeoutMs: TIMEOUT_MS });
  const begun: string[] = [];
  let running = Promise.withResolvers<void>();
  const settle = async (delayMs = 0): Promise<void> => {
    await new Promise(setImmediate);
    await clock.advance(delayMs);
  };
  const connect = async (name: string, bytes: Buffer = HELLO): Promise<PassThrough> => {
    const socket = new PassThrough();
    queue.add(name.charAt(0), socket, () => {
      begun.push(name);
      running = Promise.withResolvers();
      return running.promise;
    });
    socket.write(bytes);
    await settle();
    return socket;
  };
  const finish = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left -= 1) {
      running.resolve();
      await settle();
    }
  };
  return { clock, queue, begun, connect, finish, settle };
}

test("TL6: connections wait for their turn, the newest first, and hosts take turns", async () => {
  const { begun, connect, finish } = createScene();
  for (const name of ["a1", "b1", "a2", "a3", "a4"]) await connect(name);
  expect(begun).toEqual(["a1"]);
  await finish(4);
  expect(begun).toEqual(["a1", "a4", "b1", "a3", "a2"]);
});

test("TL6: a handshake begins with a whole first record, and can read all of it", async () => {
  const { begun, connect, settle } = createScene();
  const socket = await connect("a1", HELLO.subarray(0, -1));
  expect(begun).toEqual([]);
  socket.write(HELLO.subarray(-1));
  await settle();
  expect([begun, socket.read()]).toEqual([["a1"], HELLO]);
});

test("TL6: a slow handshake delays the next one only briefly, and a closed connection is skipped", async () => {
  const { begun, connect, settle } = createScene();
  await connect("a1");
  await connect("a2");
  (await connect("a3")).end();
  await settle(SLOW_HANDSHAKE_MS);
  expect(begun).toEqual(["a1", "a2"]);
});

test("TL6: the number, the bytes and the time of waiting connections are limited", async () => {
  const { clock, begun, connect, settle } = createScene();
  const silent: PassThrough[] = [];
  for (const name of ["b1", "a1", "a2", "a3", "a4", "a5", "a6"]) silent.push(await connect(name, HELLO.subarray(0, 1)));
  expect(silent.map(({ destroyed }) => destroyed)).toEqual([false, true, false, false, false, false, false]);
  expect((await connect("c1", Buffer.alloc(20_000, 0x16))).destroyed).toBe(true);
  await connect("d1");
  await settle(TIMEOUT_MS);
  expect([begun, silent.every(({ destroyed }) => destroyed), clock.pendingTimers]).toEqual([["d1"], true, 0]);
});

test("a queue that has stopped closes waiting and new connections", async () => {
  const { queue, connect } = createScene();
  const waiting = await connect("a1", HELLO.subarray(0, 1));
  queue.stop();
  expect([waiting.destroyed, (await connect("a2")).destroyed]).toEqual([true, true]);
});
