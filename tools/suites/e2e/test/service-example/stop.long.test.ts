import { describe, expect, test } from "vitest";
import { canPlay, Service } from "./plays.ts";
import { COMPOSE, DEPLOYMENT, rowsOf, STATEFUL_SET } from "./setups.ts";

describe.runIf(canPlay)("pods that wait for proxies", () => {
  // The rolling update of a StatefulSet has the same steps as this drain.
  test.each(rowsOf(STATEFUL_SET, DEPLOYMENT))("lose no request in a drain of %s", async (_file, _voters, setup) => {
    const service = await Service.start(setup, { waitsForProxies: true });
    await service.expectNoRequestLost(() => service.drain(setup.replicas, setup.budget));
    await service.expectNothingLost();
  });

  test("exit with 0 in a surge of Compose, and with 1 if they cannot hand over", async () => {
    const service = await Service.start(COMPOSE, { waitsForProxies: true });
    await service.surge(COMPOSE.replicas);
    expect(await service.stopCutOff()).toBe(1);
  });
});
