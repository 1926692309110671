import type { Deployment } from "./deployment.ts";

const HOUR_MS = 3_600_000;
/** What elections and slow answers may cost. */
const LATE_MS_MAX = 3_000;
/** Clocks are read in whole milliseconds. */
const EARLY_MS_MAX = 5;
const LONG_TTL_MS = 100 * HOUR_MS;

/**
 * One wall clock jumps, and the leader or all copies stop. Time must pass as it does outside: never early, and not much late.
 * It comes last in a run, because documents hold back the entries of a copy whose clock is wrong.
 */
export async function passDowntime(deployment: Deployment): Promise<void> {
  const { world, random, copies } = deployment;
  const nowMs = (): number => world.time.nowUs / 1_000;
  const isAllOff = random.below(3) > 0;
  const offMs = isAllOff ? random.pick([10_000, HOUR_MS, 48 * HOUR_MS]) : 10_000;
  const written = await deployment.use("liveness", async ({ client }) => {
    await client.put("time/short", "", { ttlMs: offMs - LATE_MS_MAX });
    const fromMs = nowMs();
    await client.put("time/long", "", { ttlMs: LONG_TTL_MS });
    return { fromMs, toMs: nowMs() };
  });
  await deployment.pass(2_000);
  const wrongClock = random.pick(copies).machine.machineClock;
  const jump = (): void =>
    wrongClock.jumpWall(random.pick([-1, 1, 1]) * random.pick([60_000, HOUR_MS, 8_760 * HOUR_MS]));
  if (random.below(2) === 0) jump();
  await deployment.pass(random.below(2_000));
  const stopped = isAllOff ? copies : copies.filter(({ machine }) => machine === world.leader);
  deployment.isHealthy = false;
  await deployment.stop(stopped, random.pick(["close", "killed"] as const));
  if (random.below(2) === 0) jump();
  await deployment.pass(offMs);
  for (const copy of stopped) deployment.start(copy);
  await deployment.ready();
  await deployment.use("time", async ({ client }) => {
    deployment.expect("time", (await client.get("time/short")) === undefined, "a key is read after its time");
    const askedMs = nowMs();
    const passedMs = LONG_TTL_MS - ((await client.ttl("time/long")) ?? 0);
    const [earlyMs, lateMs] = [passedMs - (nowMs() - written.fromMs), askedMs - written.toMs - passedMs];
    deployment.expect("time", earlyMs <= EARLY_MS_MAX, `a key expires ${earlyMs} ms early`);
    deployment.expect("time", lateMs <= LATE_MS_MAX, `a key expires ${lateMs} ms late`);
  });
  deployment.count("downtimes");
}
