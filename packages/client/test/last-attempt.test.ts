/** The deadline of a call also ends its last attempt, so two timers are due at once. Their order must not matter. */
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import type { AspenClient } from "../src/index.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

const NO_LEADER = new AspenError("unavailable", "no leader");
const DEADLINE_MS = 300;

const CALLS = {
  get: (client: AspenClient) => client.get("a", { deadlineMs: DEADLINE_MS }),
  scan: (client: AspenClient) => client.scan("a", { deadlineMs: DEADLINE_MS }),
  put: (client: AspenClient) => client.put("a", "2", { deadlineMs: DEADLINE_MS }),
};

/** Returns the error of a call whose nodes first have no leader, and then are too late to respond. */
async function errorOf(call: (client: AspenClient) => Promise<unknown>, firstTimer: "call" | "attempt") {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  await cluster.clock.settle(client.put("a", "1"));
  const silentFromMs = cluster.clock.nowMs() + 10;
  cluster.faultOf = () => (cluster.clock.nowMs() < silentFromMs ? { refuse: NO_LEADER } : { isUnanswered: true });
  const calls = [call(client)];
  if (firstTimer === "attempt") {
    // Make the attempt's timer fire first. All calls share one deadline timer, and this aborted call makes it fire 1 ms
    // early. It is then set again for the same moment as the attempt's older timer, and so fires second.
    const aborter = new AbortController();
    calls.push(client.get("other", { deadlineMs: DEADLINE_MS - 1, signal: aborter.signal }));
    aborter.abort();
  }
  const [outcome] = await cluster.clock.settle(Promise.allSettled(calls));
  return outcome.reason;
}

test.for(Object.entries(CALLS))(
  "a %s that has found no leader is `unavailable` if its deadline cuts the last attempt short",
  async ([, call]) => {
    const expected = { code: "unavailable", details: { deadlineMs: DEADLINE_MS }, cause: { message: "no leader" } };
    expect(await errorOf(call, "call")).toMatchObject(expected);
    expect(await errorOf(call, "attempt")).toMatchObject(expected);
  },
);
