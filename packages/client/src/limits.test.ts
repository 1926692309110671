import { protocolLimits } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { limits } from "./limits.ts";

test("the limits fit each other", () => {
  expect(limits.deadlineMsDefault <= limits.deadlineMsMax, "the default deadline is valid").toBe(true);
  expect(
    limits.callsInFlightMax <= protocolLimits.sessionWindowMax,
    "all calls in flight may be writes of one session",
  ).toBe(true);
  expect(limits.dialPatienceMs <= limits.dialTimeoutMs, "a dial may take longer than one attempt waits for it").toBe(
    true,
  );
  expect(limits.backOffBaseMsMin <= limits.backOffBaseMsMax, "the back-off grows").toBe(true);
  expect(limits.coolDownMsMin <= limits.coolDownMsMax, "the cool-down grows").toBe(true);
  expect(limits.documentWaitMs < limits.attemptTimeoutMs, "a node answers before the client asks again").toBe(true);
});
