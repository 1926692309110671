/** Follows every job through the committed history, from its first key to its effect or its dead letter. */
import type { KeyValueEntry, TransactionCommand, TransactionOperation } from "@aspenjs/api";
import { stampOf } from "@aspenjs/api/internal";
import type { JobContext, Queue } from "@aspenjs/coordination";
import { textOf, type Change } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import { isNotApplied, type Program } from "../program.ts";

const JOBS = "queue/a/jobs/";
const DEAD = "queue/a/dead/";
const EFFECTS = "effects/";
const ATTEMPTS = 2;
const QUEUE_OPTIONS = { attempts: ATTEMPTS, backoff: { delayMs: 50 } };
const WORK_MS_MAX = 100;

interface Job {
  readonly number: number;
  /** Its handler throws in this many attempts. */
  readonly failures: number;
  readonly options: { readonly id?: string; readonly group?: string; readonly delayMs: number };
}

interface Life {
  readonly job: Job;
  readonly addedAtMs: number;
  claimCount: number;
  /** How many of its handlers have started and not ended. */
  handlerCount: number;
  state: "live" | "done" | "dead";
}

function jobOf(entry: KeyValueEntry): Job {
  return JSON.parse(textOf(entry).split("\n")[1] ?? "") as Job;
}

/**
 * The order within a revision. Dead letters come first, because they free an id or a group for the other changes. New
 * jobs follow in the order of their steps.
 */
function rankOf({ key }: KeyValueEntry): number {
  return key.startsWith(DEAD) ? -1 : (stampOf(key)?.position ?? 0);
}

/** The numbers of the jobs whose effects are among the steps. */
function effectsIn(steps: readonly TransactionOperation[]): number[] {
  return steps.flatMap((step) => {
    if (step.kind === "transaction") return effectsIn(step.success);
    return step.kind === "add" && step.key.startsWith(EFFECTS) ? Number(step.key.slice(EFFECTS.length)) : [];
  });
}

export class QueueModel implements Model {
  readonly prefixes = [JOBS, DEAD, EFFECTS];
  readonly situations = [
    "claimed",
    "done",
    "dead",
    "id is taken",
    "runs while an earlier handler of it still runs",
    "acknowledgement refused after the job has ended",
  ];
  readonly #tools: ModelTools;
  /** By number, in the order of their commits. */
  readonly #lives = new Map<number, Life>();
  readonly #refused: number[] = [];
  #jobCount = 0;

  constructor(tools: ModelTools) {
    this.#tools = tools;
  }

