import { MessageType } from "socket.io-adapter";
import { expect, test } from "vitest";
import { UnregisteredServers } from "./unregistered-servers.ts";

test("a server of release 0.4.0 is forgotten after ten seconds of silence, and then no timer runs", () => {
  const [gone, timers] = [[], []];
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, setTimer: (_, callback) => timers.push(callback) && (() => {}) };
  const pass = (ms) => {
    nowMs += ms;
    for (const callback of timers.splice(0)) callback();
  };
  const servers = new UnregisteredServers({ clock, send: () => {}, onGone: (id) => gone.push(id) });
  const hear = (uid) => servers.receive({ type: MessageType.HEARTBEAT, nsp: "/", uid });
  for (const id of ["silent", "alive"]) hear(id);
  pass(6_000);
  hear("alive");
  pass(6_000);
  expect([[...servers.idsIn("/")], gone]).toEqual([["alive"], ["silent"]]);
  pass(6_000);
  expect([[...servers.idsIn("/")], gone, timers]).toEqual([[], ["silent", "alive"], []]);
});
