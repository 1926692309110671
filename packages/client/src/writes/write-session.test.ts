import { writeRefusalError } from "@aspenjs/kv/internal";
import { protocolLimits } from "@aspenjs/protocol";
import { decodeBatchItems, WRITE_BATCH_MAX } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { WRITTEN, EXPIRED, TOO_EARLY, BUSY, LOST, LARGE, connect, open } from "../../test/manual-session.ts";
import { set } from "../../test/scripted-cluster.ts";
import { limits } from "../limits.ts";

test("the first writes open one session, and leave in the order of their calls", async () => {
  const { write, writes, openings, sent } = await connect();
  const [first, second] = [write("a"), write("b")];
  expect([openings.length, sent()]).toEqual([1, []]);
  await openings[0].answer(7);
  expect(sent()).toEqual(["a 7:1", "b 7:2"]);
  await writes[1].answer(WRITTEN);
  expect([first.outcome, second.outcome]).toEqual(["pending", WRITTEN.result]);
});

test("a rejected session fails the writes that wait for it, and the next write asks again", async () => {
  const { write, openings } = await connect();
  const waiting = write("a");
  await openings[0].answer(new AspenError("forbidden", "no"));
  expect(waiting.outcome).toMatchObject({ code: "forbidden" });
  write("b");
  expect(openings).toHaveLength(2);
});

test("a write with a long deadline outlasts an opening of the session that times out", async () => {
  const { clock, write, openings, sent } = await connect();
  write("a");
  await clock.advance(limits.deadlineMsDefault);
  await openings[1].answer(8);
  expect(sent()).toEqual(["a 8:1"]);
});

test("a write that times out before the session is open says why, and is never sent", async () => {
  const { write, openings, sent } = await connect();
  const waiting = write("a", { deadlineMs: 700 });
  await openings[0].answer(BUSY);
  await openings[1].answer(LOST);
  expect(waiting.outcome).toMatchObject({ cause: LOST, details: { outcome: "not_applied" } });
  expect(waiting.outcome.message).toContain(BUSY.message);
  await openings.at(-1).answer(7);
  expect(sent()).toEqual([]);
});

test.each([LOST, BUSY])("CS1: a write is repeated with its session and number after $code", async (error) => {
  const { write, writes, sent } = await open();
  const state = write("a");
  await writes[0].answer(error);
  await writes[1].answer(error);
  await writes[2].answer(WRITTEN);
  expect([sent(), state.outcome]).toEqual([["a 7:2", "a 7:2", "a 7:2"], WRITTEN.result]);
});

test.each([
  [{ kind: "refused", reason: "leaseNotFound" }, { code: writeRefusalError("leaseNotFound").code }],
  [
    { kind: "sequenceRefused", reason: "reused" },
    { code: "internal", details: { outcome: "unknown" } },
  ],
  [{ kind: "sessionClosed" }, { code: "internal", details: { outcome: "unknown" } }],
  [new AspenError("invalid_request", "no"), { code: "invalid_request" }],
  [new AspenError("unsupported", "no"), { code: "unsupported" }],
])("CS3: the response %j ends the write, and frees its number and its key", async (answer, error) => {
  const { write, writes, sent } = await open();
  const state = write("a");
  await writes[0].answer(answer);
  write("a");
  expect(state.outcome).toMatchObject(error);
  expect([sent(), writes[1].session.acknowledgedThrough]).toEqual([["a 7:2", "a 7:3"], 2]);
});

test("CS3: a number is acknowledged only when its write and all before it have ended, answered or not", async () => {
  const { clock, write, writes } = await open();
  write("a", { deadlineMs: 5_000 });
  write("b");
  await writes[1].answer(WRITTEN);
  write("c");
  await clock.advance(5_000);
  write("d");
  expect(writes.map(({ session }) => session.acknowledgedThrough)).toEqual([1, 1, 1, 3]);
});

test("a write waits while an unanswered one is a whole window behind", async () => {
  const { clock, session, write, writes, openings, sent } = await connect();
  for (let count = 0; count < limits.callsInFlightMax; count += 1) write(`k${count}`);
  await openings[0].answer(7);
  await Promise.all(writes.slice(1).map(({ answer }) => answer(WRITTEN, 0)));
  write("late");
  await clock.advance(1_000);
  expect([writes.length, session.leave()]).toEqual([limits.callsInFlightMax, undefined]);
  await writes[0].answer(WRITTEN);
  expect(sent().at(-1)).toBe(`late 7:${limits.callsInFlightMax + 1}`);
});

