import { expect, test } from "vitest";
import { WitnessPolicy } from "./witness-policy.ts";

function policyAfter({ readerCount = 1, intervalMs = 0.1, clientCount = readerCount }) {
  const clock = { ms: 0, nowMs: () => clock.ms };
  const policy = new WitnessPolicy(clock, { clientCount });
  for (let get = 0; get < 200; get += 1) {
    clock.ms += intervalMs;
    policy.noteGet(`peer-${get % readerCount}`);
  }
  return { policy, clock };
}

test.each([
  ["one fast reader", true, {}],
  ["one fast reader among idle clients", true, { clientCount: 200 }],
  ["many slow readers", true, { readerCount: 200, intervalMs: 50 }],
  ["many fast readers", false, { readerCount: 200 }],
  ["one reader in a fleet", false, { clientCount: 5_000 }],
])("with %s, witnesses are allowed: %s", (_name, isAllowed, load) => {
  expect(policyAfter(load).policy.allowsWitnesses).toBe(isAllowed);
});

test("witnesses are allowed again soon after the load has ended", () => {
  const { policy, clock } = policyAfter({ readerCount: 200 });
  clock.ms += 1_000;
  expect(policy.allowsWitnesses).toBe(true);
});
