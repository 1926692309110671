import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { ReconnectingStream } from "./reconnecting-stream.ts";

/** A stream to a node that sends nothing. `blockedMs` lets time pass without running timers. */
async function silentStream() {
  const clock = createVirtualClock();
  const state = { blockedMs: 0, isAborted: false };
  const stream = {
    abort: () => void (state.isAborted = true),
    [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }),
  };
  const options = {
    clock: { ...clock, nowMs: () => clock.nowMs() + state.blockedMs, setTimer: clock.setTimer.bind(clock) },
    random: new SeededRandom(1),
    logger: SILENT_LOGGER,
    transport: { openStream: async () => stream },
    endpoints: { nearest: () => ({ key: "node" }), markUnresponsive() {} },
    connections: { find: () => ({ kind: "open", peerId: "node" }) },
  };
  const user = { name: "watches", frameBytesMax: 100, isWanted: () => true, header() {}, onOpened() {}, onLost() {} };
  new ReconnectingStream(options, user).start();
  await clock.advance(0);
  return { clock, state };
}

test("the stream moves away from a node that is silent for too long", async () => {
  const { clock, state } = await silentStream();
  await clock.advance(limits.streamSilenceMs - 1);
  expect(state.isAborted).toBe(false);
  await clock.advance(1);
  expect(state.isAborted).toBe(true);
});

test("a client that was blocked gets one more period to read what the node sent, but not two", async () => {
  const { clock, state } = await silentStream();
  for (const isAborted of [false, true]) {
    state.blockedMs += limits.streamSilenceMs;
    await clock.advance(limits.streamSilenceMs / 2);
    expect(state.isAborted).toBe(isAborted);
  }
});
