/**
 * The workers of the queue model. Their handlers act out each job's script, and check what they see against the
 * history.
 */
import type { Coordination, JobContext, JobInfo, Queue, Worker } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import type { ModelTools } from "../../model.ts";
import { FULL, type Program } from "../../program.ts";
import type { JobHistory } from "./history.ts";
import {
  ATTEMPTS,
  HUGE_STEP,
  isLive,
  LONG_SLEEPS_MS,
  RATE,
  sleepName,
  SNOOZE_MS,
  type Job,
  type Life,
  type Run,
} from "./life.ts";

const CONCURRENCY = 2;
const WORK_MS_MAX = 60;
const TIMEOUT_MS = 250;
/** How early a sleep may seem to end, because the cluster's time and its deadline are each rounded. */
const ROUNDING_MS = 2;
/** After `co.close()` is called, running job handlers get this much time before their signals abort. */
const GRACE_MS = 5_000;
const TOTAL = "effects/total";
/**
 * The error of failing handlers. Its stack is empty, because it is stored with the job, and a real stack would make the
 * run differ between machines.
 */
const FAILURE = Object.assign(new Error("the job fails"), { stack: "" });

interface Seat {
  readonly program: Program;
  readonly co: Coordination;
  readonly running: Set<Run>;
  workerId?: string | undefined;
  /** The simulated time at which `Workers.deploy` called `co.close()`. It is absent before that call. */
  deployedAtMs?: number;
}

interface Listener {
  onRun(program: Program, life: Life): void;
  /** Is called when a handler of the job first reaches its sleeps. */
  onSleep(program: Program, life: Life): void;
}

export class Workers {
  static readonly situations = [
    ...["runs while an earlier handler of it still runs", "runs again after a conflict", "told of its cancellation"],
    ...["step skipped", "step skipped after a lost lease", "step refused"],
    ...["read in a step refused", "step kept in memory", "slept", "sleep ended by a wake", "resumed in memory"],
  ];
  readonly #tools: ModelTools;
  readonly #history: JobHistory;
  readonly #listener: Listener;
  readonly #hasRateLimit: boolean;
  readonly #seats: Seat[] = [];
  readonly #announced = new Set<number | undefined>();

  constructor(tools: ModelTools, history: JobHistory, listener: Listener) {
    this.#tools = tools;
    this.#history = history;
    this.#listener = listener;
    this.#hasRateLimit = tools.random.below(3) === 0;
  }

  start(program: Program, co: Coordination, queue: Queue<Job, number>): Worker {
    const seat: Seat = { program, co, running: new Set() };
    this.#seats.push(seat);
    return queue.work((job, context) => this.#handle(seat, job, context), {
      concurrency: CONCURRENCY,
      ...program.random.pick([{}, {}, { timeoutMs: TIMEOUT_MS }]),
      ...(this.#hasRateLimit && { rateLimit: RATE }),
      onStart: ({ worker }) => void (seat.workerId = worker),
      onComplete: (info) => this.#onComplete(info),
      onError: (error, failure) => {
        // A timeout that names no job is right only if all slots are taken by handlers that ignore their signals.
        const mayTimeOut = failure !== undefined || seat.running.size === CONCURRENCY;
        if (error === FULL) return this.#tools.count("step kept in memory");
        const isMisread = failure !== undefined && AspenError.isCode(error, "invalid_request");
        if (error !== FAILURE && !isMisread && !(mayTimeOut && AspenError.isCode(error, "timeout"))) {
          program.onError(error);
        }
      },
    });
  }

