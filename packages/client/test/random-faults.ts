/**
 * Writes from many callers, while nodes crash and restart, leaders change, connections break before and after a write
 * took effect, sessions expire, copies arrive twice and nodes reject requests. One seed decides everything.
 */
import type { SetResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { ratio } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import type { AspenClient } from "../src/index.ts";
import { ScriptedCluster, set, type Fault } from "./scripted-cluster.ts";

const CALLERS = 100;
const NODES = 3;

export const FAULTS = ["unavailable", "full", "not leader", "answer lost", "repeated", "slow", "unanswered"] as const;
export type FaultName = (typeof FAULTS)[number];

/** How often each disturbance happened. With it a test shows that it did not run without faults. */
export interface FaultCounts {
  readonly faults: Record<FaultName, number>;
  crashes: number;
  leaderChanges: number;
  resets: number;
  expiredSessions: number;
}

export interface WriteOutcome {
  readonly key: string;
  readonly outcome: SetResult | AspenError;
}

export interface FaultyRun {
  readonly cluster: ScriptedCluster;
  readonly outcomes: readonly WriteOutcome[];
  readonly counts: FaultCounts;
}

export interface FaultyRunOptions {
  readonly writes: number;
  readonly deadlineMs: number;
  readonly expiresSessions: boolean;
  /** Without broken connections, requests time out instead. Default: connections break. */
  readonly keepsConnections?: boolean;
}

export async function runWithFaults(seed: number, options: FaultyRunOptions): Promise<FaultyRun> {
  const cluster = await new ScriptedCluster(seed).start(NODES);
  cluster.network.setDelay({ kind: "uniform", minMs: 0, maxMs: 3 });
  const client = await cluster.connect();
  const injector = new FaultInjector(cluster, options);
  const injecting = injector.run();
  const outcomes = await cluster.clock.settle(writeAll(client, options));
  injector.stop();
  await cluster.clock.settle(injecting);
  await cluster.clock.settle(client.close());
  return { cluster, outcomes, counts: injector.counts };
}

/** Every write took effect once, and its caller got the result of that effect. */
export function expectExactlyOnce({ cluster, outcomes }: FaultyRun): void {
  for (const { key, outcome } of outcomes) {
    expect(outcome, key).toEqual({ kind: "set", revision: cluster.log.entries.get(key)?.modRevision });
    expect(cluster.log.setCounts.get(key), key).toBe(1);
  }
}

/** Callers with short deadlines may get errors, but each error says correctly whether the write may have taken effect. */
export function expectHonestOutcomes({ cluster, outcomes }: FaultyRun): Readonly<Record<string, number>> {
  const seen = { written: 0, unknown: 0, not_applied: 0 };
  for (const { key, outcome } of outcomes) {
    const count = cluster.log.setCounts.get(key) ?? 0;
    if (!(outcome instanceof AspenError)) {
      seen.written += 1;
      expect(count, key).toBe(1);
      expect(outcome.revision, key).toBe(cluster.log.entries.get(key)?.modRevision);
    } else if (outcome.details["outcome"] === "unknown") {
      seen.unknown += 1;
      expect(count, key).toBeLessThanOrEqual(1);
    } else {
      seen.not_applied += 1;
      expect(["timeout", "unavailable"], key).toContain(outcome.code);
      expect(count, key).toBe(0);
    }
  }
  return seen;
}

async function writeAll(client: AspenClient, { writes, deadlineMs }: FaultyRunOptions): Promise<WriteOutcome[]> {
  const outcomes: WriteOutcome[] = [];
  let next = 0;
  const caller = async (): Promise<void> => {
    while (next < writes) {
      const key = `key-${(next += 1)}`;
      const outcome = await client.store.write(set(key, key), { deadlineMs }).catch(aspenErrorOf);
      outcomes.push({ key, outcome });
    }
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
  return outcomes;
}

function aspenErrorOf(error: unknown): AspenError {
  if (error instanceof AspenError) return error;
  throw error;
}

class FaultInjector {
  readonly counts: FaultCounts = {
    faults: Object.fromEntries(FAULTS.map((name) => [name, 0])) as Record<FaultName, number>,
    crashes: 0,
    leaderChanges: 0,
    resets: 0,
    expiredSessions: 0,
  };
  readonly #cluster: ScriptedCluster;
  readonly #options: FaultyRunOptions;
  #isStopped = false;

  constructor(cluster: ScriptedCluster, options: FaultyRunOptions) {
    this.#cluster = cluster;
    this.#options = options;
    cluster.faultOf = ({ kind }, _nodeId, position) => this.#faultOf(kind, position);
  }

  async run(): Promise<void> {
    while (!this.#isStopped) {
      await this.#pause(5 + this.#cluster.random.below(60));
      await this.#disturb();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cluster.faultOf = () => undefined;
    this.#cluster.leader ??= 1;
  }

  async #disturb(): Promise<void> {
    const { random, log, network } = this.#cluster;
    const { expiresSessions, keepsConnections = false } = this.#options;
    const nodeId = 1 + random.below(NODES);
    switch (random.below(5)) {
      case 0:
        if (keepsConnections) return;
        this.counts.crashes += 1;
        await this.#cluster.crash(nodeId);
        await this.#pause(random.below(300));
        await this.#cluster.startNode(nodeId);
        return;
      case 1:
        this.counts.leaderChanges += 1;
        this.#cluster.leader = undefined;
        await this.#pause(random.below(100));
        this.#cluster.leader = nodeId;
        return;
      case 2:
        if (keepsConnections) return;
        this.counts.resets += 1;
        network.resetConnections("client");
        return;
      case 3:
        if (!expiresSessions) return;
        this.counts.expiredSessions += log.sessions.size;
        log.sessions.clear();
        return;
      default:
        this.#cluster.leader = nodeId;
    }
  }

  #faultOf(kind: string, position: number): Fault | undefined {
    const { random } = this.#cluster;
    if (kind === "hello" || !random.chance(ratio(1, position === 0 ? 2 : 4))) return undefined;
    const name = this.#drawFault();
    // These faults hit a whole batch, so they are drawn once for it. Otherwise hardly any batch would get its answer.
    if (position > 0 && ["answer lost", "slow", "unanswered"].includes(name)) return undefined;
    this.counts.faults[name] += 1;
    return this.#faultNamed(name);
  }

  #drawFault(): FaultName {
    const { random } = this.#cluster;
    const name = random.pick(FAULTS);
    if (name === "answer lost" && this.#options.keepsConnections === true) return "repeated";
    // An unanswered request stops its caller until the attempt times out, so it is rarer.
    if (name === "unanswered" && !random.chance(ratio(1, 2))) return "repeated";
    return name;
  }

  #faultNamed(name: FaultName): Fault {
    const { random } = this.#cluster;
    switch (name) {
      case "unavailable":
        return { refuse: new AspenError("unavailable", "no quorum") };
      case "full":
        return { refuse: new AspenError("resource_exhausted", "the node is full") };
      case "not leader":
        return { refuse: new AspenError("not_leader", "", { details: { leader: 1 + random.below(4) } }) };
      case "answer lost":
        return { loseAnswer: true };
      case "repeated":
        return { repeat: true };
      case "slow":
        return { delayMs: random.below(200) };
      case "unanswered":
        return { isUnanswered: true };
    }
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#cluster.clock.setTimer(delayMs, resolve));
  }
}
