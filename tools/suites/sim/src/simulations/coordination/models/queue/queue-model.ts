import type { Coordination, KeepOptions, Queue } from "@aspenjs/coordination";
import type { TransactionCommand, TransactionOperation, WriteCommand } from "@aspenjs/kv";
import { ignoreAspenErrors } from "@aspenjs/simulation/internal";
import type { Change } from "../../ledger.ts";
import type { Model, ModelTools } from "../../model.ts";
import type { Program } from "../../program.ts";
import { Calls, drawJob } from "./calls.ts";
import { JobHistory } from "./history.ts";
import { ATTEMPTS, HUGE_STEP, isLive, longSleepOf, type Job, type Life } from "./life.ts";
import { RetentionCheck } from "./retention.ts";
import { Workers } from "./workers.ts";

const CALL_DELAY_MS_MAX = 80;
const WAKE_DELAY_MS_MAX = 400;
const LATE_ACKNOWLEDGEMENT = "acknowledgement refused after the job has ended";

/** The model of a job queue. Each program adds jobs, runs a worker, and makes random calls such as `cancel` on them. */
export class QueueModel implements Model {
  readonly prefixes: readonly string[];
  readonly situations: readonly string[];
  readonly #tools: ModelTools;
  readonly #name: string;
  readonly #keep: KeepOptions;
  readonly #retention: RetentionCheck;
  readonly #history: JobHistory;
  readonly #workers: Workers;
  readonly #calls = new Map<Program, Calls>();
  /** The calls that run in the background, which no `round` waits for. */
  readonly #tasks = new Set<{ readonly program: Program; readonly name: string }>();
  #jobCount = 0;
  #isEnding = false;

