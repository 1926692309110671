/** The clients of a run of expiry: one that writes bursts, callers at each node, a holder of leases, a watcher and listers. */
import type { AspenClient } from "@aspenjs/client";
import { limits, type Revision } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import {
  ignoreAspenErrors,
  type SimulatedClient,
  type SimulatedNode,
  type WatchOrder,
  type World,
} from "@aspenjs/simulation/internal";
import { CALLS, keepAlive, put, putAll, type StartedCall } from "./calls.ts";
import { isStale, type AnsweredCall } from "./check-calls.ts";
import type { Lifetimes } from "./lifetimes.ts";
import { Listing } from "./listing.ts";

/** Keys that are written at one moment and are due together. They form groups, each with a prefix of its own. */
export interface Burst {
  readonly prefix: string;
  readonly groupCount: number;
  readonly startMs: number;
  readonly dueMs: number;
}

export const CIRCUMSTANCES = {
  leader: "at a leader",
  follower: "at a follower",
  outage: "while all nodes were down",
  election: "while a leader was elected",
  backlog: "among 100 or more",
  wrongClock: "while a clock was wrong",
} as const;

export const GROUP_KEYS = 10;
const BACKLOG_KEYS = 100;
/** A group of keys that are written all the time with short times to live, and so expire one by one. */
const SESSIONS = "sessions/";
const TTL_MS_MAX = 400;
const OPEN_CALLS_MAX = 12;
/** Calls are frequent from just before a burst is due until its keys are gone, and rare otherwise. */
const THINK_MS_MAX = { busy: 30, calm: 250 };
/** One of this many calls is followed at once by a `stale` get of its key. */
const STALE_SHARE = 5;
const RETRY_MS = 100;
const NAMES = Object.keys(CALLS) as (keyof typeof CALLS)[];
const encoder = new TextEncoder();

export class ExpiryLoad {
  readonly calls: AnsweredCall[] = [];
  readonly listings: Listing[] = [];
  /** The watcher has received everything up to this revision. */
  watchedRevision: Revision = 0;
  openCallCount = 0;
  isClockWrong = false;
  isStopped = false;
  readonly #world: World;
  readonly #lifetimes: Lifetimes;
  readonly #bursts: readonly Burst[];
  readonly #count: (event: string) => void;
  #knownRevision: Revision = 0;
  #valueCount = 0;

  constructor(world: World, lifetimes: Lifetimes, bursts: readonly Burst[], count: (event: string) => void) {
    this.#world = world;
    this.#lifetimes = lifetimes;
    this.#bursts = bursts;
    this.#count = count;
  }

  start(watchOrder: WatchOrder): void {
    const nodes = [...this.#world.nodes.values()];
    for (const node of nodes) this.#run(`caller-${node.nodeId}`, node, (actor) => this.#call(actor));
    // Only a client without a nearest node reads with witnesses.
    this.#run("caller", undefined, (actor) => this.#call(actor));
    this.#run("writer", undefined, (actor) => this.#writeBursts(actor));
    this.#run("holder", undefined, (actor) => this.#holdLeases(actor));
    this.#run("watcher", nodes.at(-1), (actor) => this.#watch(actor, watchOrder));
    for (const [position, { prefix, dueMs }] of this.#bursts.entries()) {
      const listing = new Listing(prefix);
      this.listings.push(listing);
      this.#run(`lister-${position}`, nodes.at(position % nodes.length), async ({ host, client, random }) => {
        await host.sleep(Math.max(0, dueMs + random.between(-50, THINK_MS_MAX.calm) - this.#nowMs));
        await listing.follow(host, client);
      });
    }
  }

  get #nowMs(): number {
    return Math.floor(this.#world.time.nowUs / 1_000);
  }

  /** The burst that was due last, or is just about to be. */
  get #burst(): Burst | undefined {
    return this.#bursts.findLast(({ dueMs }) => dueMs <= this.#nowMs + THINK_MS_MAX.calm);
  }

