import { test } from "vitest";
import { canPlay, Service } from "./plays.ts";
import { COMPOSE, DEPLOYMENT, rowsOf, withFiveVoters } from "./setups.ts";

const SETUPS = [DEPLOYMENT, COMPOSE].flatMap((setup) => [setup, withFiveVoters(setup)]);

test.runIf(canPlay).each(rowsOf(...SETUPS))(
  "%s with %i voters loses nothing when a surge replaces all pods, also through an outage",
  async (_file, _voters, setup) => {
    const service = await Service.start(setup);
    await service.surge(setup.replicas);
    await service.surge(setup.replicas, { hasOutage: true });
    await service.expectNothingLost();
  },
);
