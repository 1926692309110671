import { membershipOf, type StoredMembership } from "@aspenjs/ports";
import { expect, test } from "vitest";
import { MembershipWaiters } from "./membership-waiters.ts";

function committed(index: number, voters: readonly number[], outgoingVoters: readonly number[] = []): StoredMembership {
  return { logId: { term: 1, index }, membership: { ...membershipOf(voters, [], []), outgoingVoters } };
}

test("a change ends with a membership of its own entry or a later one, and not with an earlier or a joint one", async () => {
  const waiters = new MembershipWaiters();
  let answer: readonly number[] | undefined;
  const change = waiters.wait(7).then(({ voters }) => (answer = voters));
  for (const earlier of [committed(6, [1]), committed(7, [1, 2], [1])]) {
    waiters.noteCommitted(earlier);
    await Promise.resolve();
    expect(answer).toBeUndefined();
  }
  waiters.noteCommitted(committed(8, [1, 2]));
  expect(await change).toEqual([1, 2]);
});
