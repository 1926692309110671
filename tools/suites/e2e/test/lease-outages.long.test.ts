/** Leases on real processes whose leaders stall, change, or all die. */
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import type { LeaseId } from "@aspenjs/kv";
import { afterAll, beforeAll, expect, test } from "vitest";
import { timeUntil } from "../src/bounded-wait.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const HOUR_MS = 3_600_000;
const TEST_MS_MAX = 180_000;

let cluster: ProcessCluster;
let client: AspenClient;

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
  client = await cluster.connect({ deadlineMs: 60_000 });
}, TEST_MS_MAX);

afterAll(() => cluster.close(), 60_000);

async function grant(ttlMs: number): Promise<LeaseId> {
  return (await client.store.write({ kind: "leaseGrant", ttlMs })).leaseId;
}

async function remainingMs(leaseId: LeaseId): Promise<number | undefined> {
  return (await client.store.getLease({ leaseId })).lease?.remainingMs;
}

test(
  "an idle cluster that is killed keeps the remaining time, and a holder can renew after the outage",
  async () => {
    const grantedMs = performance.now();
    const long = await grant(HOUR_MS);
    const short = await grant(10_000);
    await sleep(7_000);
    const nodes = [...cluster.nodes.values()];
    await Promise.all(nodes.map((node) => node.kill()));
    await sleep(3_000);
    const restartMs = performance.now();
    await Promise.all(nodes.map((node) => node.start()));
    await expect(client.store.keepLeaseAlive(short)).resolves.toMatchObject({ leaseId: short });
    const usedMs = HOUR_MS - ((await remainingMs(long)) ?? HOUR_MS);
    expect(usedMs).toBeGreaterThan(4_000);
    expect(usedMs).toBeLessThan(performance.now() - grantedMs);
    expect(restartMs - grantedMs, "the outage outlasted the short lease").toBeGreaterThan(10_000);
  },
  TEST_MS_MAX,
);

test(
  "a lease ends although the leader changes all the time",
  async () => {
    const grantedMs = performance.now();
    const leaseId = await grant(4_000);
    await timeUntil(60_000, "the lease ends", async () => {
      await client.cluster.transferLeadership();
      await sleep(800);
      return (await remainingMs(leaseId)) === undefined;
    });
    expect(performance.now() - grantedMs).toBeGreaterThan(4_000);
  },
  TEST_MS_MAX,
);

test(
  "a leader that wakes from a stall does not end a lease that the next leader has renewed",
  async () => {
    const ttlMs = 8_000;
    const leaseId = await grant(ttlMs);
    const stalled = await cluster.leader(client);
    const others = [...cluster.nodes.values()].filter((node) => node !== stalled).map(({ address }) => address);
    const holder = await cluster.connect({ ticket: cluster.ticket(others), deadlineMs: 60_000 });
    const holdFor = async (durationMs: number): Promise<void> => {
      for (const endMs = performance.now() + durationMs; performance.now() < endMs; await sleep(500)) {
        await expect(holder.store.keepLeaseAlive(leaseId)).resolves.toMatchObject({ leaseId });
      }
    };
    stalled.signal("SIGSTOP");
    await holdFor(ttlMs + 1_000).finally(() => stalled.signal("SIGCONT"));
    await holdFor(2_000);
  },
  TEST_MS_MAX,
);
