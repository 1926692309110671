/**
 * Makes the calls that add, change and read jobs, and checks that each answer was true at some revision during its
 * call.
 */
import type { AddOptions, Queue } from "@aspenjs/coordination";
import type { Revision } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { ModelTools } from "../../model.ts";
import { isNotApplied, type Program } from "../../program.ts";
import type { Call, JobHistory } from "./history.ts";
import { ATTEMPTS, isLive, LONG_SLEEPS_MS, type Job, type Life, type State } from "./life.ts";

const PAUSE_MS_MAX = 200;
const IDS: readonly AddOptions[] = [
  { id: "x" },
  { id: "x", once: true },
  { id: "x", replace: "waiting" },
  { id: "x", replace: "always" },
];

export function drawJob(random: SeededRandom, number: number): Job {
  const longMs = random.pick(LONG_SLEEPS_MS);
  return {
    number,
    failures: random.pick([0, 0, 0, 0, 1, 1, ATTEMPTS, "fatal"] as const),
    steps: random.pick([[], [], ["a"], ["a", "b"]]),
    sleepsMs: random.below(4) === 0 ? random.pick([[100], [400, 100], [longMs], [longMs, 100]]) : [],
    snoozes: random.pick(["never", "never", "never", "never", "briefly", "until woken"] as const),
    tx: random.below(20) === 0 ? "reads in a step" : random.pick(["unused", "writes", "reads", "debounces"] as const),
    hasHugeStep: random.below(12) === 0,
    isSlow: random.below(8) === 0,
    options: {
      ...random.pick([{}, {}, random.pick(IDS)]),
      ...random.pick([{}, {}, {}, { group: "g" }, { group: "h" }]),
      delayMs: random.pick([0, 0, 300]),
      priority: random.below(2),
    },
  };
}

/** The queue calls of one program, with the checks of their answers. */
export class Calls {
  static readonly situations = [
    ...["id is taken", "replaced", "cancel: true", "cancel: false", "remove: true", "remove: false", "cleared"],
    ...["woken while it is active", "wake by name: true", "paused", "read", "result: not_found"],
  ];
  static readonly situationsIfKept = ["result: completed", "result: cancelled", "result: dead"];
  /** The numbers of jobs that were reported as not added. */
  readonly refused: number[] = [];
  readonly #tools: ModelTools;
  readonly #history: JobHistory;
  readonly #program: Program;
  readonly #openQueue: () => Queue<Job, number>;

  constructor(tools: ModelTools, history: JobHistory, program: Program, openQueue: () => Queue<Job, number>) {
    this.#openQueue = openQueue;
    this.#tools = tools;
    this.#history = history;
    this.#program = program;
  }

  get queue(): Queue<Job, number> {
    return this.#openQueue();
  }