  constructor(tools: ModelTools, name: string, keep: KeepOptions) {
    this.#tools = tools;
    this.#name = name;
    this.#keep = keep;
    this.#retention = new RetentionCheck(tools, keep);
    this.#history = new JobHistory(tools, name, this.#retention);
    this.#workers = new Workers(tools, this.#history, {
      onRun: (program, life) => this.#onRun(program, life),
      onSleep: (program, life) => this.#onSleep(program, life),
    });
    this.prefixes = [this.#history.prefix, this.#history.effects];
    this.situations = [
      ...[JobHistory, Workers, Calls, this.#retention].flatMap(({ situations }) => situations),
      ...(keep.completed === undefined ? [] : Calls.situationsIfKept),
      LATE_ACKNOWLEDGEMENT,
    ];
  }

  async round(program: Program): Promise<boolean> {
    const { random } = program;
    const calls = this.#callsOf(program);
    const name = `worker of ${this.#name}`;
    const keepWorker = () => program.keep(name, () => this.#startWorker(program));
    const { worker, co } = await keepWorker();
    if (random.below(8) === 0) {
      const isDeploy = co !== program.co && random.below(2) === 0;
      await (isDeploy ? this.#workers.deploy(co) : worker.close(random.pick([{}, { timeoutMs: 0 }])));
      await program.dispose(name);
      await keepWorker();
    }
    const stored = this.#history.where(({ state }) => state !== "gone");
    if (stored.length > 0 && random.below(2) === 0) this.#interfere(program, random.pick(stored));
    return program.several([1, 1, 3], () => calls.add(this.#drawJob(program)).then(() => true));
  }

  onCommit(changes: readonly Change[]): void {
    this.#history.onCommit(changes);
  }

  onFailedTransaction({ success }: TransactionCommand): void {
    const ended = this.#effectsIn(success).filter(({ state }) => !isLive(state));
    for (const { name } of ended) this.#tools.count(LATE_ACKNOWLEDGEMENT, name);
  }

  pending(programs: readonly Program[]): string | undefined {
    const history = this.#history;
    const live = history.where(({ state }) => isLive(state));
    this.#isEnding = true;
    const [helper] = programs;
    if (helper === undefined) return "no program runs";
    // One program repeats the `resume` and `wake` calls that faults have interrupted.
    if (history.isPaused) this.#spawn(helper, "resume", ({ queue }) => queue.resume());
    for (const life of live) if (life.hasSnoozed) this.#approve(helper, life);
    for (const life of live) if (life.asleepSince !== undefined) this.#wakeSleep(helper, life, 1);
    if (live.length > 0) return `these never end: ${live.map(({ name, state }) => `${name} (${state})`).join(", ")}`;
    const task = [...this.#tasks].find(({ program }) => programs.includes(program));
    if (task !== undefined) return `${task.name} gets no answer`;
    const excess = this.#retention.excess(history.lives);
    // If an outage interrupts a cancellation, only the next one deletes the surplus cancelled jobs, so one is made.
    if (excess === "cancelled" && this.#keep.completed?.ageMs === undefined) {
      this.#spawn(helper, "a last cancellation", (calls) => calls.addAndCancel(this.#drawJob(helper)));
    }
    return excess === undefined ? this.#workers.pending(programs) : `too many ${excess} jobs are kept, or too old ones`;
  }

  finish(): void {
    const { expect, ledger } = this.#tools;
    const history = this.#history;
    for (const number of [...this.#calls.values()].flatMap(({ refused }) => refused)) {
      expect(!history.lives.has(number), `job ${number} was reported as not added, but is stored`);
    }
    for (const entry of ledger.under(history.prefix)) expect(history.isKept(entry), `the key ${entry.key} is left`);
  }

  #drawJob({ random }: Program): Job {
    const job = drawJob(random, (this.#jobCount += 1));
    // A queue that keeps no completed jobs rejects `once`.
    return this.#keep.completed === undefined ? { ...job, options: { ...job.options, once: false } } : job;
  }

  /**
   * Starts calls for a job whose handler has just begun, because races are likeliest during a run and just after it.
   */
  #onRun(program: Program, life: Life): void {
    this.#approve(program, life);
    if (life.crashCount > 0 || program.random.below(3) === 0) this.#interfere(program, life);
  }

  #onSleep(program: Program, life: Life): void {
    this.#wakeSleep(program, life, program.random.pick([1, WAKE_DELAY_MS_MAX]));
    if (program.random.below(3) > 0) this.#interfere(program, life);
  }

  #wakeSleep(program: Program, life: Life, delayMsMax: number): void {
    const sleep = longSleepOf(life.job);
    if (sleep === undefined || life.isSleepWoken) return;
    this.#spawn(program, `wake of ${sleep}`, async (calls) => {
      await program.idle(delayMsMax);
      await calls.wakeSleep(life, sleep);
    });
  }

  #approve(program: Program, life: Life): void {
    if (life.job.snoozes !== "until woken" || life.approval === "told") return;
    this.#spawn(program, `wake of ${life.name}`, (calls) => calls.wake(life));
  }

  #interfere(program: Program, life: Life): void {
    if (!this.#isEnding) this.#spawn(program, `a call for ${life.name}`, (calls) => calls.interfere(life));
  }

  #spawn(program: Program, name: string, call: (calls: Calls) => Promise<void>): void {
    const task = { program, name };
    this.#tasks.add(task);
    program.host.run(async () => {
      await program.idle(program.random.pick([1, CALL_DELAY_MS_MAX]));
      await ignoreAspenErrors(() => call(this.#callsOf(program)));
      this.#tasks.delete(task);
    });
  }

  /**
   * Starts a worker. Half of the workers get a `Coordination` of their own, so that it can be closed as in a deploy.
   */
  #startWorker(program: Program) {
    const co = program.random.below(2) === 0 ? program.co : program.coordinate(storesHugeStep);
    const worker = this.#workers.start(program, co, this.#queueOf(program, co));
    const dispose = async (): Promise<void> => {
      await worker.close();
      if (co !== program.co) await co.close();
    };
    return { worker, co, [Symbol.asyncDispose]: dispose };
  }

  #callsOf(program: Program): Calls {
    const calls =
      this.#calls.get(program) ?? new Calls(this.#tools, this.#history, program, () => this.#queueOf(program));
    this.#calls.set(program, calls);
    return calls;
  }

  /** Opens the queue. Once a worker has stored the option `keep`, it is often omitted, as it must still apply then. */
  #queueOf(program: Program, co: Coordination = program.co): Queue<Job, number> {
    const isStored = this.#tools.ledger.entries.has(`${this.#history.prefix}settings`);
    const keep = isStored && program.random.below(3) > 0 ? {} : this.#keep;
    return co.queue(this.#name, { attempts: ATTEMPTS, backoff: { delayMs: 50 }, keep });
  }

  /** Returns the jobs whose effects (the writes of their handlers) are among these steps of a transaction. */
  #effectsIn(steps: readonly TransactionOperation[]): Life[] {
    const { effects, lives } = this.#history;
    return steps.flatMap((step) => {
      if (step.kind === "transaction") return this.#effectsIn(step.success);
      if (step.kind !== "add" || !step.key.startsWith(effects)) return [];
      return lives.get(Number(step.key.slice(effects.length))) ?? [];
    });
  }
}

function storesHugeStep(write: WriteCommand | TransactionOperation): boolean {
  if (write.kind === "transaction") return write.success.some(storesHugeStep);
  return write.kind === "set" && write.key.endsWith(`/steps/${HUGE_STEP}`);
}
