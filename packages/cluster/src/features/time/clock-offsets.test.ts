import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { firstOffsets, measureGap, nextOffsets } from "./clock-offsets.ts";

const HOUR_MS = 3_600_000;
const exactly = (offsetMs) => ({ lowMs: offsetMs, highMs: offsetMs });

test.each([2, 3, 4, 5])(
  "KTI5: of %i voters, any one may be wrong at each moment, and log time never gains",
  (count) => {
    const voters = Array.from({ length: count }, (_, index) => index + 1);
    const members = { voters, nodes: voters.map((nodeId) => ({ nodeId })) };
    for (let seed = 0; seed < 2_000; seed += 1) {
      const random = new SeededRandom(seed);
      // The offset of a right clock grows by the time that log time loses.
      let rightMs = 0;
      const read = () => {
        const [wrong, byMs] = [random.pick(voters), random.pick([-100, -4, -2, 0, 2, 4, 100]) * HOUR_MS];
        const responding = random.shuffled(voters).slice(0, random.between(Math.floor(count / 2) + 1, count));
        return new Map(responding.map((nodeId) => [nodeId, exactly(rightMs + (nodeId === wrong ? byMs : 0))]));
      };
      let record;
      for (let term = 1; term <= 6; term += 1) {
        const offMs = record === undefined ? 0 : random.pick([0, 0, 2, 8]) * HOUR_MS;
        rightMs += offMs;
        const before = read();
        const { gapMs } = measureGap(record, voters, before);
        if (gapMs > offMs) expect.fail(`seed ${seed}, term ${term}: ${gapMs} ms are added after ${offMs} ms`);
        rightMs -= gapMs;
        const readings = new Map([...before].map(([nodeId, { lowMs }]) => [nodeId, exactly(lowMs - gapMs)]));
        record = firstOffsets(record, members, { leader: [...readings.keys()][0], readings, isLeaderSteady: false });
        for (let polls = random.below(3); polls > 0; polls -= 1) record = nextOffsets(record, members, read());
      }
    }
  },
);

test("KTI5: a record without a trusted offset tells a correction from a night", () => {
  const hours = (...offsets) => offsets.map((offset, index) => [index + 1, offset * HOUR_MS]);
  const record = { offsetsMs: new Map(hours(-2, 0, 0)), trustedOffsetMs: undefined };
  const readings = new Map(hours(8, 10, 8).map(([nodeId, offsetMs]) => [nodeId, exactly(offsetMs)]));
  expect(measureGap(record, [1, 2, 3], readings).gapMs).toBe(8 * HOUR_MS);
});
