import type { Logger } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { limits } from "../../limits.ts";
import { UnauthenticatedPeers } from "./unauthenticated-peers.ts";

function createPeers() {
  const clock = createVirtualClock();
  const disconnected: string[] = [];
  const lines: string[] = [];
  const logger: Logger = { log: (_level, message) => void lines.push(message), child: () => logger };
  const disconnect = (peerId: string) => void disconnected.push(peerId);
  return { clock, disconnected, lines, peers: new UnauthenticatedPeers({ clock, logger, disconnect }) };
}

test("one peer too many takes the place of the one that has been connected longest", () => {
  const { peers, disconnected, lines } = createPeers();
  for (let number = 1; number <= limits.unauthenticatedPeersMax; number += 1) peers.add(`peer ${number}`);
  peers.remove("peer 1");
  peers.add("in its place");
  expect(disconnected).toEqual([]);
  peers.add("one too many");
  expect([disconnected, lines]).toEqual([["peer 2"], ["too many unauthenticated peers"]]);
});

test("a peer is disconnected when its time is over, unless it has authenticated itself", async () => {
  const { clock, peers, disconnected } = createPeers();
  peers.add("authenticates itself");
  peers.add("says nothing");
  await clock.advance(limits.unauthenticatedPeerMs - 1);
  peers.remove("authenticates itself");
  expect(disconnected).toEqual([]);
  await clock.advance(1);
  expect(disconnected).toEqual(["says nothing"]);
  expect(clock.pendingTimers).toBe(0);
});

test("a peer gets no more time by being added again, and a new timeout when it comes back", async () => {
  const { clock, peers, disconnected } = createPeers();
  peers.add("silent");
  await clock.advance(1);
  peers.add("silent");
  await clock.advance(limits.unauthenticatedPeerMs - 1);
  expect([disconnected, clock.pendingTimers]).toEqual([["silent"], 0]);
  peers.add("silent");
  expect(clock.pendingTimers).toBe(1);
});

test("clear ends all timeouts, and forgets their peers", () => {
  const { clock, peers } = createPeers();
  for (const peerId of ["a", "b"]) peers.add(peerId);
  peers.clear();
  expect(clock.pendingTimers).toBe(0);
  peers.add("a");
  expect(clock.pendingTimers).toBe(1);
});

test("a peer that was added twice has no timeout left once it has authenticated itself", () => {
  const { clock, peers } = createPeers();
  for (const _ of [1, 2]) peers.add("a");
  for (const _ of [1, 2]) peers.remove("a");
  expect(clock.pendingTimers).toBe(0);
});
