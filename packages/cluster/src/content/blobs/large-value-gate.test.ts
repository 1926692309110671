import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { LARGE_VALUES } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { LargeValueGate } from "./large-value-gate.ts";

/** A node whose other member answers the question for its features by this function. */
function gateBeside(listFeatures: () => Promise<readonly string[]>, spread = async () => {}): LargeValueGate {
  const members = [1, 2].map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [] }));
  return new LargeValueGate({
    state: new LoneConsensus(createVirtualClock()).state,
    replicas: { spread },
    directory: { members },
    roster: { has: () => false },
    localPeerId: "peer-1",
    peers: { listFeatures },
    mayRead: () => true,
  });
}

test("KQ1: a member counts as lacking large values only if its features say so", async () => {
  const errors = [
    new AspenError("forbidden", "rejected"),
    new AspenError("timeout", "late"),
    new AspenError("invalid_request", "a wrong argument"),
    undefined,
  ];
  const outcomes = errors.map((error) =>
    gateBeside(async () => (error === undefined ? [] : Promise.reject(error)))
      .assertUnderstood()
      .catch((error: AspenError) => error.code),
  );
  expect(await Promise.all(outcomes)).toEqual(["unavailable", "unavailable", "unavailable", "value_too_large"]);
});

test("a member that rejected the question when it had just started is asked again", async () => {
  let questions = 0;
  const gate = gateBeside(async () => {
    questions += 1;
    if (questions === 1) throw new AspenError("forbidden", "refused");
    return [LARGE_VALUES];
  });
  await expect(gate.assertUnderstood()).rejects.toMatchObject({ code: "unavailable", retryable: true });
  await gate.assertUnderstood();
});

test("a key names a blob only after enough members have confirmed its content again", async () => {
  const steps: string[] = [];
  const gate = gateBeside(
    async () => [LARGE_VALUES],
    async () => void steps.push("spread"),
  );
  const ticket = { id: "ticket", keyPrefixes: [] };
  await gate.write([{ hash: "0".repeat(64), byteLength: 1 }], ticket, async () => steps.push("write"));
  expect(steps).toEqual(["spread", "write"]);
});
