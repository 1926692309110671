import { setImmediate } from "node:timers/promises";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { LoneLeader, type LoneLeaderDeps } from "./lone-leader.ts";

const membershipAt = (index: number, nodeCount: number) => ({
  logId: { term: 1, index },
  membership: { nodes: Array.from({ length: nodeCount }) },
});

/** A node that leads alone, and whose reads the test ends. */
function createLeader() {
  const view = { leading: { peers: [] } as { peers: unknown[] } | undefined, membership: membershipAt(1, 1) };
  const appliedState = { membership: membershipAt(1, 1) };
  const reads: PromiseWithResolvers<void>[] = [];
  const freshen = () => reads[reads.push(Promise.withResolvers()) - 1]?.promise;
  const heard: boolean[] = [];
  const deps = { raft: { view }, state: { machine: { appliedState }, freshen } } as unknown as LoneLeaderDeps;
  return { view, appliedState, reads, heard, leader: new LoneLeader(deps, (isAlone) => heard.push(isAlone)) };
}

test("KAL1: a node is alone after one read has succeeded, and tries again after a refusal", async () => {
  const { leader, reads, heard } = createLeader();
  leader.noteApplied();
  leader.noteApplied();
  reads[0]?.reject(new AspenError("unavailable", "the new leader does not serve yet"));
  await setImmediate();
  leader.noteApplied();
  expect([reads.length, heard]).toEqual([2, []]);
  reads[1]?.resolve();
  await setImmediate();
  leader.noteApplied();
  expect([reads.length, heard]).toEqual([2, [true]]);
});

test.each<[string, (node: ReturnType<typeof createLeader>) => unknown]>([
  ["does not lead", ({ view }) => (view.leading = undefined)],
  ["still sends entries to a removed member", ({ view }) => view.leading?.peers.push({})],
  ["has not applied the latest members", ({ view }) => (view.membership = membershipAt(5, 1))],
  ["has another member", (node) => (node.view.membership = node.appliedState.membership = membershipAt(5, 2))],
])("KAL1: a node that %s is not alone", (_, change) => {
  const node = createLeader();
  change(node);
  node.leader.noteApplied();
  expect(node.reads).toEqual([]);
});

test("KAL2: a read from before a change does not count, and none counts after the end", async () => {
  const { leader, reads, heard } = createLeader();
  leader.noteApplied();
  leader.noteChange();
  leader.noteApplied();
  reads[0]?.resolve();
  await setImmediate();
  expect(heard).toEqual([]);
  reads[1]?.resolve();
  await setImmediate();
  leader.end();
  leader.noteChange();
  leader.noteApplied();
  expect([reads.length, heard]).toEqual([2, [true, false]]);
});
