import type { Copy } from "./copy.ts";
import type { Deployment } from "./deployment.ts";

const HOUR_MS = 3_600_000;
/** How much too late a key may expire, which allows for elections and slow answers. */
const LATE_MS_MAX = 3_000;
/** How much too early a key may expire, because clocks are read in whole milliseconds. */
const EARLY_MS_MAX = 5;
const LONG_TTL_MS = 200 * HOUR_MS;
/** The leader reads the wall clocks of all nodes within this time. */
const RECORDED_MS = 3_000;
/**
 * How far a wall clock must be set forward so that the leader is sure to notice. The leader records each member's
 * clock, but ignores a change of up to 50 ms as drift.
 */
const NOTICED_STEP_MS = 1_000;

/** Controls the wall clocks of the instances, of which at most one is wrong at any moment. */
class WallClocks {
  /** The largest error of a wall clock since the last call of `forget`. */
  errorMsMax = 0;
  /** The instances that have had a wrong clock since the last call of `forget`. */
  readonly everWrong = new Set<Copy>();
  readonly #deployment: Deployment;
  #wrong: { readonly copy: Copy; readonly byMs: number } | undefined;

  /**
   * Sets all clocks to the same time, because simulated machines begin minutes apart. The leader must record each of
   * these changes. Otherwise several clocks would differ from its record, and this check allows only one wrong clock.
   */
  constructor(deployment: Deployment) {
    this.#deployment = deployment;
    const { nowUs } = deployment.world.time;
    const clocks = deployment.copies.map(({ machine }) => machine.machineClock);
    const rightMs = Math.max(...clocks.map((clock) => clock.wallMs(nowUs))) + NOTICED_STEP_MS;
    for (const clock of clocks) clock.jumpWall(rightMs - clock.wallMs(nowUs));
  }

