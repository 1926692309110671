import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { beforeEach, describe, expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { LeaderTerms } from "../../core/replication/leader-terms.ts";
import { NextApply } from "../../core/replication/next-apply.ts";
import { LeaseKeeper } from "./lease-keeper.ts";
import { RECONNECT_GRACE_MS, RETURN_GAP_MS, RETURN_GRACE_MS_MAX, UNRECORDED_MS_MAX } from "./lease-timing.ts";

let clock: VirtualClock;
let consensus: LoneConsensus;
let keeper: LeaseKeeper;
let terms: LeaderTerms;

const kinds = (): readonly string[] => consensus.proposed.map(({ kind }) => kind);

/** No node leads for a while. The next leader knows only what is in the log. */
async function changeLeader(outageMs = 0): Promise<void> {
  terms.setLeading(false);
  await clock.advance(outageMs);
  consensus.logClock.start();
  terms.setLeading(true);
  await clock.advance(0);
}

function remainingMs(leaseId: number): number | undefined {
  const lease = consensus.machine.lease(leaseId);
  return lease && keeper.statusOf(lease).remainingMs;
}

function grant(leaseId: number, ttlMs: number): Promise<void> {
  return consensus.apply({ kind: "leaseGrant", leaseId, ttlMs });
}

beforeEach(() => {
  clock = createVirtualClock();
  consensus = new LoneConsensus(clock);
  const { state, logClock } = consensus;
  const logger = SILENT_LOGGER;
  keeper = new LeaseKeeper({ state, logClock, clock, logger });
  terms = new LeaderTerms({ state, clock, logger, duties: [(term) => keeper.beginTerm(term)] });
});

test("a leader without leases sets no timer, and ends the lease that the next entry adds", async () => {
  const nextApply = new NextApply();
  const { state, logClock } = consensus;
  keeper = new LeaseKeeper({ state, logClock, clock, nextApply, logger: SILENT_LOGGER });
  terms.setLeading(true);
  await clock.advance(10_000);
  expect(clock.pendingTimers).toBe(0);
  await grant(1, 1_000);
  nextApply.noteApplied();
  await clock.advance(1_200);
  expect(remainingMs(1)).toBeUndefined();
});

describe("keep-alives", () => {
  test("that come together share one log entry, each lease once", async () => {
    await grant(7, 1_000);
    await grant(3, 2_000);
    terms.setLeading(true);
    const settled = Promise.allSettled([7, 3, 7, 9].map((leaseId) => keeper.keepAlive(leaseId)));
    await clock.advance(100);
    const outcomes = await settled;
    expect(consensus.proposed.filter(({ kind }) => kind === "renewLeases")).toEqual([
      { kind: "renewLeases", leaseIds: [3, 7, 9] },
    ]);
    expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "fulfilled", "fulfilled", "rejected"]);
    expect(outcomes[3]).toMatchObject({ reason: { code: "not_found" } });
    expect(outcomes[0]).toMatchObject({ value: { leaseId: 7, ttlMs: 1_000, remainingMs: 1_000 } });
  });

  test("do not wait for others when none is under way", async () => {
    await grant(1, 1_000);
    const kept = keeper.keepAlive(1);
    await clock.advance(0);
    expect(kinds()).toEqual(["renewLeases"]);
    await kept;
  });

  test("do not wait for an earlier one, unless the log is far behind", async () => {
    await grant(1, 1_000);
    const commit = Promise.withResolvers<void>();
    consensus.held = commit.promise;
    const kept = [];
    for (let turn = 0; turn < 40; turn += 1) {
      kept.push(keeper.keepAlive(1));
      await clock.advance(0);
    }
    commit.resolve();
    await clock.advance(0);
    expect(kinds()).toHaveLength(16);
    await clock.advance(10);
    expect(kinds()).toHaveLength(17);
    await Promise.all(kept);
  });

  test("on a node with many clients wait for others, for a hundredth of the shortest remaining time", async () => {
    const { state, logClock } = consensus;
    keeper = new LeaseKeeper({ state, logClock, clock, hasManyClients: () => true, logger: SILENT_LOGGER });
    await grant(1, 60_000);
    await grant(2, 1_050);
    terms.setLeading(true);
    const kept = [keeper.keepAlive(1)];
    await clock.advance(50);
    kept.push(keeper.keepAlive(2));
    await clock.advance(9);
    expect(kinds()).not.toContain("renewLeases");
    await clock.advance(1);
    expect(consensus.proposed).toContainEqual({ kind: "renewLeases", leaseIds: [1, 2] });
    await Promise.all(kept);
  });

  test("all fail when consensus rejects their entry", async () => {
    await grant(1, 1_000);
    consensus.failure = new AspenError("not_leader", "another node leads");
    const kept = Promise.allSettled([keeper.keepAlive(1), keeper.keepAlive(1)]);
    await clock.advance(100);
    for (const outcome of await kept) expect(outcome).toMatchObject({ reason: { code: "not_leader" } });
  });

  test("that wait fail when the node stops, and leave no timer", async () => {
    const kept = keeper.keepAlive(1);
    keeper.stop();
    await expect(kept).rejects.toMatchObject({ code: "shutting_down" });
    expect(clock.pendingTimers).toBe(0);
  });
});

