import { expect, test } from "vitest";
import { termToWitness } from "./witnessed-reads.ts";

/** Node 1 leads in term 7, which began at index 10. */
function viewOf({ voters = [1, 2, 3], outgoingVoters = [], committed = 12, isLeading = true } = {}) {
  const nodes = [1, 2, 3, 4, 5].map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [] }));
  return {
    nodeId: 1,
    hardState: { term: 7 },
    committed,
    membership: { membership: { voters, outgoingVoters, learners: [], nodes } },
    leading: isLeading ? { termStart: 10 } : undefined,
  };
}

test.each([
  ["one of three voters", {}, [2], 7],
  ["no witness", {}, [], undefined],
  ["the leader itself", {}, [1], undefined],
  ["a member that does not vote", {}, [4], undefined],
  ["a peer that is no member", {}, [9], undefined],
  ["one of five voters", { voters: [1, 2, 3, 4, 5] }, [2], undefined],
  ["the same one of five voters twice", { voters: [1, 2, 3, 4, 5] }, [2, 2], undefined],
  ["two of five voters", { voters: [1, 2, 3, 4, 5] }, [2, 5], 7],
  ["one half of a joint membership", { voters: [1, 4, 5], outgoingVoters: [1, 2, 3] }, [4], undefined],
  ["both halves of a joint membership", { voters: [1, 4, 5], outgoingVoters: [1, 2, 3] }, [2, 4], 7],
  ["one of three voters, for a leader that was removed", { voters: [2, 3, 4] }, [2], undefined],
])("R14: witnesses must be a quorum with the leader: %s", (_name, changes, nodeIds, term) => {
  const witnesses = nodeIds.map((nodeId) => `peer-${nodeId}`);
  expect(termToWitness(viewOf(changes), 12, witnesses)).toBe(term);
});

test.each([
  ["a follower", { isLeading: false }, 12],
  ["a leader before its first commit", { committed: 9 }, 9],
  ["a leader that has not applied what is committed", {}, 11],
])("R14: %s needs a round", (_name, changes, applied) => {
  expect(termToWitness(viewOf(changes), applied, ["peer-2", "peer-3"])).toBeUndefined();
});
