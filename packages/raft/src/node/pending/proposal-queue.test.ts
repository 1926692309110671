import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
import { ProposalQueue } from "./proposal-queue.ts";

/** A write is under way, whose last entry is 5. */
function queueBehindWrite(tokens: readonly number[] = [1, 2]) {
  const clock = createVirtualClock();
  let dueCount = 0;
  const queue = new ProposalQueue(
    clock,
    () => void (dueCount += 1),
    () => 0,
  );
  const push = (token: number, byteLength = 10) => {
    queue.push(token, new Uint8Array(byteLength));
  };
  const take = (applied: number) => queue.take(applied).map(({ token }) => token);
  for (const token of tokens) push(token);
  expect(take(3)).toEqual(tokens);
  queue.notePlaced(5);
  return { clock, queue, push, take, dueCount: () => dueCount };
}

test("commands wait until the write before them is applied and its callers have sent their next ones", () => {
  const { queue, push, take } = queueBehindWrite();
  push(3);
  expect(take(4)).toEqual([]);
  queue.noteApplied(5);
  push(4);
  expect(take(5)).toEqual([]);
  push(5);
  expect([take(5), take(5)]).toEqual([[3, 4, 5], []]);
});

test("a command gets its bytes when it leaves, and not before", async () => {
  const { clock, queue } = queueBehindWrite();
  const seal = () => new Uint8Array([clock.nowMs()]);
  queue.push(3, { byteLength: limits.heldBytesMax, seal });
  await clock.advance(7);
  expect(queue.take(4)).toEqual([{ token: 3, payload: { kind: "command", command: new Uint8Array([7]) } }]);
});

test("callers that send nothing more are not waited for", async () => {
  const { clock, queue, push, take, dueCount } = queueBehindWrite();
  push(3);
  queue.noteApplied(5);
  expect(take(5)).toEqual([]);
  await clock.advance(limits.gatherMsMax);
  expect([dueCount(), take(5)]).toEqual([1, [3]]);
});

test("a single caller waits for nothing", () => {
  const { queue, push, take } = queueBehindWrite([1]);
  queue.noteApplied(5);
  push(2);
  expect(take(5)).toEqual([2]);
});

test("a slow write holds the commands behind it for a short time only", async () => {
  const { clock, push, take, dueCount } = queueBehindWrite();
  push(3);
  push(4);
  expect(take(4)).toEqual([]);
  await clock.advance(limits.holdMsMax - 1);
  expect([take(4), dueCount()]).toEqual([[], 0]);
  await clock.advance(1);
  expect([dueCount(), take(4)]).toEqual([1, [3, 4]]);
});

test("many bytes wait for nothing", () => {
  const { push, take } = queueBehindWrite();
  push(3, limits.heldBytesMax);
  expect(take(4)).toEqual([3]);
});

test("a node that no longer leads passes commands on at once, to be refused", () => {
  const { queue, push, take } = queueBehindWrite();
  queue.noteLeadershipLost();
  push(3);
  expect(take(4)).toEqual([3]);
});

const PIPELINED = { byteLength: 10, isPipelined: true, seal: () => new Uint8Array() };

test("on a lone node, a pipelined command and the next two wait for nothing, and later ones wait again", () => {
  const { queue, push } = queueBehindWrite();
  const take = () => [queue.take(4, true).length, queue.isPipelining];
  queue.push(3, PIPELINED);
  expect(take()).toEqual([1, true]);
  push(4);
  expect(take()).toEqual([1, true]);
  push(5);
  expect(take()).toEqual([1, false]);
  push(6);
  expect(take()).toEqual([0, false]);
});

test("in a cluster, a pipelined command still waits for the write that is under way", () => {
  const { queue, take } = queueBehindWrite();
  queue.push(3, PIPELINED);
  expect(take(4)).toEqual([]);
});
