import { expect, test } from "vitest";
import { Peers } from "./unregistered-servers.ts";

test("a server of release 0.4.0 is forgotten after ten seconds of silence, and then no timer runs", () => {
  const [gone, timers] = [[], []];
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, setTimer: (_, callback) => timers.push(callback) && (() => {}) };
  const pass = (ms) => {
    nowMs += ms;
    for (const callback of timers.splice(0)) callback();
  };
  const peers = new Peers(clock, (id) => gone.push(id));
  for (const id of ["silent", "alive"]) peers.noteEarlier("/", id);
  pass(6_000);
  peers.noteEarlier("/", "alive");
  pass(6_000);
  expect([[...peers.of("/")], gone]).toEqual([["alive"], ["silent"]]);
  pass(6_000);
  expect([peers.hasEarlierRelease, timers]).toEqual([false, []]);
});
