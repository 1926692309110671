import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { protocolLimits } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { ActivityRecorder } from "./activity-recorder.ts";

function createRecorder() {
  const clock = createVirtualClock();
  const recorder = new ActivityRecorder({ nodeId: 7, clock, memoryBytes: () => 5, openWatches: { count: 2 } });
  return { clock, recorder };
}

test("writes and reads are counted with their latencies, other requests are not", () => {
  const { recorder } = createRecorder();
  for (const durationMs of [1, 3]) recorder.noteResponse("write", durationMs);
  recorder.noteResponse("query", 4);
  recorder.noteResponse("getMetrics", 100);
  expect(recorder.describe()).toMatchObject({
    nodeId: 7,
    memoryBytes: 5,
    watchCount: 2,
    writes: { count: 2, maxMs: 3 },
    reads: { count: 1, p50Ms: 4 },
  });
});

test("each new leader is remembered once, and so is the time without one", async () => {
  const { clock, recorder } = createRecorder();
  recorder.noteLeader(1, 2);
  recorder.noteLeader(1, 2);
  await clock.advance(10);
  for (const term of [1, 2, 3]) recorder.noteLeader(term, undefined);
  await clock.advance(5);
  recorder.noteLeader(3, 2);
  expect(recorder.describe()).toMatchObject({
    uptimeMs: 15,
    leaderChanges: [
      { term: 1, leader: 2, ageMs: 15 },
      { term: 1, leader: undefined, ageMs: 5 },
      { term: 3, leader: 2, ageMs: 0 },
    ],
  });
});

test("the oldest change of leader is forgotten first", () => {
  const { recorder } = createRecorder();
  for (let term = 1; term <= protocolLimits.leaderChangesMax + 1; term += 1) recorder.noteLeader(term, 1);
  const { leaderChanges } = recorder.describe();
  expect(leaderChanges).toHaveLength(protocolLimits.leaderChangesMax);
  expect(leaderChanges[0]).toMatchObject({ term: 2 });
});

test("reads from shared memory are counted, and leave the latencies as they are", () => {
  const { recorder } = createRecorder();
  recorder.countSharedReads = () => 40;
  recorder.noteResponse("get", 4);
  expect(recorder.describe().reads).toEqual({ count: 41, p50Ms: 4, p99Ms: 4, maxMs: 4 });
});
