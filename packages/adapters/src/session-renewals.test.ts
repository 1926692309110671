import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { RENEWALS_MAX, SessionRenewals } from "./session-renewals.ts";

const LIFETIME = { ttlMs: 1_010_000, slackMs: 10_000 };

function setUp() {
  const world = { nowMs: 0, wallMs: 0, count: 0, onRenewal: (): unknown => undefined };
  const restart = async () => {
    world.count += 1;
    await world.onRenewal();
    return LIFETIME.ttlMs;
  };
  const renewals = new SessionRenewals(restart, { nowMs: () => world.nowMs, wallMs: () => world.wallMs });
  /** Uses this many sessions, and returns how many of them were renewed. */
  const use = async (count = 1, firstId = 1, modRevision = 1) => {
    const before = world.count;
    for (let at = 0; at < count; at += 1) await renewals.ensure({ key: String(firstId + at), modRevision }, LIFETIME);
    return world.count - before;
  };
  return { world, use };
}

test.each([
  ["less than the slack", 0, { nowMs: 9_999, wallMs: 9_999 }],
  ["a suspension of the machine", 1, { wallMs: 10_000 }],
  ["the slack, with a clock that was set back", 1, { nowMs: 10_000, wallMs: -1e9 }],
])("after %s, a use makes %i renewals", async (_, count, clocks) => {
  const { world, use } = setUp();
  await use();
  Object.assign(world, clocks);
  expect(await use()).toBe(count);
});

test("a session that was written since its renewal is renewed again", async () => {
  const { use } = setUp();
  expect([await use(1, 1, 7), await use(1, 1, 7), await use(1, 1, 8)]).toEqual([1, 0, 1]);
});

test("a slow renewal counts from when it was sent", async () => {
  const { world, use } = setUp();
  world.onRenewal = () => (world.nowMs += 10_000);
  expect([await use(), await use()]).toEqual([1, 1]);
});

test("concurrent uses share a renewal and its failure, which is not remembered", async () => {
  const { world, use } = setUp();
  world.onRenewal = () => Promise.reject(new AspenError("unavailable", "no leader"));
  expect(await Promise.allSettled([use(), use()])).toMatchObject([{ status: "rejected" }, { status: "rejected" }]);
  world.onRenewal = () => undefined;
  await Promise.all([use(), use()]);
  expect(world.count).toBe(2);
});

test("only the sessions beyond the limit are renewed at each use, until outdated renewals make room", async () => {
  const { world, use } = setUp();
  await use(RENEWALS_MAX + 10);
  expect([await use(20_000), await use(200_000), await use(20, RENEWALS_MAX - 9)]).toEqual([0, 0, 10]);
  world.nowMs += 10_000;
  expect([await use(10, 1e6), await use(10, 1e6)]).toEqual([10, 0]);
});