test("CS2: writes that meet an expired session at their first attempt all move to one new session", async () => {
  const { write, writes, openings, sent } = await open();
  write("a");
  write("b");
  await writes[0].answer(EXPIRED);
  await openings[0].answer(8);
  await writes[1].answer(EXPIRED);
  expect([sent(), openings.length]).toEqual([["a 7:2", "b 7:3", "a 8:1", "b 8:2"], 1]);
});

test("CS4: a write that may have taken effect is not repeated in another session", async () => {
  const { write, writes, openings, sent } = await open();
  const state = write("a");
  await writes[0].answer(LOST);
  await writes[1].answer(EXPIRED);
  expect(state.outcome).toMatchObject({ code: "timeout", retryable: false, details: { outcome: "unknown" } });
  write("b");
  await openings[0].answer(8);
  expect(sent()).toEqual(["a 7:2", "a 7:2", "b 8:1"]);
});

test.each([
  { name: "the lowest number exchanges it", keys: "a", before: [], again: "a 7:3" },
  { name: "a higher number keeps it", keys: "xa", before: [], again: "a 7:3" },
  { name: "an attempt in doubt keeps its number", keys: "a", before: [LOST], again: "a 7:2" },
])("CS2: when the node has too many results, a write with $name after a pause", async ({ keys, before, again }) => {
  const { clock, write, writes, sent } = await open();
  for (const key of keys) write(key);
  for (const error of before) await writes.at(-1).answer(error);
  const count = writes.length;
  await writes.at(-1).answer(TOO_EARLY, 0);
  expect(writes).toHaveLength(count);
  await clock.advance(1_000);
  expect(sent().slice(count)).toEqual([again]);
  expect(writes.at(-1).session.acknowledgedThrough).toBe(keys === "a" && before.length === 0 ? 2 : 1);
});

const transaction = (success, failure = []) => ({ kind: "transaction", compares: [], success, failure });
const move = (from, to) => ({ kind: "move", from, ...(to && { to }), limit: 1 });

test.each([
  ["the same key", set("a/1"), [2]],
  ["another key", set("c"), undefined],
  ["two of the keys", { kind: "deleteMulti", keys: ["a/1", "b/1"] }, [2, 3]],
  ["a range", { kind: "deleteRange", range: { kind: "prefix", prefix: "b/" } }, [3]],
  ["the source of a move", transaction([move("a/", "c/")]), [2]],
  ["the target of a move in the failure branch", transaction([], [move("c/", "b/")]), [3]],
  ["the source of a nested move without a target", transaction([transaction([move("b/")])]), [3]],
])("CO2: a write to %s leaves at once, and names the writes that it follows", async (_name, command, after) => {
  const { write, writes } = await open();
  for (const each of ["a/1", "b/1", command]) write(each);
  expect(writes[2].session.after).toEqual(after);
});

test.each([
  [protocolLimits.earlierWritesMax, 1],
  [protocolLimits.earlierWritesMax + 1, 0],
])("CO2: a write behind %i others is sent %i times before they are answered", async (count, times) => {
  const { write, writes } = await open();
  const keys = Array.from({ length: count }, (_, position) => `k${position}`);
  for (const key of keys) write(key);
  write({ kind: "deleteMulti", keys });
  expect(writes).toHaveLength(count + times);
  await Promise.all(writes.slice(0, count).map(({ answer }) => answer(WRITTEN, 0)));
  expect(writes).toHaveLength(count + 1);
});

test.each([
  ["a small write waits for a large one, which it would overtake", LARGE, "v", ["a 7:2"]],
  ["a large write follows a small one", "v", LARGE, ["a 7:2", "a 7:3 after 2"]],
  ["a large write follows a large one", LARGE, LARGE, ["a 7:2", "a 7:3 after 2"]],
])("CO2: %s", async (_name, first, second, atOnce) => {
  const { clock, write, writes, sent } = await open();
  write(set("a", first));
  write(set("a", second));
  await clock.advance(0);
  expect(sent()).toEqual(atOnce);
  await writes[0].answer(WRITTEN);
  expect(writes).toHaveLength(2);
});