  async add(job: Job): Promise<void> {
    const { expect, count, ledger } = this.#tools;
    const { queue } = this;
    const { co, random } = this.#program;
    const { number, options } = job;
    const since = ledger.revision;
    const send = async (how: { readonly signal: AbortSignal }) => {
      if (options.id !== undefined && random.below(3) === 0) {
        const [added] = await queue.addMany([job], () => ({ ...options, ...how }));
        return added ?? { id: undefined, isAdded: false };
      }
      if (options.id !== undefined || random.below(3) > 0) return queue.add(job, { ...options, ...how });
      await co.transact((tx) => tx.enqueue(queue, job, options), how);
      return { id: undefined, isAdded: true };
    };
    try {
      const { id, isAdded } = await (options.replace === undefined
        ? this.#program.impatiently(send)
        : this.#call({ kind: "replace", id: options.id, takesActive: options.replace === "always" }, send));
      const life = this.#history.lives.get(number);
      expect(isAdded === (life !== undefined), `job ${number} has the wrong answer isAdded: ${isAdded}`);
      if (life !== undefined) life.id ??= id;
      if (isAdded && options.replace !== undefined && this.#wasRemoved(id, since)) count("replaced", number);
      if (isAdded) return;
      // A producer cannot tell whether a claimed job has started, so any claim may block `replace: "waiting"`.
      const wasClaimed = this.#history.where((other) => other.id === id).some(({ claims }) => claims.length > 0);
      const blocks = (state: State): boolean => {
        if (options.replace !== undefined) return options.replace === "waiting" && wasClaimed && isLive(state);
        return options.once === true ? state !== "gone" : isLive(state);
      };
      expect(
        this.#held(id, since, (states) => states.some(blocks)),
        `job ${number} is refused, but its id was free`,
      );
      count("id is taken", number);
      this.refused.push(number);
    } catch (error) {
      if (isNotApplied(error)) this.refused.push(number);
      throw error;
    }
  }

  async addAndCancel(job: Job): Promise<void> {
    await this.add({ ...job, options: { id: "last", delayMs: 300 } });
    await this.#remove("cancel", "last");
  }

  /** Makes one random call that concerns the job, or the whole queue. */
  async interfere(life: Life): Promise<void> {
    const { random } = this.#program;
    const { id, state } = life;
    if (id === undefined) return;
    const reads = [() => this.#get(id), () => this.#result(id)];
    const cancel = () => this.#remove("cancel", id);
    const wake = () => this.wake(life);
    const revoke = () => this.#revokeLease(life);
    const rare = [() => this.#remove("remove", id), () => this.#pause(), () => this.#clear()];
    // A job that has lost its worker before often loses it again here, because only a third crash makes a job dead.
    if (state === "active" && life.crashCount > 0 && random.below(2) === 0) return revoke();
    // The rare calls have special code for a suspended job, so they are picked more often here.
    if (life.claim?.suspension === "stored" && random.below(3) === 0) return random.pick(rare)();
    const ofDead = [
      () => this.#call({ kind: "retry", id }, (how) => this.queue.dead.retry(id, how)),
      () => this.#call({ kind: "retry", id: undefined }, (how) => this.queue.dead.retryAll(how)),
      () => this.#call({ kind: "remove dead", id }, (how) => this.queue.dead.remove(id, how)),
    ];
    await random.pick([
      ...reads,
      ...(state === "dead" ? ofDead : [cancel, cancel, wake, revoke, revoke, random.pick(rare)]),
    ])();
  }

  /** Wakes the job. Once the call is answered it is not repeated, so a lost wake-up shows as a job that never ends. */
  async wake(life: Life): Promise<void> {
    const { expect, count, ledger } = this.#tools;
    const { id = "", name } = life;
    const since = ledger.revision;
    life.approval ??= "given";
    const isFound = await this.#call({ kind: "wake", id }, (how) => this.queue.wake(id, how));
    life.approval = "told";
    expect(
      this.#held(id, since, (states) => states.some(isLive) === isFound),
      `wake of ${name} answers ${isFound}`,
    );
    if (life.stateAt(since) === "active" && life.state === "active") count("woken while it is active", name);
  }

  /** Ends a sleep by its name. The answer is `false` if the sleep is not stored yet. */
  async wakeSleep(life: Life, sleep: string): Promise<void> {
    const { id = "", name } = life;
    if (life.isSleepWoken) return;
    const isWoken = await this.#call({ kind: "wake", id }, (how) => this.queue.wake(id, { sleep, ...how }));
    this.#tools.count(`wake by name: ${isWoken}`, name);
    life.isSleepWoken ||= isWoken;
  }

  async #remove(kind: "cancel" | "remove", id: string): Promise<void> {
    const { expect, count, ledger } = this.#tools;
    const since = ledger.revision;
    const isRemoved = await this.#call({ kind, id }, (how) => this.queue[kind](id, how));
    const isMeant = (state: State): boolean => (kind === "cancel" ? isLive(state) : state === "waiting");
    const isRight = isRemoved ? this.#wasRemoved(id, since) : this.#held(id, since, (states) => !states.some(isMeant));
    expect(isRight, `${kind} of ${id} answers ${isRemoved}`);
    count(`${kind}: ${isRemoved}`, id);
  }

  async #clear(): Promise<void> {
    const state = this.#program.random.pick(["waiting", "delayed", "active"] as const);
    const call = { kind: "clear", id: undefined, takesActive: state === "active" } as const;
    const clearedCount = await this.#call(call, (how) => this.queue.clear({ states: [state], ...how }));
    if (clearedCount > 0) this.#tools.count("cleared");
  }

  async #pause(): Promise<void> {
    await this.queue.pause();
    this.#tools.count("paused");
    await this.#program.idle(PAUSE_MS_MAX);
    await this.queue.resume();
  }

  /** Revokes the lease of the job's worker, to imitate a crash. A run is too short for many leases to expire. */
  async #revokeLease({ claim }: Life): Promise<void> {
    const leaseId = this.#tools.ledger.entries.get(`${this.#history.prefix}workers/${claim?.worker}`)?.leaseId;
    if (leaseId !== undefined) await this.#program.store.write({ kind: "leaseRevoke", leaseId });
  }

