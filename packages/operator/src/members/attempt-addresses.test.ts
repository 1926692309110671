import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { attemptAddresses } from "./attempt-addresses.ts";

const [TCP, WEB_SOCKET] = ["/ip4/10.0.0.1/tcp/7600", "/ip4/10.0.0.1/tcp/8600/ws"];

test.each([
  ["answers", () => Promise.resolve(TCP), [TCP]],
  ["fails", () => Promise.reject(new Error("refused")), [TCP, WEB_SOCKET]],
  ["is silent", () => new Promise<string>(() => {}), [TCP, WEB_SOCKET]],
])("if TCP %s, the addresses tried are the expected ones", async (outcome, overTcp, expected) => {
  const clock = createVirtualClock();
  const tried: string[] = [];
  const attempts = attemptAddresses({ addresses: [WEB_SOCKET, TCP], clock, deadlineMs: 1_000 }, (address) => {
    tried.push(address);
    return address === TCP ? overTcp() : Promise.resolve(address);
  });
  const first = Promise.any(attempts);
  if (outcome === "is silent") await clock.advance(500);
  await Promise.all([first, attempts[1]]);
  expect(tried).toEqual(expected);
});