test("CO1: a write waits while an earlier one stores its blobs, and until that one is answered", async () => {
  const { clock, write, writes, sent } = await open();
  const storing = Promise.withResolvers();
  write(set("a", "large"), undefined, storing.promise);
  write(set("a", LARGE));
  await clock.advance(100);
  expect(sent()).toEqual([]);
  storing.resolve(set("a", "reference"));
  await clock.advance(100);
  expect(writes.map(({ command }) => new TextDecoder().decode(command.value))).toEqual(["reference"]);
  await writes[0].answer(WRITTEN);
  expect(sent()).toEqual(["a 7:2", "a 7:3"]);
});

test("a write whose blobs cannot be stored fails, and lets the next one go", async () => {
  const { clock, write, sent } = await open();
  const failing = write("a", undefined, Promise.reject(BUSY));
  write("a");
  await clock.advance(0);
  expect([failing.outcome, sent()]).toEqual([BUSY, ["a 7:2"]]);
});

test("CO2: a write that arrives too early follows each new attempt of the earlier one, but only so often", async () => {
  const { write, writes, sent } = await open();
  write("a");
  write("a");
  const expected = [];
  for (let round = 0; round < limits.earlyArrivalsMax; round += 1) {
    expected.push("a 7:2", "a 7:3 after 2");
    await writes.at(-1).answer(TOO_EARLY);
    expect(sent()).toEqual(expected);
    await writes.at(-2).answer(BUSY);
  }
  expect(sent()).toEqual([...expected, "a 7:2"]);
  await writes.at(-1).answer(WRITTEN);
  expect(sent().at(-1)).toMatch(/^a 7:\d$/);
  expect(writes).toHaveLength(expected.length + 2);
});

test("CO2: a retry waits for the retry of the write that it follows", async () => {
  const { write, writes, sent } = await open();
  write("a");
  write("a");
  await writes[1].answer(LOST);
  expect(writes).toHaveLength(2);
  await writes[0].answer(LOST);
  expect(sent().slice(2)).toEqual(["a 7:2", "a 7:3 after 2"]);
});

test("a rejected write takes a new number when the write that it follows has taken a higher one", async () => {
  const { write, writes, sent } = await open();
  for (const command of ["a", "b", { kind: "deleteMulti", keys: ["a", "b"] }]) write(command);
  await writes[2].answer(TOO_EARLY);
  await writes[1].answer(BUSY);
  await writes[0].answer(TOO_EARLY);
  expect(sent().slice(3)).toEqual(["b 7:3", "a 7:5", "deleteMulti 7:6 after 5 3"]);
});

test("CO1: a write never names a number of an earlier session, which another write has in its own", async () => {
  const { write, writes, openings, sent } = await open();
  write("a");
  write("x");
  await writes[1].answer(EXPIRED);
  await openings[0].answer(8);
  write("y");
  write("a");
  expect(sent().slice(2)).toEqual(["x 8:1", "y 8:2", "a 8:3 after 3"]);
});

test("CO2: when a node rejects an ordered write as unsupported, the client orders writes itself for a while", async () => {
  const { clock, write, writes, sent } = await open();
  write("a");
  const second = write("a");
  await writes[1].answer(new AspenError("unsupported", "the cluster is below the write level"), 0);
  await writes[0].answer(WRITTEN, limits.unorderedClusterMs - 1);
  write("b");
  write("b");
  await clock.advance(1);
  write("c");
  write("c");
  expect([second.outcome, ...sent().slice(2)]).toEqual(["pending", "a 7:3", "b 7:4", "c 7:5", "c 7:6 after 5"]);
});

test.each(["forbidden", "invalid_request"])(
  "an ordered write that a handler rejects as %s fails, and the next write is still ordered",
  async (code) => {
    const { write, writes, sent } = await open();
    write("a");
    const second = write("a");
    await writes[1].answer(new AspenError(code, "no"), 0);
    expect(second.outcome).toMatchObject({ code });
    write("a");
    expect(sent().at(-1)).toBe("a 7:4 after 2");
  },
);