  async #get(id: string): Promise<void> {
    const { expect, count, ledger } = this.#tools;
    const since = ledger.revision;
    const info = await this.queue.get(id);
    const life = this.#history.lives.get(info?.job?.number ?? 0);
    const state = info?.state === "delayed" ? "waiting" : info?.state;
    const isRight =
      info === undefined
        ? this.#wasUnknown(id, since)
        : life?.id === id && ledger.heldSince(since, (revision) => life.shownAt(revision) === state);
    expect(isRight, `get of ${id} answers ${state} since revision ${since}`);
    expect(state !== "completed" || info?.result === life?.end?.run?.number, `get of ${id} has a wrong result`);
    count("read", id);
  }

  async #result(id: string): Promise<void> {
    const { expect, count, ledger } = this.#tools;
    const since = ledger.revision;
    try {
      const run = this.#history.runs[(await this.queue.result(id)) - 1];
      expect(run?.life.id === id && run.life.end?.run === run, `the result of ${id} is from a run that did not count`);
      count("result: completed", id);
    } catch (error) {
      if (!AspenError.isCode(error, "conflict") && !AspenError.isCode(error, "not_found")) throw error;
      const state = error.details["state"] as State | undefined;
      const isRight = state ? this.#held(id, since, (states) => states.includes(state)) : this.#wasUnknown(id, since);
      expect(isRight, `result of ${id} answers "${error.message}" since revision ${since}`);
      count(`result: ${state ?? error.code}`, id);
    }
  }

  async #call<Value>(call: Call, send: (how: { readonly signal: AbortSignal }) => Promise<Value>): Promise<Value> {
    this.#history.calls.push(call);
    this.#tools.count("calls", `${this.#program.name}: ${call.kind} ${call.id ?? "all"}`);
    const value = await this.#program.impatiently(send);
    call.answeredAt = this.#tools.ledger.revision;
    return value;
  }

  #wasRemoved(id: string | undefined, since: Revision): boolean {
    return this.#history
      .where((life) => life.id === id)
      .some(({ end, state }) => end !== undefined && end.revision > since && end.run === undefined && state !== "dead");
  }

  /** Whether, at some revision from `since` on, no job with this id was waiting or active, and one was not stored. */
  #wasUnknown(id: string, since: Revision): boolean {
    return this.#held(id, since, (states) => !states.some(isLive) && states.includes("gone"));
  }

  #held(id: string | undefined, since: Revision, isTrue: (states: readonly State[]) => boolean): boolean {
    const lives = this.#history.where((life) => life.id === id);
    return this.#tools.ledger.heldSince(since, (revision) => isTrue(lives.map((life) => life.shownAt(revision))));
  }
}
