import { describe, expect, test } from "vitest";
import { canPlay, Service } from "./plays.ts";
import { COMPOSE, rowsOf, STATEFUL_SET, withFiveVoters } from "./setups.ts";

/** Well below the 25 s for which an instance would wait for a successor, and well above what a busy machine needs. */
const EVENING_MS_MAX = 15_000;

describe.runIf(canPlay).each(rowsOf(COMPOSE, withFiveVoters(STATEFUL_SET)))(
  "%s with %i voters",
  (_file, _voters, setup) => {
    test("loses nothing when all pods stop at once for the night, also through an outage", async () => {
      const service = await Service.start(setup);
      expect(await service.night(0)).toBeLessThan(EVENING_MS_MAX);
      await service.night(0, { hasOutage: true });
      await service.expectNothingLost();
    });

    test("loses nothing when more pods than voters stop for the night, at once or one after the other", async () => {
      const service = await Service.start(setup);
      await service.scaleUp(service.majority);
      expect(await service.night(0)).toBeLessThan(EVENING_MS_MAX);
      await service.night(1_500);
      await service.expectNothingLost();
    });
  },
);