test.each([
  ["is in doubt is followed until its number is acknowledged", undefined, "a 7:4 after 3"],
  ["was refused holds back nothing", new AspenError("forbidden", "no"), "a 7:4"],
])("CO3: a failed write that %s", async (_name, answer, next) => {
  const { clock, write, writes, sent } = await open();
  write("slow");
  write("a", { deadlineMs: 100 });
  await (answer === undefined ? clock.advance(100) : writes[1].answer(answer));
  write("a");
  expect(sent().at(-1)).toBe(next);
  await writes[2].answer(answer === undefined ? TOO_EARLY : WRITTEN);
  await writes[0].answer(WRITTEN);
  expect(writes.slice(3).map(({ session }) => session.after)).toEqual(answer === undefined ? [undefined] : []);
  for (const { session } of writes.slice(3)) expect(session.acknowledgedThrough).toBeGreaterThanOrEqual(3);
});

test("CO1: a write with a date is sent with a duration, and keeps its place while the time is read", async () => {
  const reading = Promise.withResolvers();
  const { clock, write, writes, sent } = await open({
    convert: (_call, { expiresAt }) => expiresAt === 5 && reading.promise,
  });
  write({ ...set("a"), expiresAt: 5 });
  write("a");
  await clock.advance(100);
  reading.resolve({ ...set("a"), ttlMs: 3_000 });
  await clock.advance(0);
  expect([sent(), writes[0].command.ttlMs]).toEqual([["a 7:2", "a 7:3 after 2"], 3_000]);
});

test.each([
  ["was aborted before it began", set("a"), { signal: AbortSignal.abort() }],
  ["cannot be encoded", { ...set("a"), value: undefined }, undefined],
])("a write that %s fails, and holds back no other", async (_name, command, options) => {
  const { clock, write, writes } = await open();
  const failing = write(command, options);
  write("a");
  await clock.advance(0);
  expect(failing.outcome).toBeInstanceOf(Error);
  expect(writes.map(({ session }) => session.after)).toEqual([undefined]);
});

async function openWithBatches() {
  const scene = await open(undefined, WRITE_BATCH_MAX);
  const keysOf = (request) =>
    (request.items ? decodeBatchItems(request.items) : [request]).map(({ command }) => command.key);
  return { ...scene, requests: () => scene.writes.map((request) => keysOf(request).join("")) };
}

test("CWB2: a write with blobs leaves alone, after the open batch", async () => {
  const { clock, write, requests } = await openWithBatches();
  for (const key of "ab") write(key);
  write("C", undefined, Promise.resolve(set("C")));
  await clock.advance(0);
  expect(requests()).toEqual(["ab", "C"]);
});

test("a new session is opened even when the writes that need it hold every slot", async () => {
  const { write, writes, openings } = await open();
  for (let count = 0; count < limits.callsInFlightMax; count += 1) write(`k${count}`);
  await writes[0].answer(EXPIRED, 0);
  expect(openings).toHaveLength(1);
});

test("a write that times out behind an earlier one gives the error of that one, and is known to have no effect", async () => {
  const { write, writes } = await open();
  write(set("a", LARGE));
  const waiting = write("a", { deadlineMs: 100 });
  await writes[0].answer(BUSY);
  expect(waiting.outcome).toMatchObject({ cause: BUSY, details: { outcome: "not_applied" } });
});

test("CWB5: the writes of a batch whose response is lost are repeated together, with their numbers", async () => {
  const { clock, write, writes } = await openWithBatches();
  for (let count = 0; count < 200; count += 1) write(`k${count % 150}`);
  await clock.advance(0);
  for (let round = 0; round < 8; round += 1) await writes.at(-1).answer(LOST);
  expect(writes.map(({ items }) => items)).toEqual(Array(9).fill(writes[0].items));
});

test.each([LOST, TOO_EARLY])("CWB3: every attempt has the value that the buffer had at the call", async (answer) => {
  const { write, writes, openings } = await connect();
  const command = { kind: "set", key: "waits", value: Uint8Array.of(1) };
  write(command);
  Object.assign(command, { key: "leaves" }).value.fill(2);
  await openings[0].answer(7);
  write(command);
  Object.assign(command, { key: "never" }).value.fill(3);
  await writes[1].answer(answer);
  expect(writes.map(({ command: { key, value } }) => key + value[0])).toEqual(["waits1", "leaves2", "leaves2"]);
});

