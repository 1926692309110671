import { membershipOf, type Membership, type NodeId } from "@aspenjs/ports";
import { expect, test } from "vitest";
import { isQuorum } from "./rotation-steps.ts";

const voting = (...voters: readonly NodeId[]): Membership => membershipOf(voters, [], []);

test("half of the voters are not a quorum, and a joint membership needs a quorum of both sets", () => {
  expect([isQuorum(voting(1, 2, 3, 4), [1, 2]), isQuorum(voting(1, 2, 3, 4), [1, 2, 3])]).toEqual([false, true]);
  const changing = { ...voting(3, 4, 5), outgoingVoters: [1, 2, 3] };
  expect([isQuorum(changing, [3, 4]), isQuorum(changing, [1, 3]), isQuorum(changing, [1, 3, 4])]).toEqual([
    false,
    false,
    true,
  ]);
});