  /**
   * Closes `co` while its workers still run, as a service does when it shuts down for a deploy. It notes the time, so
   * that `#checkAbort` can verify that the handlers got `GRACE_MS` to finish.
   */
  deploy(co: Coordination): Promise<void> {
    for (const seat of this.#seats) if (seat.co === co) seat.deployedAtMs ??= this.#tools.nowMs();
    return co.close();
  }

  pending(programs: readonly Program[]): string | undefined {
    const [run] = this.#seats.flatMap(({ program, running }) => (programs.includes(program) ? [...running] : []));
    return run && `${run.life.name} is ${run.life.state}, and its handler still waits for a step or its signal`;
  }

  #onComplete({ job, result }: JobInfo<Job, number>): void {
    const isStored = this.#history.lives.get(job?.number ?? 0)?.end?.run?.number === result;
    this.#tools.expect(
      isStored && !this.#announced.has(result),
      `job ${job?.number} is wrongly announced as completed`,
    );
    this.#announced.add(result);
  }

  async #handle(seat: Seat, job: Job, context: JobContext): Promise<number> {
    const { lives, runs } = this.#history;
    const life = lives.get(job.number);
    const claim = life?.claims.findLast(({ worker }) => worker === seat.workerId);
    this.#tools.expect(claim !== undefined, `job ${job.number} starts, but its worker has not claimed it`);
    if (life === undefined || claim === undefined) return 0;
    const run: Run = { number: runs.length + 1, life, claim, attempt: context.attempt };
    life.id ??= context.id;
    this.#checkStart(seat, run, context);
    runs.push(run);
    claim.lastRun = run;
    seat.running.add(run);
    context.signal.addEventListener("abort", () => this.#checkAbort(seat, run, context.signal.reason));
    this.#listener.onRun(seat.program, life);
    try {
      await this.#act(seat, run, context);
      run.end = "returned";
      return run.number;
    } catch (error) {
      throw error instanceof AspenError ? FAILURE : error;
    } finally {
      run.end ??= "threw";
      seat.running.delete(run);
    }
  }

  #checkStart(seat: Seat, { life, claim, attempt }: Run, { id, isLastAttempt }: JobContext): void {
    const { expect, count } = this.#tools;
    const { name } = life;
    const { attemptMin, attemptMax, lastRun } = claim;
    count("started", `${name}, attempt ${attempt}, worker ${claim.worker}`);
    expect(id === life.id, `${name} had the id ${life.id}, and has ${id}`);
    this.#usePermit(seat, life);
    this.#checkSlot(seat, life);
    const isCounted = attempt >= attemptMin && attempt <= attemptMax && isLastAttempt === (attempt === ATTEMPTS);
    expect(isCounted, `${name} is in attempt ${attempt}, not in ${attemptMin} to ${attemptMax}`);
    if (life.claims.some((earlier) => earlier.lastRun !== undefined && earlier.lastRun.end === undefined)) {
      count("runs while an earlier handler of it still runs", name);
    }
    if (lastRun === undefined) return;
    expect(life.job.tx === "reads" && attempt === lastRun.attempt, `${name} runs again, but no other worker had it`);
    count("runs again after a conflict", name);
  }

  #usePermit({ workerId }: Seat, { name }: Life): void {
    const { permits } = this.#history;
    permits.set(workerId, (permits.get(workerId) ?? 0) - 1);
    this.#tools.expect(!this.#hasRateLimit || (permits.get(workerId) ?? 0) >= 0, `${name} runs without a permit`);
  }

  #checkSlot({ running }: Seat, { id, name }: Life): void {
    const { expect } = this.#tools;
    expect(running.size < CONCURRENCY, `${name} runs beyond the concurrency of its worker`);
    expect(![...running].some((other) => other.life.id === id), `one worker runs ${name} twice at once`);
  }

  /** Checks that a handler may learn of the end of a sleep. */
  #checkGoingOn(seat: Seat, { life, claim }: Run): void {
    const { expect, count } = this.#tools;
    expect(
      claim.suspension !== "stored",
      `${life.name} is ${life.state}, and goes on although its worker has not ended its suspension`,
    );
    this.#checkSlot(seat, life);
    if (claim.suspension === undefined) return;
    delete claim.suspension;
    this.#usePermit(seat, life);
    count("resumed in memory", life.name);
  }

  #checkAbort({ deployedAtMs }: Seat, { life, claim, end }: Run, reason: unknown): void {
    const { expect, nowMs } = this.#tools;
    if (AspenError.isCode(reason, "timeout")) claim.isTimedOut = true;
    else if (!AspenError.isCode(reason, "shutting_down")) {
      expect(life.claim !== claim, `${life.name} is aborted, but no other worker has taken it`);
    } else if (deployedAtMs !== undefined && end === undefined) {
      const grantedMs = nowMs() - deployedAtMs;
      expect(grantedMs >= GRACE_MS - ROUNDING_MS, `${life.name} is aborted only ${grantedMs} ms after a deploy began`);
    }
  }

  async #act(seat: Seat, run: Run, context: JobContext): Promise<void> {
    const { program, co } = seat;
    const { count, ledger, riskFault } = this.#tools;
    const { effects } = this.#history;
    const { life, attempt } = run;
    const { number, failures, steps, snoozes, tx, isSlow, hasHugeStep } = life.job;
    const { signal } = context;
    // Whether to snooze is decided first, so that a wake-up can arrive between the decision and the snooze.
    const checkReady = (): boolean => (snoozes === "briefly" ? life.hasSnoozed : life.approval !== undefined);
    let isReady = checkReady();
    if (tx === "reads in a step") return this.#readInStep(run, context);
    if (tx === "reads") context.tx.add(TOTAL, 1);
    if (tx !== "unused") context.tx.add(effects + number, run.number);
    // All these handlers replace one job of a queue without workers, which must not make any of them run again (QT7).
    if (tx === "debounces") context.tx.enqueue(co.queue("debounced"), number, { id: "all", replace: "next" });
    if (life.steps.size > 0) await program.idle(WORK_MS_MAX);
    await Promise.all(steps.map((step) => this.#step(program, run, context, step)));
    // No step begins after a read through `tx`, so the read follows the job's last step (QW16).
    if (tx === "reads" && !hasHugeStep) await context.tx.get(TOTAL);
    if (life.job.sleepsMs.length > 0) {
      const since = ledger.revision;
      await this.#sleep(seat, run, context);
      // A wake during a suspension ends the sleep, and no later snooze, so the handler has to decide again.
      const hasRested = ledger.heldSince(since, (revision) => life.shownAt(revision) !== life.stateAt(revision));
      if (hasRested && this.#history.wasWokenSince(life, since)) isReady = checkReady();
    }
    if (program.random.below(6) === 0) riskFault(program, ["pause", "kill"]);
    await program.idle(WORK_MS_MAX);
    await co
      .transact(() => undefined)
      .catch((error: unknown) => {
        this.#tools.expect(
          signal.aborted,
          `a call of ${life.name} is refused while its attempt goes on: ${String(error)}`,
        );
      });
    if (isSlow && attempt === 1) await program.host.sleep(1.5 * TIMEOUT_MS);
    if (!isLive(life.state) && life.claims.at(-1) === run.claim && program.random.below(2) === 0) {
      if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
      count("told of its cancellation", life.name);
    }
    if (program.random.below(6) === 0) void context.progress(run.number);
    if (program.random.below(6) === 0) riskFault(program, ["cut", "pause", "lose-answers"]);
    if (snoozes !== "never" && !isReady) {
      run.end = "snoozed";
      context.snooze(SNOOZE_MS[snoozes]);
    }
    if (failures === "fatal") {
      run.end = "gave up";
      context.fail(FAILURE);
    }
    if (attempt <= failures) throw FAILURE;
    if (hasHugeStep) await context.step(HUGE_STEP, () => run.number);
    if (tx === "reads" && hasHugeStep) await context.tx.get(TOTAL);
    // A fault here delays the worker's acknowledgement, which is sent next, possibly until its lease has ended.
    riskFault(program, ["cut"]);
  }

  /** Awaits the job's sleeps. The run counts as ended meanwhile, because its handler may never go on. */
  async #sleep(seat: Seat, run: Run, { sleep }: JobContext): Promise<void> {
    const { expect, count, ledger, nowMs, riskFault } = this.#tools;
    const { life } = run;
    const { program, running } = seat;
    if (life.asleepSince === undefined) this.#listener.onSleep(program, life);
    if (program.random.below(4) === 0) riskFault(program, ["cut", "lose-answers"]);
    const since = (life.asleepSince ??= { atMs: nowMs(), revision: ledger.revision });
    const sleepFor = async (delayMs: number): Promise<void> => {
      const name = `the sleep of ${delayMs} ms of ${life.name}`;
      await sleep(sleepName(life.job, delayMs), delayMs).catch((error: unknown) => {
        expect(false, `${name} throws ${String(error)}`);
        throw error;
      });
      this.#checkGoingOn(seat, run);
      const earlyMs = since.atMs + delayMs - nowMs();
      expect(earlyMs > ROUNDING_MS || !LONG_SLEEPS_MS.includes(delayMs), `${name} has missed its wake`);
      if (earlyMs <= ROUNDING_MS) return count("slept", name);
      const isWoken = life.markedSleepsMs.has(delayMs) && this.#history.wasWokenSince(life, since.revision);
      expect(isWoken, `${name} ends ${earlyMs} ms early`);
      count("sleep ended by a wake", name);
    };
    run.end = "asleep";
    running.delete(run);
    await Promise.all(life.job.sleepsMs.map(sleepFor));
    delete run.end;
    running.add(run);
  }

  async #readInStep(run: Run, { step, tx, signal }: JobContext): Promise<void> {
    const { expect, count } = this.#tools;
    try {
      await step("read", () => tx.get(TOTAL).then(() => run.number));
    } catch (error) {
      if (!signal.aborted) run.end = "gave up";
      count("read in a step refused", run.life.name);
      throw error;
    }
    expect(false, `${run.life.name} has stored a read of tx, which a later run would not check`);
  }

  async #step(program: Program, run: Run, context: JobContext, step: string): Promise<void> {
    const { expect, count, riskFault } = this.#tools;
    const { life, claim } = run;
    const name = `step ${step} of ${life.name}`;
    const work = async (): Promise<number> => {
      const earlier = life.steps.get(step);
      // A stored step may run again only in a worker that has lost the job, and only if a later worker stored it.
      expect(earlier === undefined || earlier.claim.revision > claim.revision, `${name} was stored, and runs again`);
      await program.idle(WORK_MS_MAX / 3);
      if (program.random.below(6) === 0) riskFault(program, ["cut", "lose-answers"]);
      return run.number;
    };
    const result = await context.step(step, work).catch((error: unknown) => {
      expect(context.signal.aborted, `${name} fails while its attempt goes on: ${String(error)}`);
      count("step refused", name);
      throw error;
    });
    const stored = life.steps.get(step);
    expect(result === stored?.number, `${name} returns ${result}, but the stored result is ${stored?.number}`);
    if (stored !== run) count(stored?.claim.hasLostLease ? "step skipped after a lost lease" : "step skipped", name);
  }
}