describe("a new leader", () => {
  test("KL1, KL4: keeps the remaining time of a lease in an idle cluster, and changes no revision", async () => {
    await grant(1, 3_600_000);
    const { revision } = consensus.machine;
    await changeLeader();
    for (let change = 1; change <= 3; change += 1) {
      await clock.advance(20_500);
      const beforeMs = remainingMs(1) ?? 0;
      await changeLeader(60_000);
      expect(remainingMs(1)).toBeGreaterThanOrEqual(beforeMs);
      expect(remainingMs(1)).toBeLessThanOrEqual(beforeMs + UNRECORDED_MS_MAX);
    }
    expect(consensus.machine.revision).toBe(revision);
    expect(kinds().length).toBeLessThan(75);
  });

  test.each([
    [60_000, RECONNECT_GRACE_MS],
    [2_000, 2_000],
  ])("KL1: gives the holder of a lease of %i ms a grace of %i ms after an outage", async (ttlMs, graceMs) => {
    await grant(1, ttlMs);
    await grant(2, ttlMs);
    await changeLeader();
    await clock.advance(ttlMs - 100);
    await changeLeader(600_000);
    await clock.advance(graceMs - 100);
    const kept = keeper.keepAlive(1);
    await clock.advance(100);
    expect(await kept).toMatchObject({ leaseId: 1 });
    expect(remainingMs(2)).toBe(0);
    await clock.advance(500);
    expect([remainingMs(1) !== undefined, remainingMs(2)]).toEqual([true, undefined]);
  });

  test.each([500, 3_000])(
    "KL1, KL4: ends a lease although the leader changes every %i ms (etcd-io/etcd#9888)",
    async (termMs) => {
      const ttlMs = 10_000;
      await grant(1, ttlMs);
      while (remainingMs(1) !== undefined && clock.nowMs() < 10 * ttlMs) {
        await changeLeader();
        await clock.advance(termMs);
      }
      expect(clock.nowMs()).toBeGreaterThanOrEqual(ttlMs + RECONNECT_GRACE_MS);
      expect(clock.nowMs()).toBeLessThan(1.5 * (ttlMs + RECONNECT_GRACE_MS));
    },
  );

  /** Holders of long leases return in groups, ten times a second. @returns when the lease of an absent holder has ended */
  async function absentLeaseEndMs(holderCount: number, groupSize: number): Promise<number> {
    for (let leaseId = 2; leaseId < 2 + holderCount; leaseId += 1) await grant(leaseId, 600_000);
    await grant(1, 1_000);
    await changeLeader();
    const startMs = clock.nowMs();
    for (let next = 2; remainingMs(1) !== undefined; next += groupSize) {
      const group = Array.from({ length: groupSize }, (_, position) => 2 + ((next + position) % holderCount));
      const kept = Promise.all(group.map((leaseId) => keeper.keepAlive(leaseId)));
      await clock.advance(100);
      await kept;
    }
    return clock.nowMs() - startMs;
  }

  test.each([
    ["goes on until many holders have returned", 1_000, 10, 10_000 + RETURN_GAP_MS],
    ["hardly grows for a few holders, however often they renew", 5, 5, 1_200],
    ["has a maximum", 4_500, 7, RETURN_GRACE_MS_MAX],
  ])("KL6: gives a grace that %s", async (_name, holderCount, groupSize, endMs) => {
    expect(Math.abs((await absentLeaseEndMs(holderCount, groupSize)) - endMs)).toBeLessThanOrEqual(200);
  });

  test("KL1, KT1: begins the grace only when it can serve keep-alives", async () => {
    await grant(1, 1_000);
    consensus.failure = new AspenError("unavailable", "no quorum");
    terms.setLeading(true);
    await clock.advance(20_000);
    consensus.failure = undefined;
    await clock.advance(1_000);
    expect(remainingMs(1)).toBe(0);
    await clock.advance(2_000);
    expect(remainingMs(1)).toBeUndefined();
  });

  test("adds nothing to the log of a store without leases", async () => {
    terms.setLeading(true);
    await clock.advance(10_000);
    expect(kinds()).toEqual([]);
  });
});

