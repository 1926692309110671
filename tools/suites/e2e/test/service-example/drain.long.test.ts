import { describe, test } from "vitest";
import { canPlay, Service } from "./plays.ts";
import { DEPLOYMENT, rowsOf, STATEFUL_SET, withFiveVoters } from "./setups.ts";

const SETUPS = [DEPLOYMENT, STATEFUL_SET].flatMap((setup) => [setup, withFiveVoters(setup)]);

describe.runIf(canPlay).each(rowsOf(...SETUPS))("%s with %i voters", (_file, _voters, setup) => {
  test("loses nothing when all pods are drained within the budget, also through an outage", async () => {
    const service = await Service.start(setup);
    await service.drain(setup.replicas, setup.budget);
    await service.drain(2 * setup.budget, setup.budget, { hasOutage: true });
    await service.expectNothingLost();
  });
});
