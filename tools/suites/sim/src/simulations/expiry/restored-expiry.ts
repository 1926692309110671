/**
 * Simulates a service whose keys have times to live, and which loses its disks twice. Some keys are in a full backup, and
 * others, and touches, only in files of changes. Time passes before each restore, and one restoring instance may have a wrong
 * clock. Every answer is compared with the simulation's own time:
 *
 * - No key is missing before its time to live has passed since its last put or touch began.
 * - No key is seen more than `LATE_MS_MAX` after that time has passed since the answer to that call.
 * - No key is seen after a call has missed it, and a watch hears the end of each restored key once.
 */
import type { AspenClient } from "@aspenjs/client";
import type { KeyChange } from "@aspenjs/kv";
import { changedKey, WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import { sleep } from "@aspenjs/runtime/internal";
import type { TraceLine } from "@aspenjs/simulation";
import { ignoreAspenErrors } from "@aspenjs/simulation/internal";
import type { SuiteReport } from "../coordination/simulate-coordination.ts";
import type { Running } from "../deploys/copy.ts";
import type { Instance } from "../deploys/restores/instance.ts";
import { AFTER_CRASH_MS, AT_ONCE_MS, type RestoreRun } from "../deploys/restores/restore-run.ts";
import { awaitCleanUp, CRASHES } from "../deploys/restores/restore-steps.ts";
import { simulateRestoreRun } from "../deploys/restores/simulate-restores.ts";
import type { RaiseDelay } from "./raise-delay.ts";

/** A key that is written once, and may be touched. It ends between `endMsMin` and `endMsMax`. */
interface Token {
  readonly key: string;
  readonly ttlMs: number;
  endMsMin: number;
  endMsMax: number;
  /** When the first call that has missed the key was answered. */
  missedMs: number;
}

const RESTORE_EVENTS = {
  ended: "restores: keys that ended while no instance ran",
  survived: "restores: keys that survived",
  touched: "restores: keys that survived only by a touch",
  heard: "restores: ends that a watch heard",
  wrongClock: "restores: with a wrong clock",
  crash: "restores: after a crash",
} as const;

const PREFIX = "tokens/";
const HOUR_MS = 3_600_000;
const TOKENS_PER_PHASE = 20;
/** Clocks are compared over the network, and a change of less than this is not recorded. */
const LATE_MS_MAX = 1_000;
/** Clocks are read in whole milliseconds. */
const EARLY_MS_MAX = 5;
/** After this time, a crash loses no change. */
const STORED_MS = 5_500;
const LOOK_MS_MAX = 400;

export function simulateRestoredExpiry(
  seed: number,
  raise: RaiseDelay,
  onTraceLine: ((line: TraceLine) => void) | undefined,
): Promise<SuiteReport> {
  return simulateRestoreRun(seed, onTraceLine, (run) => new TokenRun(run).run(raise));
}

class TokenRun {
  readonly #run: RestoreRun;
  readonly #tokens: Token[] = [];
  /** How many puts have begun. A count may find their keys before they are answered and become tokens. */
  #putCount = 0;

  constructor(run: RestoreRun) {
    this.#run = run;
    run.isIdle = true;
    // A jump of a clock may bring a backup forward.
    run.model.isRegular = false;
    for (const event of Object.values(RESTORE_EVENTS)) run.counts[event] = 0;
  }

  async run(raise: RaiseDelay): Promise<void> {
    const run = this.#run;
    this.#setClocksRight();
    await run.service.startOneByOne();
    await run.serves(AT_ONCE_MS);
    raise.endWithin(run.world.time, 2 * run.model.everyMs);
    for (let round = 0; round < 2; round += 1) await this.#loseAndRestore();
  }

  async #loseAndRestore(): Promise<void> {
    const run = this.#run;
    const { random, service } = run;
    const isCrash = random.below(3) === 0;
    const offMs = random.pick([0, 10_000, 60_000, HOUR_MS]);
    const spanMs = 2 * run.model.everyMs + offMs + (isCrash ? AFTER_CRASH_MS : 10_000);
    await this.#put(spanMs);
    await run.backsUp();
    await run.until("liveness", () => (this.#isRaised ? undefined : "the write level is not raised"));
    await awaitCleanUp(run);
    await this.#put(spanMs);
    await run.pass(random.below(8_000));
    const untouchedEndsMs = await this.#touchSome();
    if (isCrash) await run.pass(STORED_MS + run.latencyMs + run.backupLatencyMs);
    await this.#use(({ client }) => this.#look(client));
    await service.loseDisks(isCrash ? random.pick(CRASHES) : "close");
    const lostMs = run.nowMs;
    await run.pass(offMs);

    this.#setClocksRight();
    const wrongMs = random.pick([0, -1, 1, 1]) * random.pick([20_000, HOUR_MS, 2_400 * HOUR_MS]);
    // The instance with the lowest node id restores, and is alone for a moment.
    const byNodeId = service.instances.toSorted((left, right) => left.machine.nodeId - right.machine.nodeId);
    const { machineClock } = random.pick([...byNodeId.slice(0, 1), random.pick(byNodeId)]).machine;
    machineClock.jumpWall(wrongMs);
    for (const instance of service.instances) this.#keepLooking(instance);
    await service.startOneByOne();
    await run.serves(AFTER_CRASH_MS);
    if (wrongMs !== 0) run.count(RESTORE_EVENTS.wrongClock);
    if (isCrash) run.count(RESTORE_EVENTS.crash);
    for (const token of this.#tokens) {
      if (token.endMsMin > lostMs && token.endMsMax < run.nowMs) run.count(RESTORE_EVENTS.ended);
      if (token.endMsMin <= run.nowMs) continue;
      run.count(
        (untouchedEndsMs.get(token) ?? Infinity) < run.nowMs ? RESTORE_EVENTS.touched : RESTORE_EVENTS.survived,
      );
    }
    await this.#watchEnds(random.between(5_000, 15_000));
    machineClock.jumpWall(-wrongMs);
  }

  #use<Value>(work: (running: Running) => Promise<Value>, instance = this.#anyInstance): Promise<Value> {
    return this.#run.use("liveness", work, instance);
  }

  get #anyInstance(): Instance {
    return this.#run.random.pick(this.#run.service.instances);
  }

  get #isRaised(): boolean {
    const machine = this.#run.world.leader?.machine;
    return machine !== undefined && writeLevelIn(machine) >= WRITE_LEVELS.deadlines;
  }

  /** Machines start with wall clocks that are up to a second apart, which a restore could not tell from time. */
  #setClocksRight(): void {
    for (const { machine } of this.#run.service.instances) {
      machine.machineClock.jumpWall(-Math.floor((machine.machineClock.localUs(0) % 1_000_000) / 1_000));
    }
  }

  /** Writes keys that end at random moments of this span. */
  async #put(spanMs: number): Promise<void> {
    const run = this.#run;
    const tokens = Array.from({ length: TOKENS_PER_PHASE }, (_, place): Token => {
      const [key, ttlMs] = [PREFIX + (this.#tokens.length + place), 1_000 + run.random.below(2 * spanMs)];
      return { key, ttlMs, endMsMin: 0, endMsMax: Infinity, missedMs: Infinity };
    });
    this.#putCount += tokens.length;
    await this.#use(({ client }) =>
      Promise.all(tokens.map((token) => this.#start(token, () => client.put(token.key, "", { ttlMs: token.ttlMs })))),
    );
    this.#tokens.push(...tokens);
  }

  /** @returns for each touched key, when it would have ended without the touch */
  async #touchSome(): Promise<ReadonlyMap<Token, number>> {
    const run = this.#run;
    const tokens = this.#tokens.filter(() => run.random.below(2) === 0);
    const endsMs = new Map(tokens.map((token) => [token, token.endMsMax]));
    await this.#use(({ client }) =>
      Promise.all(tokens.map((token) => this.#start(token, () => client.touch(token.key)))),
    );
    return endsMs;
  }

  /** Makes a call that starts the time to live of a key, unless it resolves with `false`. */
  async #start(token: Token, call: () => Promise<unknown>): Promise<void> {
    const [startMs, { endMsMax }] = [this.#run.nowMs, token];
    token.endMsMax = Infinity;
    const isStarted = (await call()) !== false;
    token.endMsMax = isStarted ? this.#run.nowMs + 1 + token.ttlMs : endMsMax;
    if (isStarted) token.endMsMin = startMs + token.ttlMs;
    else this.#judge(token, false, startMs);
  }

  /** Reads the keys from the moment at which the instance is ready, until it closes. */
  #keepLooking(instance: Instance): void {
    const look = async (running: Running): Promise<void> => {
      const { clock, random } = running.process;
      for (let left = 30; left > 0 && !running.isClosing; left -= 1) {
        await ignoreAspenErrors(() => this.#look(running.client));
        await sleep(clock, random.below(LOOK_MS_MAX));
      }
    };
    instance.onReady = (running) => void look(running);
  }

  async #look(client: AspenClient): Promise<void> {
    const run = this.#run;
    const [startMs, tokens] = [run.nowMs, [...this.#tokens]];
    const token = run.random.pick(tokens);
    const [listed, count, has] = await Promise.all([client.scan(PREFIX), client.count(PREFIX), client.has(token.key)]);
    const keys = new Set(listed.map(({ key }) => key));
    for (const each of tokens) this.#judge(each, keys.has(each.key), startMs);
    this.#judge(token, has, startMs);
    const countMin = tokens.filter(({ endMsMin }) => endMsMin - EARLY_MS_MAX > run.nowMs).length;
    run.expect("early", count >= countMin, `a count finds ${count} keys, although ${countMin} have time left`);
    const endedCount = tokens.filter(({ endMsMax }) => endMsMax + LATE_MS_MAX < startMs).length;
    const countMax = this.#putCount - endedCount;
    run.expect("overdue", count <= countMax, `a count finds ${count} keys, and not ${countMax}`);
  }

  #judge(token: Token, exists: boolean, startMs: number): void {
    const run = this.#run;
    const { key, endMsMin, endMsMax, missedMs } = token;
    if (exists) {
      run.expect("overdue", startMs <= endMsMax + LATE_MS_MAX, `${key} is seen ${startMs - endMsMax} ms late`);
      run.expect("returned", startMs <= missedMs, `${key} is seen, although it was missing at ${missedMs} ms`);
      return;
    }
    run.expect("early", run.nowMs >= endMsMin - EARLY_MS_MAX, `${key} is missing ${endMsMin - run.nowMs} ms early`);
    token.missedMs = Math.min(missedMs, run.nowMs);
  }

  /** Lists the keys and watches them for a while. Each listed key that has ended since must be heard of once. */
  async #watchEnds(durationMs: number): Promise<void> {
    const run = this.#run;
    const range = { kind: "prefix", prefix: PREFIX } as const;
    const heard = new Set<string>();
    const instance = this.#anyInstance;
    const { listed, watch } = await this.#use(async ({ client: { store } }) => {
      const { entries, revision } = await store.scan({ range });
      const opened = await store.watch({ filter: range, fromRevision: revision + 1 });
      void ignoreAspenErrors(async () => {
        for await (const { changes } of opened) for (const change of changes) this.#hear(change, heard);
      });
      return { listed: new Set(entries.map(({ key }) => key)), watch: opened };
    }, instance);
    await run.pass(durationMs);
    const isDue = ({ key, endMsMax }: Token): boolean => listed.has(key) && endMsMax + LATE_MS_MAX < run.nowMs;
    const due = this.#tokens.filter(isDue);
    await run.until("watch-order", () => {
      const unheard = due.find(({ key }) => !heard.has(key));
      return unheard && `no watch hears the end of ${unheard.key}`;
    });
    await this.#use(() => watch.close(), instance);
  }

  #hear(change: KeyChange, heard: Set<string>): void {
    const run = this.#run;
    const key = changedKey(change);
    const token = this.#tokens.find((each) => each.key === key);
    const isEnd = token !== undefined && change.kind === "delete" && !heard.has(key);
    run.expect("watch-order", isEnd, `a watch hears a ${change.kind} of ${key}, which is not its one end`);
    heard.add(key);
    if (token !== undefined) this.#judge(token, false, run.nowMs);
    run.count(RESTORE_EVENTS.heard);
  }
}
