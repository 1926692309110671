import { expect, test } from "vitest";
import { membershipOf, peerOf } from "../../../test/member-fakes.ts";
import { limits } from "../../limits.ts";
import { ListAgreement } from "./list-agreement.ts";

const UNAVAILABLE = expect.objectContaining({ code: "unavailable" });

/** `scene.expected` has the initial members that the node has in mind. */
function setUp(expected) {
  const scene = { nowMs: 100_000, expected };
  const agreement = new ListAgreement(
    { nowMs: () => scene.nowMs },
    () => scene.expected && new Set(scene.expected.map(peerOf)),
  );
  return Object.assign(scene, { agreement });
}

test.each([[undefined], [[1, 2]], [[1, 2, 4]], [[1, 2, 3, 4]]])(
  "MF1: a node that expects the initial members %j does not agree to 1, 2 and 3",
  (expected) => {
    expect(() => setUp(expected).agreement.agree(membershipOf([1, 2, 3]), false)).toThrow(UNAVAILABLE);
  },
);

test.each([
  { earlier: [1, 2], waitMs: 0 },
  { earlier: [1, 2, 4], waitMs: limits.foundingMs },
  // After a restart, a node does not know whom it had agreed to.
  { earlier: undefined, waitMs: limits.foundingMs },
])("MF4: a node that had agreed to $earlier agrees to 1, 2 and 3 after $waitMs ms", ({ earlier, waitMs }) => {
  const scene = setUp(earlier);
  if (earlier !== undefined) {
    scene.nowMs += 5_000;
    scene.agreement.agree(membershipOf(earlier), false);
  }
  scene.expected = [1, 2, 3];
  const replace = () => scene.agreement.agree(membershipOf([1, 2, 3]), true);
  if (waitMs > 0) {
    scene.nowMs += waitMs - 1;
    expect(replace).toThrow(UNAVAILABLE);
    scene.nowMs += 1;
  }
  expect(replace).not.toThrow();
});

test("MF4: an initiator goes on for half the time that the others wait, and only with its latest agreement", () => {
  const scene = setUp([1, 2]);
  const { agreement } = scene;
  const [first, second] = [membershipOf([1, 2]), membershipOf([1, 2])];
  for (const membership of [first, second]) agreement.agree(membership, false);
  expect(() => agreement.assertCurrent(first)).toThrow(UNAVAILABLE);
  scene.nowMs += limits.foundingMs / 2 - 1;
  expect(() => agreement.assertCurrent(second)).not.toThrow();
  scene.nowMs += 1;
  expect(() => agreement.assertCurrent(second)).toThrow(UNAVAILABLE);
});
