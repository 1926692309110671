import { describe, expect, test } from "vitest";
import { resolveLimits } from "../limits.ts";
import { FRAME_KINDS } from "./frame-kind.ts";
import { OutgoingQueue } from "./outgoing-queue.ts";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { framesIn } from "../testing/frames.ts";
import { ScriptedLink } from "../../test/scripted-link.ts";

const KIB = 1_024;

function createQueue() {
  const clock = createVirtualClock();
  const link = new ScriptedLink("peer", true);
  let overflows = 0;
  const queue = new OutgoingQueue(link, clock, resolveLimits(), () => (overflows += 1));
  link.answerPings((id) => queue.onPong(id));
  return { clock, link, queue, overflows: () => overflows };
}

const item = (id: number, byteLength: number) => ({
  partKind: FRAME_KINDS.responsePart,
  finalKind: FRAME_KINDS.response,
  id,
  body: new Uint8Array(byteLength),
});

describe("the outgoing queue", () => {
  test("all frames of one turn leave in one write (TQ1)", async () => {
    const { clock, link, queue } = createQueue();
    for (let id = 1; id <= 500; id += 1) queue.write(FRAME_KINDS.request, id, new Uint8Array(300), 0, 1_000);
    expect(link.writes).toHaveLength(0);
    await clock.advance(0);
    expect(link.writes).toHaveLength(1);
    expect(link.takeFrames().map(({ id }) => id)).toEqual(Array.from({ length: 500 }, (_, index) => index + 1));
    expect(queue.queuedBytes).toBe(0);
  });

  test("with writeFramesMax, full batches leave within the turn (TQ1)", async () => {
    const [clock, link] = [createVirtualClock(), new ScriptedLink("peer", true)];
    const queue = new OutgoingQueue(link, clock, resolveLimits({ writeFramesMax: 2 }), () => {});
    for (let id = 1; id <= 5; id += 1) queue.write(FRAME_KINDS.message, id);
    expect(link.writes).toHaveLength(2);
    await clock.advance(0);
    expect(link.takeFrames().map(({ id }) => id)).toEqual([1, 2, 3, 4, 5]);
  });

  test("credit waits for the end of its turn, even while other frames come one by one (TQ1)", async () => {
    const clock = createVirtualClock();
    const link = new ScriptedLink("peer", true);
    const eager = { ...clock, soon: (task: () => void) => task() };
    const queue = new OutgoingQueue(link, eager, resolveLimits(), () => {});
    for (let turn = 0; turn < 10; turn += 1) {
      queue.write(FRAME_KINDS.message, 1);
      await clock.advance(0);
    }
    for (let chunk = 0; chunk < 3; chunk += 1) queue.writeControl(FRAME_KINDS.credit, 1, undefined, 49_152);
    await clock.advance(0);
    expect(link.writes).toHaveLength(11);
  });

  test("a small frame waits for at most one write of a large body (TQ2)", async () => {
    const { clock, link, queue } = createQueue();
    queue.openLane().push(item(1, 4 * KIB * KIB));
    clock.runNext();
    expect(link.writes).toHaveLength(1);
    queue.write(FRAME_KINDS.message, 7, new Uint8Array(1));
    clock.runNext();
    const second = framesIn(link.writes[1] ?? new Uint8Array(0));
    expect(second[0]?.kind).toBe("message");
    await clock.advance(0);
    expect(Math.max(...link.writes.map((bytes) => bytes.byteLength))).toBeLessThanOrEqual(200 * KIB);
    const frames = link.takeFrames();
    expect(frames.at(-1)?.kind).toBe("response");
    expect(frames.filter(({ id }) => id === 1).reduce((sum, { body }) => sum + body.byteLength, 0)).toBe(4 * KIB * KIB);
  });

  test("lanes take turns, and each write has a fragment even with many small frames (TQ3)", () => {
    const { clock, link, queue } = createQueue();
    queue.openLane().push(item(1, 640 * KIB));
    queue.openLane().push(item(2, 640 * KIB));
    for (let turn = 0; turn < 8; turn += 1) {
      for (let id = 0; id < 4; id += 1) queue.write(FRAME_KINDS.message, 9, new Uint8Array(40 * KIB));
      clock.runNext();
    }
    const parts = link.takeFrames().filter(({ kind }) => kind === "responsePart");
    expect(parts.map(({ id }) => id)).toEqual([1, 2, 1, 2, 1, 2, 1, 2]);
  });

  test("nothing is written to a full link until it has room again (TQ5)", async () => {
    const { clock, link, queue } = createQueue();
    link.isWritable = false;
    queue.write(FRAME_KINDS.message, 0, new Uint8Array(10));
    await clock.advance(0);
    queue.write(FRAME_KINDS.message, 0, new Uint8Array(10));
    queue.openLane().push(item(1, 100 * KIB));
    await clock.advance(100);
    expect(link.writes).toHaveLength(1);
    link.isWritable = true;
    queue.onWritable();
    await clock.advance(0);
    expect(link.takeFrames().map(({ kind }) => kind)).toEqual(["message", "message", "responsePart", "response"]);
  });

  test("a write that was planned before the link became full does not happen (TQ5)", async () => {
    const { clock, link, queue } = createQueue();
    queue.write(FRAME_KINDS.message, 0, new Uint8Array(10));
    link.isWritable = false;
    queue.onWritable();
    queue.write(FRAME_KINDS.message, 0, new Uint8Array(10));
    await clock.advance(100);
    expect(link.writes).toHaveLength(1);
  });

  test("the queue is bounded, and control frames have a reserve whose overflow is reported once (TQ4)", async () => {
    const { clock, link, queue, overflows } = createQueue();
    link.isWritable = false;
    queue.write(FRAME_KINDS.message, 0, new Uint8Array(1));
    await clock.advance(0);
    while (queue.hasRoom(100 * KIB)) queue.write(FRAME_KINDS.message, 0, new Uint8Array(100 * KIB));
    expect(queue.queuedBytes).toBeLessThanOrEqual(16 * KIB * KIB + 100);
    expect(queue.queuedBytes).toBeGreaterThan(15 * KIB * KIB);
    for (let index = 0; index < 3_000 && overflows() === 0; index += 1) {
      queue.writeControl(FRAME_KINDS.pong, 1, new Uint8Array(KIB));
    }
    expect(overflows()).toBe(1);
    expect(queue.queuedBytes).toBeLessThanOrEqual(17 * KIB * KIB + 2 * KIB);
  });

  test("a cleared lane is neither counted nor sent", async () => {
    const { clock, link, queue } = createQueue();
    const lane = queue.openLane();
    lane.push(item(1, KIB * KIB));
    clock.runNext();
    queue.clearLane(lane);
    expect(queue.queuedBytes).toBe(0);
    await clock.advance(0);
    expect(link.writes).toHaveLength(1);
    lane.push(item(2, 5));
    await clock.advance(0);
    expect(link.takeFrames().at(-1)).toMatchObject({ kind: "response", id: 2 });
  });

  test("`close` writes the waiting small frames and the last frame, and no fragments", async () => {
    const { clock, link, queue } = createQueue();
    queue.write(FRAME_KINDS.response, 4, new Uint8Array(5));
    queue.openLane().push(item(1, KIB * KIB));
    queue.close(FRAME_KINDS.goodbye, new Uint8Array(0));
    queue.write(FRAME_KINDS.message, 0);
    queue.openLane().push(item(2, 5));
    await clock.advance(10);
    expect(link.takeFrames().map(({ kind }) => kind)).toEqual(["response", "goodbye"]);
    expect(queue.queuedBytes).toBe(0);
  });
});