  /** About how many keys of that burst are left, judged by one key of each group. */
  get #leftCount(): number {
    const { prefix = "", groupCount = 0 } = this.#burst ?? {};
    const lifetimes = this.#lifetimes;
    const entries = Array.from({ length: groupCount }, (_, group) =>
      lifetimes.versionOf(`${prefix}${group}/0`, Infinity),
    );
    return GROUP_KEYS * entries.filter((entry) => entry?.version === 1 && entry.expiry !== undefined).length;
  }

  #run(name: string, nearest: SimulatedNode | undefined, program: (actor: Actor) => Promise<void>): void {
    const world = this.#world;
    const host = world.addClient(name);
    const options = nearest === undefined ? {} : { nearest: world.network.addressOf(nearest.peerId) };
    host.run(async () => {
      let client: AspenClient | undefined;
      while (client === undefined) {
        await ignoreAspenErrors(async () => (client = await host.connect(options)));
      }
      await program({ host, client, nearest, random: world.random.child(`load of ${name}`) });
    });
  }

  /** Starts calls without waiting for them, so that some begin during an outage, and some travel as a batch. */
  async #call(actor: Actor): Promise<void> {
    const { host, random } = actor;
    const open = new Set<Promise<void>>();
    while (!this.isStopped) {
      const isBusy = this.#leftCount > 0 && this.#world.leader !== undefined;
      await host.sleep(random.below(isBusy ? THINK_MS_MAX.busy : THINK_MS_MAX.calm));
      const burst = random.below(isBusy ? 4 : 2) === 0 ? undefined : this.#burst;
      const group = burst === undefined ? SESSIONS : `${burst.prefix}${random.below(burst.groupCount)}/`;
      for (let left = random.pick([1, 1, 1, 4]); left > 0 && open.size < OPEN_CALLS_MAX; left -= 1) {
        const call = this.#callOnce(actor, group, burst).then(() => void open.delete(call));
        open.add(call);
      }
    }
  }

  async #callOnce(actor: Actor, group: string, burst: Burst | undefined): Promise<void> {
    const { host, client, random } = actor;
    const name = burst === undefined && random.below(3) === 0 ? "put" : random.pick(NAMES);
    // A call on a whole burst ends the backlog, so it is rare.
    const prefix = burst !== undefined && random.below(40) === 0 ? burst.prefix : group;
    const [key, otherKey] = [group + random.below(GROUP_KEYS), group + random.below(GROUP_KEYS)];
    const { leaseId, expiry } = this.#lifetimes.versionOf(key, Infinity) ?? {};
    const ttlMs = random.between(limits.leaseTtlMsMin, TTL_MS_MAX);
    const sleep = (delayMs: number): Promise<void> => host.sleep(delayMs);
    const keys = { key, otherKey, prefix, leaseId, ownTtlMs: expiry?.ttlMs };
    const tools = { ...keys, client, random, sleep, value: this.#nextValue(), ttlMs };
    const call = CALLS[name](tools);
    if (call !== undefined) await this.#record(actor, name, call, burst);
    // The nearest node may not yet have applied what the leader has just answered.
    if (random.below(STALE_SHARE) === 0) await this.#record(actor, "stale get", CALLS["stale get"](tools), burst);
  }

  async #writeBursts(actor: Actor): Promise<void> {
    const { host, client, random } = actor;
    for (const { prefix, groupCount, startMs, dueMs } of this.#bursts) {
      await host.sleep(Math.max(0, startMs - this.#nowMs));
      const ttlMs = Math.max(limits.leaseTtlMsMin, dueMs - this.#nowMs);
      const keys = Array.from({ length: groupCount * GROUP_KEYS }, (_, position) => {
        return `${prefix}${position % groupCount}/${Math.floor(position / groupCount)}`;
      });
      // Most keys are written in transactions, which take less time to simulate.
      for (const key of keys.splice(0, random.below(100))) {
        void this.#record(actor, "put", put(client, key, this.#nextValue(), ttlMs));
      }
      while (keys.length > 0) {
        void this.#record(actor, "put", putAll(client, keys.splice(0, 500), { value: this.#nextValue(), ttlMs }));
      }
    }
  }

  /** Grants one lease after another, binds keys to it, renews it a few times, and lets it expire. */
  async #holdLeases(actor: Actor): Promise<void> {
    const { host, client, random } = actor;
    while (!this.isStopped) {
      const ttlMs = random.between(TTL_MS_MAX, 2 * TTL_MS_MAX);
      await ignoreAspenErrors(async () => {
        const { leaseId } = await client.store.write({ kind: "leaseGrant", ttlMs });
        const [key, otherKey] = [`held/${leaseId}`, `${SESSIONS}held-${leaseId}`];
        await this.#record(actor, "put", putAll(client, [key, otherKey], { value: this.#nextValue(), leaseId }));
        for (let left = random.below(4); left > 0; left -= 1) {
          await host.sleep(random.below(ttlMs));
          await this.#record(actor, "keepAlive", keepAlive(client, key, leaseId));
        }
      });
      await host.sleep(RETRY_MS);
    }
  }

  async #watch({ host, client }: Actor, watchOrder: WatchOrder): Promise<void> {
    const filter = { kind: "prefix", prefix: "" } as const;
    while (host.process.isAlive) {
      await ignoreAspenErrors(async () => {
        const request = { filter, fromRevision: this.watchedRevision + 1, withPrevious: true, progressEveryMs: 1_000 };
        for await (const batch of await client.store.watch(request)) {
          const delivery = { watcher: host.name, filter, nextRevision: this.watchedRevision + 1, batch };
          this.#world.check(watchOrder.name, () => watchOrder.onWatchDelivery(delivery));
          this.watchedRevision = batch.revision;
          this.#knownRevision = Math.max(this.#knownRevision, batch.revision);
        }
      });
      await host.sleep(RETRY_MS);
    }
  }

  /** Keeps the answer for the checker. It must be called in the turn in which the call has begun. */
  async #record({ host, nearest }: Actor, name: string, call: StartedCall, burst?: Burst): Promise<void> {
    const { trace, nodes, leader } = this.#world;
    const { reach } = call;
    const known = { knownRevision: this.#knownRevision, answeredCount: this.calls.length };
    const begun = { ...known, name, client: host.name, reach, start: this.#lifetimes.now };
    const circumstances: string[] = [];
    if (leader !== undefined && nearest?.node !== undefined) {
      circumstances.push(nearest === leader ? CIRCUMSTANCES.leader : CIRCUMSTANCES.follower);
    }
    if ([...nodes.values()].every(({ process }) => process === undefined)) circumstances.push(CIRCUMSTANCES.outage);
    if (burst !== undefined && this.#leftCount >= BACKLOG_KEYS) circumstances.push(CIRCUMSTANCES.backlog);
    if (this.isClockWrong) circumstances.push(CIRCUMSTANCES.wrongClock);
    const text = `${name} ${"keys" in reach ? reach.keys[0] : reach.prefix} from ${begun.start.atUs}`;
    this.openCallCount += 1;
    try {
      const answer = await call.answer;
      const end = this.#lifetimes.now;
      if (end.term > begun.start.term) circumstances.push(CIRCUMSTANCES.election);
      if (answer.kind === "state" && !isStale(answer)) {
        this.#knownRevision = Math.max(this.#knownRevision, answer.revision ?? 0);
      }
      this.calls.push({ ...begun, circumstances, end, answer });
      trace.note("call", host.name, `${text}: ${JSON.stringify(answer)}`);
    } catch (error) {
      if (error instanceof AspenError && error.code !== "internal") this.#count(`errors: ${error.code}`);
      else this.#world.failWith("uncaught", error, `${text}: `);
      trace.note("call", host.name, `${text}: ${String(error)}`);
    }
    this.openCallCount -= 1;
  }

  #nextValue(): Uint8Array {
    this.#valueCount += 1;
    return encoder.encode(String(this.#valueCount));
  }
}

interface Actor {
  readonly host: SimulatedClient;
  readonly client: AspenClient;
  /** The node that answers the client's reads as long as it can. */
  readonly nearest: SimulatedNode | undefined;
  readonly random: SeededRandom;
}
