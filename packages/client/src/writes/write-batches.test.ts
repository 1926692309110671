import { decodeClientCall } from "@aspenjs/protocol";
import { decodeBatchItems } from "@aspenjs/protocol/internal";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { WriteBatches } from "./write-batches.ts";

/** `sent` has the commands of each request. */
function setUp(hasBatches = true, isLocal = false) {
  const clock = createVirtualClock();
  const sent = [];
  const urgent = [];
  const driver = {
    isLocal,
    routeOfWrite: () => ({ connection: { hasBatches } }),
    takeTurn: () => true,
    send(_call, _route, { body, isUrgent }) {
      urgent.push(isUrgent);
      const { request } = decodeClientCall(body);
      sent.push((request.kind === "write" ? [request] : decodeBatchItems(request.items)).map(({ command }) => command));
      return new Promise(() => {});
    },
  };
  const batches = new WriteBatches(driver, clock, {});
  const add = (key, value = new Uint8Array()) => {
    const call = { policy: { onSent() {} }, remainingMs: () => 1, isEnded: false };
    batches.add({ call }, { kind: "write", command: { kind: "set", key, value } });
    return call;
  };
  const keysSent = () => sent.map((commands) => commands.map(({ key }) => key).join(""));
  return { clock, sent, urgent, add, keysSent };
}

test("CWB1: a batch ends with its turn, also with a single write", async () => {
  const { clock, add, keysSent } = setUp();
  for (const turn of ["ab", "c"]) {
    for (const key of turn) add(key);
    await clock.advance(0);
  }
  expect(keysSent()).toEqual(["ab", "c"]);
});

test("CWB2: a large write leaves alone, in its place", async () => {
  const { clock, add, keysSent } = setUp();
  for (const key of "abCde") add(key, new Uint8Array(key === "C" ? limits.smallRequestBytesMax : 0));
  await clock.advance(0);
  expect(keysSent()).toEqual(["ab", "C", "de"]);
});

test("CWB3: a write has the value that its buffer had when it was added", async () => {
  const { clock, add, sent } = setUp();
  const buffer = new Uint8Array(1);
  for (const byte of [1, 2]) add("k", buffer.fill(byte));
  await clock.advance(0);
  expect(sent.flat().map(({ value }) => value[0])).toEqual([1, 2]);
});

test("a write whose call has ended is not sent", async () => {
  const { clock, add, keysSent } = setUp();
  ["a", "b", "c"].map((key) => add(key))[1].isEnded = true;
  await clock.advance(0);
  expect(keysSent()).toEqual(["ac"]);
});

test("a node without batches gets each write at once", () => {
  const { add, keysSent } = setUp(false);
  for (const key of "ab") add(key);
  expect(keysSent()).toEqual(["a", "b"]);
});

test.each([
  { isLocal: true, atOnce: [32, 32], all: [32, 32, 6] },
  { isLocal: false, atOnce: [], all: [70] },
])("CWB4: of 70 writes, $atOnce leave before the end of the turn", async ({ isLocal, atOnce, all }) => {
  const { clock, sent, urgent, add } = setUp(true, isLocal);
  for (let count = 0; count < 70; count += 1) add(`k${count}`);
  expect(sent.map(({ length }) => length)).toEqual(atOnce);
  await clock.advance(0);
  expect([sent.map(({ length }) => length), new Set(urgent)]).toEqual([all, new Set([isLocal])]);
});