describe("the leader", () => {
  test("ends leases although earlier leaders left a much later log time than it knew", async () => {
    terms.setLeading(true);
    await clock.advance(1_000);
    await consensus.apply({ kind: "leaseGrant", leaseId: 1, ttlMs: 1_000 }, 86_400_000);
    await clock.advance(900);
    expect(consensus.machine.lease(1)).toMatchObject({ deadlineMs: 86_401_000 });
    await clock.advance(1_000);
    expect(consensus.machine.lease(1)).toBeUndefined();
  });

  test("KL2: leaves a lease its whole time from the response to a keep-alive, however long consensus took", async () => {
    await grant(1, 1_000);
    terms.setLeading(true);
    await clock.advance(500);
    const commit = Promise.withResolvers<void>();
    consensus.held = commit.promise;
    const kept = keeper.keepAlive(1);
    await clock.advance(900);
    consensus.held = Promise.resolve();
    commit.resolve();
    await kept;
    const respondedMs = clock.nowMs();
    while (consensus.machine.lease(1) !== undefined) await clock.advance(10);
    expect(clock.nowMs() - respondedMs).toBeGreaterThanOrEqual(1_000);
    expect(clock.nowMs() - respondedMs).toBeLessThan(2_000);
  });

  test("KL3: proposes an end in vain for a lease that is renewed in the meantime", async () => {
    await grant(1, 1_000);
    await grant(2, 1_000);
    terms.setLeading(true);
    await clock.advance(900);
    const commit = Promise.withResolvers<void>();
    consensus.held = commit.promise;
    await clock.advance(300);
    expect(consensus.proposed.at(-1)).toEqual({ kind: "expireLeases", leaseIds: [1, 2] });
    await consensus.apply({ kind: "renewLeases", leaseIds: [2] });
    commit.resolve();
    await clock.advance(1);
    expect([consensus.machine.lease(1), consensus.machine.lease(2)?.leaseId]).toEqual([undefined, 2]);
  });

  test.each(["before", "during"])("KL7: keeps a lease whose keep-alive came %s a long pause", async (arrival) => {
    let heldTimers: (() => void)[] | undefined;
    const heldTurns: (() => void)[] = [];
    const pausable = {
      nowMs: () => clock.nowMs(),
      wallMs: () => clock.wallMs(),
      defer: (callback) => (heldTimers === undefined ? clock.defer(callback) : heldTurns.push(callback)),
      setTimer: (delayMs, callback) =>
        clock.setTimer(delayMs, () => (heldTimers === undefined ? callback() : heldTimers.push(callback))),
    };
    const deps = { state: consensus.state, logClock: consensus.logClock, clock: pausable, logger: SILENT_LOGGER };
    keeper = new LeaseKeeper(deps);
    terms = new LeaderTerms({ ...deps, duties: [(term) => keeper.beginTerm(term)] });
    await grant(1, 1_000);
    await grant(2, 1_000);
    terms.setLeading(true);
    await clock.advance(900);
    heldTimers = [];
    const early = arrival === "before" ? keeper.keepAlive(1) : undefined;
    await clock.advance(500);
    // As in Node.js, the timers fire first, and then the input is read.
    const dueTimers = heldTimers;
    heldTimers = undefined;
    for (const callback of dueTimers) callback();
    for (const callback of heldTurns) clock.defer(callback);
    const kept = Promise.allSettled([early ?? keeper.keepAlive(1)]);
    await clock.advance(100);
    expect(await kept).toMatchObject([{ value: { leaseId: 1 } }]);
    expect([remainingMs(1), remainingMs(2)]).toEqual([900, undefined]);
  });

  test("ends a lease within 50 ms of its deadline", async () => {
    terms.setLeading(true);
    await clock.advance(2_030);
    await grant(1, 1_000);
    await clock.advance(999);
    expect(remainingMs(1)).toBe(1);
    await clock.advance(50);
    expect(remainingMs(1)).toBeUndefined();
  });

  test("KL5: ends granted leases that are due together in batches, however many keys are due before them", async () => {
    await consensus.apply({ kind: "raiseWriteLevel", level: 2 });
    for (const prefix of ["a", "b", "c"]) {
      const set = (_: unknown, at: number) =>
        ({ kind: "set", key: prefix + at, value: new Uint8Array(), ttlMs: 500 }) as const;
      const success = Array.from({ length: 800 }, set);
      await consensus.apply({ kind: "transaction", compares: [], success, failure: [] });
    }
    for (let leaseId = 10_001; leaseId <= 12_401; leaseId += 1) await grant(leaseId, 1_000);
    terms.setLeading(true);
    await clock.advance(1_100);
    const batches = consensus.proposed.flatMap((action) => (action.kind === "expireLeases" ? [action.leaseIds] : []));
    expect(batches.map(({ length }) => length)).toEqual([1_000, 1_000, 401]);
    expect(batches[0]?.[0]).toBe(10_001);
    expect(consensus.machine.leases(10_000, 1)).toEqual([]);
  });

  test("ends no lease once another node leads", async () => {
    await grant(1, 1_000);
    terms.setLeading(true);
    await clock.advance(300);
    terms.setLeading(false);
    await clock.advance(10_000);
    expect(kinds()).not.toContain("expireLeases");
    expect(clock.pendingTimers).toBe(0);
  });
});

test("a leader that cannot end leases because of a lasting fault warns once", async () => {
  const warnings: string[] = [];
  const log = (level: string, message: string): void => void (level === "warn" && warnings.push(message));
  keeper = new LeaseKeeper({
    state: consensus.state,
    logClock: consensus.logClock,
    clock,
    logger: { ...SILENT_LOGGER, log },
  });
  await grant(1, 1_000);
  await changeLeader();
  consensus.failure = new AspenError("corrupt", "a row is damaged");
  await clock.advance(60_000);
  expect(warnings).toEqual(["expired leases cannot be ended yet"]);
});
