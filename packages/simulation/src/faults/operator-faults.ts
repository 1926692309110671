/**
 * The calls of an operator. They are not failures, but are scheduled like faults so that they overlap with real ones.
 */
import { injected, INSTANT, SKIPPED, type Fault } from "./fault.ts";

export const transferLeadership: Fault = {
  ...INSTANT,
  name: "transfer-leadership",
  weight: 3,
  strike({ operator }, random) {
    return operator.transferLeadership(random) ? injected("a leadership transfer is requested") : SKIPPED;
  },
};

export const takeSnapshot: Fault = {
  ...INSTANT,
  name: "take-snapshot",
  weight: 3,
  strike({ operator }, random) {
    return operator.takeSnapshot(random) ? injected("a snapshot is requested") : SKIPPED;
  },
};

export const changeMembership: Fault = {
  ...INSTANT,
  name: "change-membership",
  weight: 5,
  strike({ operator }, random) {
    const text = operator.changeMembership(random);
    return text === undefined ? SKIPPED : injected(text);
  },
};
