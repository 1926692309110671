/**
 * The models of locks, semaphores and elections. Each is a wait queue of claims (requests for the primitive) in the
 * order of their commits. A claim may be granted once all earlier claims leave room for it.
 */
import type { Hold } from "@aspenjs/coordination";
import type { KeyValueEntry } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { textOf, type Change } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import type { Program } from "../program.ts";

const WORK_MS_MAX = 100;
const PERMITS = 3;
/** The weight of an exclusive claim, and the capacity of a lock. It exceeds any number of shared holders in a run. */
const EXCLUSIVE = 1_000;
const LOCK_NAMES = ["a", "b"];

const SITUATIONS = [
  "granted",
  "waits behind another process",
  "lost while it waits",
  "guarded write committed",
  "guarded write refused",
  "guarded write refused after that of a later holder",
];
const CONCURRENT_SITUATIONS = [...SITUATIONS, "waits behind its own process", "held twice in one process"];

interface Claim {
  readonly weight: number;
  /** The name of the program that made the claim. */
  readonly label: string;
  readonly leaseId: number | undefined;
}

class WaitQueue {
  readonly prefixes: readonly string[];
  /** The fencing tokens of all claims that could rightly be granted at some revision, as earlier ones left room. */
  readonly entitled = new Set<number>();
  readonly #tools: ModelTools;
  readonly #fence: string;
  readonly #limit: number;
  /** The claims that hold or wait, by fencing token, in the order of arrival. */
  readonly #claims = new Map<number, Claim>();
  readonly #granted = new Set<number>();
  /** The fencing tokens of the holders whose guarded writes (conditional on still holding) have been committed. */
  readonly #written = new Set<number>();