test("CWB7: an attempt waits longer while the node answers slowly", async () => {
  const { clock, write, writes } = await open();
  await clock.advance(5_000);
  write("a");
  await clock.advance(700);
  await writes[0].answer(WRITTEN, 0);
  write("b");
  await clock.advance(2_100);
  write("c");
  expect(writes.map(({ timeoutMs }) => timeoutMs)).toEqual([800, 2_100, 800]);
});

const IDLE = {
  "an idle hour": ({ clock }) => clock.advance(3_600_000),
  "an hour in which the machine has slept": ({ clock }) => {
    const wallMs = clock.wallMs() + 3_600_000;
    clock.wallMs = () => wallMs;
  },
  "the stop of a lazy client": ({ session }) =>
    expect(session.leave()).toEqual({ sessionId: 7, sequence: 2, acknowledgedThrough: 1 }),
};

test.each(Object.keys(IDLE))("CS5: after %s, a lost answer does not cost the write", async (name) => {
  const scene = await open();
  const { write, writes, openings, sent } = scene;
  await IDLE[name](scene);
  const state = write("a");
  for (const answer of [LOST, EXPIRED, 8]) await openings.at(-1).answer(answer);
  for (const answer of [LOST, WRITTEN]) await writes.at(-1).answer(answer);
  expect(openings.map(({ kind }) => kind)).toEqual(["closeSession", "closeSession", "openSession"]);
  expect([sent(), state.outcome]).toEqual([["a 8:1", "a 8:1"], WRITTEN.result]);
});

test("CS5: a session that is used now and then is kept", async () => {
  const { write, writes, sent } = await open();
  for (const key of "abcd") {
    write(key);
    await writes.at(-1).answer(WRITTEN, 40 * 60_000);
  }
  expect(sent()).toEqual(["a 7:2", "b 7:3", "c 7:4", "d 7:5"]);
});

test("CWB6: after large results, writes leave a few at a time, until the results are small again", async () => {
  const { write, writes } = await open();
  const previous = { key: "a", value: new Uint8Array(1_048_576), version: 1, createRevision: 1, modRevision: 1 };
  write("a");
  await writes.pop().answer({ kind: "written", result: { ...WRITTEN.result, previous } });
  const keys = Array.from({ length: 100 }, (_, position) => `k${position}`);
  for (const key of keys) write(key);
  expect(writes).toHaveLength(16);
  for (const { answer } of writes.slice(0, 16)) await answer(WRITTEN, 0);
  expect(writes.map(({ command }) => command.key)).toEqual(keys);
});

test("CO5: a write is sent right behind a read through the log, but waits for that read to end if the node rejects it", async () => {
  const { clock, session, pipeline, write, writes, sent } = await open();
  const { place } = pipeline.reservePlace();
  place.extend("a");
  const read = session.read(transaction([{ kind: "get", key: "a" }]), place);
  write("a");
  await writes[0].answer(new AspenError("forbidden", "no"));
  await writes[1].answer(TOO_EARLY);
  expect([await read, ...sent()]).toEqual([undefined, "transaction 7:2", "a 7:3 after 2"]);
  place.release();
  await clock.advance(0);
  expect(sent().at(-1)).toBe("a 7:3");
});

test("CS6: the session stays when a write that the client has given up is rejected as acknowledged", async () => {
  const { clock, write, writes, sent } = await open();
  write("a", { deadlineMs: 10 });
  await clock.advance(20);
  await writes[0].answer({ kind: "sequenceRefused", reason: "acknowledged" });
  write("b");
  expect(sent()).toEqual(["a 7:2", "b 7:3"]);
});

test("CO5: a read through the log fails if its outcome is unknown, because a retry could see later writes", async () => {
  const { session, pipeline, writes } = await open();
  const read = session
    .read(transaction([{ kind: "get", key: "a" }]), pipeline.reservePlace().place)
    .catch(({ code }) => code);
  await writes[0].answer(LOST);
  await writes[1].answer(EXPIRED);
  expect(await read).toBe("timeout");
});