  async round(program: Program): Promise<boolean> {
    const { co, random } = program;
    const queue = co.queue<Job>("a", QUEUE_OPTIONS);
    const onError = (error: unknown, failure: unknown): void => void (failure ?? program.onError(error));
    if (random.below(10) === 0) await program.dispose("worker");
    await program.keep("worker", () =>
      queue.work((job, context) => this.#handle(program, job, context), { concurrency: 2, onError }),
    );
    return program.several([1, 1, 3], () => this.#add(program, queue));
  }

  async #add(program: Program, queue: Queue<Job>): Promise<boolean> {
    const { co, random } = program;
    const options = {
      ...random.pick([{}, {}, { id: "x" }]),
      ...random.pick([{}, {}, { group: "g" }, { group: "h" }]),
      delayMs: random.pick([0, 0, 300]),
      priority: random.below(2),
    };
    const job = { number: (this.#jobCount += 1), failures: random.pick([0, 0, 0, 1, ATTEMPTS]), options };
    try {
      const isAdded = await program.impatiently(async (how) => {
        if ("id" in options || random.below(2) === 0) return (await queue.add(job, { ...options, ...how })).isAdded;
        await co.transact((tx) => tx.enqueue(queue, job, options), how);
        return true;
      });
      if (isAdded) this.#tools.expect(this.#lives.has(job.number), `job ${job.number} is acknowledged, but not stored`);
      else {
        this.#tools.count("id is taken", job.number);
        this.#refused.push(job.number);
      }
    } catch (error) {
      if (isNotApplied(error)) this.#refused.push(job.number);
      throw error;
    }
    return true;
  }

  onCommit(changes: readonly Change[]): void {
    const { expect, count, ledger } = this.#tools;
    const ofJobs = changes.filter(({ key }) => !key.startsWith(EFFECTS));
    const left = new Set(ofJobs.flatMap(({ before }) => (before === undefined ? [] : jobOf(before).number)));
    for (const { key, after } of changes.filter((change) => change.key.startsWith(EFFECTS))) {
      const number = Number(key.slice(EFFECTS.length));
      const isOnce = textOf(after) === "1" && left.delete(number);
      expect(isOnce, `the effect of job ${number} is committed again, or without the end of the job`);
      this.#end(number, "done");
    }
    const entries = ofJobs.flatMap(({ after }) => after ?? []);
    for (const entry of entries.toSorted((a, b) => rankOf(a) - rankOf(b))) {
      const job = jobOf(entry);
      const { number, options } = job;
      const known = this.#lives.get(number);
      expect(known === undefined || left.delete(number), `job ${number} is stored twice`);
      if (known === undefined && options.id !== undefined) {
        expect(this.#firstLive("id", job) === undefined, `job ${number} is added with an id that is taken`);
      }
      const life = known ?? { job, addedAtMs: ledger.logTimeMs, claimCount: 0, handlerCount: 0, state: "live" };
      this.#lives.set(number, life);
      if (entry.key.startsWith(DEAD)) this.#end(number, "dead");
      if (!entry.key.startsWith(`${JOBS}active/`)) continue;
      life.claimCount += 1;
      count("claimed", number);
      const isNext = options.group === undefined || this.#firstLive("group", job) === life;
      expect(isNext, `job ${number} is claimed before an earlier job of its group has ended`);
    }
    expect(left.size === 0, `job ${[...left].join()} is gone without its effect`);
  }

  onFailedTransaction({ success }: TransactionCommand): void {
    const ended = effectsIn(success).filter((number) => this.#lives.get(number)?.state !== "live");
    for (const number of ended) this.#tools.count("acknowledgement refused after the job has ended", number);
  }

  pending(): string | undefined {
    const life = [...this.#lives.values()].find(({ state }) => state === "live");
    return life && `job ${life.job.number} is neither done nor dead`;
  }

  finish(): void {
    for (const number of this.#refused) {
      this.#tools.expect(!this.#lives.has(number), `job ${number} was reported as not added, but is stored`);
    }
  }

  async #handle(program: Program, { number, failures, options }: Job, { attempt, tx }: JobContext): Promise<void> {
    const { expect, count, ledger, riskFault } = this.#tools;
    const life = this.#lives.get(number);
    if (life === undefined) return expect(false, `job ${number} starts, but was never stored`);
    const { addedAtMs, claimCount } = life;
    expect(ledger.logTimeMs >= addedAtMs + options.delayMs, `job ${number} starts before its delay has passed`);
    expect(attempt <= Math.min(ATTEMPTS, claimCount), `job ${number} is in attempt ${attempt}`);
    // The effect of the job before it may cause a conflict, after which the handler runs again.
    if (number % 2 === 0) await tx.get(EFFECTS + (number - 1));
    tx.add(EFFECTS + number, 1);
    if ((life.handlerCount += 1) > 1) count("runs while an earlier handler of it still runs", number);
    if (program.random.below(6) === 0) riskFault(program, ["pause"]);
    await program.idle(WORK_MS_MAX);
    life.handlerCount -= 1;
    // The worker sends the acknowledgement next, and the network may deliver it after the lease has ended.
    if (attempt > failures) riskFault(program, ["cut"]);
    if (program.random.below(6) === 0) riskFault(program, ["cut", "pause", "lose-answers"]);
    if (attempt <= failures) throw new Error("the job fails");
  }

  #end(number: number, state: "done" | "dead"): void {
    const life = this.#lives.get(number);
    if (life === undefined) return;
    const needed = state === "dead" ? ATTEMPTS : life.job.failures + 1;
    const isRight = life.state === "live" && life.claimCount >= needed && needed <= ATTEMPTS;
    this.#tools.expect(isRight, `job ${number} is ${state} after ${life.claimCount} claims`);
    this.#tools.count(state, number);
    life.state = state;
  }

  #firstLive(option: "id" | "group", { options }: Job): Life | undefined {
    return [...this.#lives.values()].find(
      ({ job, state }) => state === "live" && job.options[option] === options[option],
    );
  }
}