  constructor(tools: ModelTools, path: string, limit: number) {
    this.#tools = tools;
    this.#fence = `fenced/${path}`;
    this.#limit = limit;
    this.prefixes = [`${path}/`, this.#fence];
  }

  readonly onCommit = (changes: readonly Change[]): void => {
    const own = changes.filter(({ key }) => this.prefixes.some((prefix) => key.startsWith(prefix)));
    for (const { key, before, after } of own) {
      if (key === this.#fence) this.#noteWrite(Number(textOf(after)));
      else if (after === undefined) this.#noteRemoval(before?.createRevision ?? 0);
      else if (before === undefined) this.#noteArrival(after);
    }
    let room = this.#limit;
    for (const [token, { weight }] of this.#claims) if ((room -= weight) >= 0) this.entitled.add(token);
    if (!this.entitled.has(this.#tools.ledger.revision)) this.#countWaiter();
  };

  /**
   * Checks a granted hold, and then acts as a careless holder: it attempts a guarded write even if it has lost the
   * hold.
   */
  async use(program: Program, hold: Hold): Promise<void> {
    const { expect, count, riskFault, linger } = this.#tools;
    const { token } = hold;
    count("granted", token);
    expect(this.entitled.has(token), `${program.name} holds with token ${token}, but earlier claims leave no room`);
    expect(!this.#granted.has(token), `token ${token} is granted twice`);
    if (this.#holders().includes(program.name)) count("held twice in one process", token);
    this.#granted.add(token);
    // Some holds end at once, because only such a hold is handed directly to a waiter of the same process.
    if (program.random.below(4) === 0) return;
    riskFault(program, ["pause", "pause", "pause", "cut"]);
    if (program.random.below(3) > 0) await linger(program);
    await program.idle(WORK_MS_MAX);
    if (hold.isHeld) expect(this.#claims.has(token), `token ${token} is reported as held, but its claim is gone`);
    await this.#write(program, hold);
  }

  async useAndRelease(program: Program, hold: Hold | undefined): Promise<boolean> {
    if (hold === undefined) return false;
    try {
      await this.use(program, hold);
    } finally {
      await hold.release();
    }
    return true;
  }

  async #write(program: Program, { token, guard }: Hold): Promise<void> {
    const { expect, count } = this.#tools;
    try {
      await program.co.transact((tx) => tx.put(this.#fence, String(token)), { guard });
    } catch (error) {
      if (!AspenError.isCode(error, "conflict")) throw error;
      const isRight = !this.#claims.has(token) && !this.#written.has(token);
      expect(isRight, `the guard of token ${token} is refused, but its claim exists or its write is committed`);
      count("guarded write refused", token);
      if (Math.max(...this.#written) > token) count("guarded write refused after that of a later holder", token);
      throw error;
    }
    expect(this.#written.has(token), `the write with the guard of token ${token} has returned, but is not committed`);
  }

  #noteWrite(token: number): void {
    const holds = this.#claims.has(token) && this.entitled.has(token);
    this.#tools.expect(holds, `a write with the guard of token ${token} is committed, which does not hold`);
    this.#tools.count("guarded write committed", token);
    this.#written.add(token);
  }

  #noteArrival(entry: KeyValueEntry): void {
    const { createRevision: token, leaseId } = entry;
    const { isShared, permits, label } = JSON.parse(textOf(entry)) as { isShared?: true; permits?: number } & Claim;
    this.#tools.expect(!this.#claims.has(token), `two claims have the token ${token}`);
    this.#claims.set(token, { weight: isShared === true ? 1 : (permits ?? EXCLUSIVE), label, leaseId });
  }

  #noteRemoval(token: number): void {
    const { ledger, count } = this.#tools;
    const hasLease = ledger.leaseIds.includes(this.#claims.get(token)?.leaseId ?? 0);
    if (!hasLease && !this.entitled.has(token)) count("lost while it waits", token);
    this.#claims.delete(token);
  }

  /** Counts whether the claim that has just arrived waits behind its own process or behind another one. */
  #countWaiter(): void {
    const { ledger, count } = this.#tools;
    const claim = this.#claims.get(ledger.revision);
    if (claim === undefined) return;
    const isOwn = [...this.#claims.values()].at(-2)?.label === claim.label;
    count(isOwn ? "waits behind its own process" : "waits behind another process", ledger.revision);
  }

  /** The programs that were granted a claim which still exists. */
  #holders(): string[] {
    return [...this.#claims].flatMap(([token, { label }]) => (this.#granted.has(token) ? label : []));
  }
}

export function lockModel(tools: ModelTools): Model {
  const locks = LOCK_NAMES.map((name) => ({ name, waitQueue: new WaitQueue(tools, `lock/${name}`, EXCLUSIVE) }));
  const round = (program: Program): Promise<boolean> =>
    program.several([1, 1, 3, 4], async () => {
      const { co, random } = program;
      const { name, waitQueue } = random.pick(locks);
      const mode = random.pick(["exclusive", "exclusive", "shared"] as const);
      const method = random.pick(["lock", "lock", "lock", "tryLock"] as const);
      return waitQueue.useAndRelease(program, await program.impatiently((how) => co[method](name, { ...how, mode })));
    });
  return {
    prefixes: locks.flatMap(({ waitQueue }) => waitQueue.prefixes),
    situations: [...CONCURRENT_SITUATIONS, "calls share a transaction"],
    onCommit(changes) {
      const isJoin = changes.some(({ key, after }) => key.startsWith("lock/") && after !== undefined);
      if (isJoin && changes.length > 1) tools.count("calls share a transaction");
      for (const { waitQueue } of locks) waitQueue.onCommit(changes);
    },
    round,
  };
}

export function semaphoreModel(tools: ModelTools): Model {
  const waitQueue = new WaitQueue(tools, "semaphore/a", PERMITS);
  const round = (program: Program): Promise<boolean> =>
    program.several([1, 1, 3], async () => {
      const semaphore = program.co.semaphore("a", { limit: PERMITS });
      const permits = program.random.pick([1, 1, 2, PERMITS]);
      const method = program.random.pick(["acquire", "acquire", "tryAcquire"] as const);
      return waitQueue.useAndRelease(
        program,
        await program.impatiently((how) => semaphore[method]({ ...how, permits })),
      );
    });
  return { prefixes: waitQueue.prefixes, situations: CONCURRENT_SITUATIONS, onCommit: waitQueue.onCommit, round };
}

export function electionModel(tools: ModelTools): Model {
  const waitQueue = new WaitQueue(tools, "election/a", EXCLUSIVE);
  /** The token of the leader that each program has seen last; `undefined` for none. */
  const seen = new Map<Program, number | undefined>();
  const observe = (program: Program): AsyncDisposable => {
    const leaders = program.co.election("a").observe();
    program.host.run(async () => {
      let highest = 0;
      for await (const leader of leaders) {
        seen.set(program, leader?.token);
        if (leader === undefined) continue;
        const { token, value, label } = leader;
        const isRight = token > highest && waitQueue.entitled.has(token) && value === label;
        tools.expect(isRight, `${program.name} observes the leader with token ${token} after ${highest}`);
        tools.count("observed", token);
        highest = token;
      }
    });
    return leaders;
  };
  return {
    prefixes: waitQueue.prefixes,
    situations: [...SITUATIONS, "observed"],
    onCommit: waitQueue.onCommit,
    async round(program) {
      await program.keep("observer", () => observe(program));
      const election = program.co.election("a");
      await program.impatiently((how) => election.lead(program.name, (hold) => waitQueue.use(program, hold), how));
      return true;
    },
    pending(programs) {
      const behind = programs.find((program) => seen.get(program) !== undefined);
      return behind && `${behind.name} still observes a leader`;
    },
  };
}
