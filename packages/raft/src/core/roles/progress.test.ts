import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { advanceMatch, canSend, createProgress, recordSent, startProbe, type Progress } from "./progress.ts";

const BOUNDS = { inflightMessagesMax: 3, inflightBytesMax: 100 };

function send(progress: Progress, sequence: number, lastIndex: number, byteLength = 10): void {
  recordSent(progress, sequence, { lastIndex, byteLength }, 1);
}

function replicating(matchIndex: number): Progress {
  const progress = createProgress(matchIndex + 1, 0, 0, 0);
  advanceMatch(progress, matchIndex, 0);
  return progress;
}

describe("a probe (R9)", () => {
  test("sends one append and waits", () => {
    const progress = createProgress(8, 0, 0, 0);
    expect(canSend(progress, BOUNDS)).toBe(true);
    send(progress, 1, 9);
    expect(canSend(progress, BOUNDS)).toBe(false);
    expect(progress).toMatchObject({ sequence: 1, nextIndex: 8 });
  });

  test("becomes a pipeline when an entry is confirmed", () => {
    const progress = createProgress(8, 0, 0, 0);
    send(progress, 1, 9);
    expect(advanceMatch(progress, 9, 2)).toBe(true);
    expect(progress).toMatchObject({ matchIndex: 9, nextIndex: 10, flow: { kind: "replicate", inflight: [] } });
  });

  test("restarts from what is confirmed, at once or when the follower answers a heartbeat", () => {
    const progress = replicating(5);
    send(progress, 1, 7);
    startProbe(progress, 2, false);
    expect(progress).toMatchObject({ nextIndex: 6, flow: { kind: "probe", isWaiting: false } });
    startProbe(progress, 2, true);
    expect(canSend(progress, BOUNDS)).toBe(false);
  });
});

describe("a pipeline (R9, R12)", () => {
  test("is full at its bound, and has room again when the oldest append is confirmed", () => {
    const progress = replicating(0);
    for (const last of [2, 4, 6]) send(progress, last, last);
    expect(canSend(progress, BOUNDS)).toBe(false);
    advanceMatch(progress, 3, 2);
    expect(progress.flow).toMatchObject({ inflight: [{ lastIndex: 4 }, { lastIndex: 6 }], inflightBytes: 20 });
    expect(canSend(progress, BOUNDS)).toBe(true);
  });

  test("is full when its appends have the bytes of its bound, of which the last one may be larger", () => {
    const progress = replicating(0);
    send(progress, 1, 1, 99);
    expect(canSend(progress, BOUNDS)).toBe(true);
    send(progress, 2, 2, 1_000);
    expect(canSend(progress, BOUNDS)).toBe(false);
    advanceMatch(progress, 1, 2);
    expect(canSend(progress, BOUNDS)).toBe(false);
    advanceMatch(progress, 2, 2);
    expect(progress.flow).toEqual({ kind: "replicate", inflight: [], inflightBytes: 0 });
    expect(canSend(progress, BOUNDS)).toBe(true);
  });

  test("an append without entries takes no room", () => {
    const progress = replicating(4);
    send(progress, 1, 4);
    expect(progress).toMatchObject({ sequence: 1, nextIndex: 5, flow: { inflight: [] } });
  });
});

describe("what a follower confirmed (R9)", () => {
  test("never decreases when answers arrive late, twice or in the wrong order", async () => {
    const answers = fc.array(fc.nat({ max: 20 }), { maxLength: 30 });
    await fc.assert(
      fc.property(answers, fc.array(fc.constantFrom("sent", "restart")), (indexes, others) => {
        const progress = replicating(0);
        for (const [position, index] of indexes.entries()) {
          const before = progress.matchIndex;
          const isSending = others[position] === "sent" && canSend(progress, BOUNDS);
          if (isSending) send(progress, progress.sequence + 1, progress.nextIndex);
          if (others[position] === "restart") startProbe(progress, 1, position % 2 === 0);
          expect(advanceMatch(progress, index, 1)).toBe(index > before);
          expect(progress.matchIndex).toBe(Math.max(before, index));
          expect(progress.nextIndex).toBeGreaterThan(progress.matchIndex);
        }
      }),
    );
  });

  test("may grow during a snapshot transfer, which sends no appends", () => {
    const progress = replicating(3);
    progress.flow = { kind: "snapshot", transfer: 1, lastIncluded: 9 };
    advanceMatch(progress, 9, 1);
    expect(progress).toMatchObject({ matchIndex: 9, nextIndex: 10, flow: { kind: "snapshot" } });
    expect(canSend(progress, BOUNDS)).toBe(false);
    expect(() => send(progress, 1, 10)).toThrow("during a snapshot transfer");
  });

  test("a follower that lost its disk is lost for the term", () => {
    const progress = replicating(3);
    progress.flow = { kind: "lost" };
    startProbe(progress, 1, false);
    expect(progress.flow).toEqual({ kind: "lost" });
    expect(canSend(progress, BOUNDS)).toBe(false);
  });
});