  /** Corrects the wall clock that is wrong, and then usually sets a random instance's clock to a wrong time. */
  change(): void {
    const { random, copies } = this.#deployment;
    // A clock that was behind is mostly followed by one that is ahead, as that is easily mistaken for elapsed time.
    const signs = (this.#wrong?.byMs ?? 0) < 0 ? [1, 1, 1, -1, 0] : [-1, -1, 1, 0];
    this.correct();
    const [copy, byMs] = [random.pick(copies), random.pick(signs) * random.pick([60_000, HOUR_MS, 8_760 * HOUR_MS])];
    copy.machine.machineClock.jumpWall(byMs);
    this.#wrong = byMs === 0 ? undefined : { copy, byMs };
    this.#noteWrong();
  }

  correct(): void {
    this.#wrong?.copy.machine.machineClock.jumpWall(-this.#wrong.byMs);
    this.#wrong = undefined;
  }

  forget(): void {
    this.errorMsMax = 0;
    this.everWrong.clear();
    this.#noteWrong();
  }

  #noteWrong(): void {
    if (this.#wrong === undefined) return;
    this.errorMsMax = Math.max(this.errorMsMax, Math.abs(this.#wrong.byMs));
    this.everWrong.add(this.#wrong.copy);
  }
}

/**
 * Checks that keys expire on time across two outages, in which the leader or all instances stop while single wall
 * clocks are wrong. A key must never expire early, and not much late. This comes last in a run, because documents hold
 * back the entries of an instance whose clock is wrong.
 */
export async function passDowntime(deployment: Deployment): Promise<void> {
  const clocks = new WallClocks(deployment);
  await deployment.pass(RECORDED_MS);
  await passSuspend(deployment);
  for (const name of ["first", "second"]) {
    await deployment.pass(RECORDED_MS);
    clocks.forget();
    await passOutage(deployment, clocks, `time/${name}`);
    await deployment.votersRun();
  }
  deployment.count("downtimes");
}

/** Checks that a suspend of all instances, which only their wall clocks show, counts for the keys written before it. */
async function passSuspend(deployment: Deployment): Promise<void> {
  const put = (key: string) => deployment.use("liveness", ({ client }) => client.put(key, "", { ttlMs: HOUR_MS }));
  await put("time/before");
  for (const { machine } of deployment.copies) machine.machineClock.jumpWall(2 * HOUR_MS);
  await put("time/after");
  await deployment.use("time", async ({ client }) => {
    deployment.expect("time", !(await client.has("time/before")), "a key has outlived a suspend");
    deployment.expect("time", await client.has("time/after"), "a suspend has ended a later key");
  });
}

async function passOutage(deployment: Deployment, clocks: WallClocks, prefix: string): Promise<void> {
  const { world, random, copies } = deployment;
  const nowMs = (): number => world.time.nowUs / 1_000;
  const isAllOff = random.below(3) > 0;
  const offMs = isAllOff ? random.pick([10_000, HOUR_MS, 48 * HOUR_MS]) : 10_000;
  const written = await deployment.use("liveness", async ({ client }) => {
    await client.put(`${prefix}/short`, "", { ttlMs: offMs - LATE_MS_MAX });
    const fromMs = nowMs();
    await client.put(`${prefix}/long`, "", { ttlMs: LONG_TTL_MS });
    return { fromMs, toMs: nowMs() };
  });
  await deployment.pass(2_000);
  if (random.below(3) > 0) clocks.change();
  await deployment.pass(random.below(RECORDED_MS));
  const stopped = isAllOff ? copies : copies.filter(({ machine }) => machine === world.leader);
  const how = random.pick(["close", "killed"] as const);
  const voters = copies.filter(({ machine }) => deployment.voters.includes(machine.nodeId));
  // Closing instances hand leadership over. If only two voters are left then and their clocks disagree, they may be
  // unable to tell which clock is right.
  const mayElectInDoubt = how === "close" && clocks.everWrong.size > 0;
  deployment.isHealthy = false;
  await deployment.stop(stopped, how);
  if (isAllOff && random.below(3) === 0) {
    clocks.correct();
    await interruptElection(deployment, voters);
  }
  if (random.below(3) > 0) clocks.change();
  const isInDoubt = isAllOff && (mayElectInDoubt || clocks.everWrong.size > 1);
  const lateMsMax = LATE_MS_MAX + (isInDoubt ? clocks.errorMsMax : 0);
  await deployment.pass(offMs);
  for (const copy of stopped) deployment.start(copy);
  await deployment.ready();
  await deployment.use("time", async ({ client }) => {
    const isRead = !isInDoubt && (await client.get(`${prefix}/short`)) !== undefined;
    deployment.expect("time", !isRead, "a key is read after its time");
    const askedMs = nowMs();
    const passedMs = LONG_TTL_MS - ((await client.ttl(`${prefix}/long`)) ?? 0);
    const [earlyMs, lateMs] = [passedMs - (nowMs() - written.fromMs), askedMs - written.toMs - passedMs];
    deployment.expect("time", earlyMs <= EARLY_MS_MAX, `a key expires ${earlyMs} ms early`);
    deployment.expect("time", lateMs <= lateMsMax, `a key expires ${lateMs} ms late`);
  });
}

/**
 * Leaves the logs compacted up to a term that has no command. For that, only a bare majority starts, with clocks that
 * disagree, so that the leader waits for a further voter before it writes. The nodes are killed during that wait.
 */
async function interruptElection(deployment: Deployment, voters: readonly Copy[]): Promise<void> {
  const { world, random } = deployment;
  const started = random.shuffled(voters).slice(0, Math.floor(voters.length / 2) + 1);
  const { machineClock } = random.pick(started).machine;
  const faultPoint = globalThis.aspenFaultPoint;
  machineClock.jumpWall(8_760 * HOUR_MS);
  globalThis.aspenFaultPoint = (name) => name === "raft/compact-now";
  try {
    // This is repeated for three terms, because a compaction may leave the newest entries in the log.
    for (let terms = 0; terms < 3; terms += 1) {
      for (const copy of started) deployment.start(copy);
      await deployment.until("liveness", () =>
        world.leader === undefined ? "a majority elects no leader" : undefined,
      );
      await deployment.pass(1_000);
      await deployment.stop(started, "killed");
    }
  } finally {
    globalThis.aspenFaultPoint = faultPoint;
  }
  machineClock.jumpWall(-8_760 * HOUR_MS);
}
