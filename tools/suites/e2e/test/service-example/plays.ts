/** What platforms do to the pods of a service. The plays only start and stop processes, and give Aspen no command. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { onTestFailed, onTestFinished } from "vitest";
import { timeUntil } from "../../src/bounded-wait.ts";
import { namespaceProblem } from "../../src/network-namespaces.ts";
import { untilBackedUp } from "../backed-up.ts";
import { Load } from "./load.ts";
import { Platform, type Pod } from "./platform.ts";
import { ProxiedUsers } from "./proxied-users.ts";
import { votersOf, withoutWaits, type Setup } from "./setups.ts";

const problem = namespaceProblem();
if (problem !== undefined) console.log(`the plays of examples/service are skipped: ${problem}`);
export const canPlay = problem === undefined;

/** The time that a scheduler takes to start a replacement. */
const SCHEDULING_MS = 2_000;
const ANSWER_MS_MAX = 90_000;

interface Weather {
  /** Whether the network fails for 10 s at the moment of the first SIGTERM. */
  readonly hasOutage?: boolean;
}

export class Service {
  readonly #platform: Platform;
  readonly #load: Load;

  /**
   * Starts the replicas on empty disks, and the load. By default, pods do not wait for proxies when they stop. That is
   * the harder case for a hand-over, which then begins during an outage, or before a replacement runs.
   */
  static async start(setup: Setup, { waitsForProxies = false } = {}): Promise<Service> {
    const service = new Service(new Platform(waitsForProxies ? setup : withoutWaits(setup)));
    await service.scaleUp(setup.replicas);
    return service;
  }

  private constructor(platform: Platform) {
    this.#platform = platform;
    this.#load = new Load(platform);
    onTestFailed(() => console.log(platform.story.join("\n")));
    onTestFinished(async () => void (await Promise.all([this.#load.stop(), platform.close()])), 120_000);
  }

  get majority(): number {
    return Math.floor(votersOf(this.#platform.setup) / 2) + 1;
  }

  async scaleUp(count: number): Promise<void> {
    await Promise.all(Array.from({ length: count }, () => this.#platform.start()));
  }

  /** Evicts the oldest pods, `atOnce` at a time. Like a disruption budget, it waits for readiness and not for their end. */
  async drain(count: number, atOnce: number, weather: Weather = {}): Promise<void> {
    const platform = this.#platform;
    await this.#replace(`a drain of ${count}, ${atOnce} at once`, count, atOnce, async (batch, retire, isFirst) => {
      if (isFirst && weather.hasOutage === true) platform.beginOutage();
      const evict = async (pod: Pod): Promise<void> => {
        const { keepsDisks } = platform.setup;
        if (keepsDisks) await platform.stop(pod);
        else retire(pod);
        await sleep(SCHEDULING_MS);
        await platform.start(keepsDisks ? pod.disk : undefined);
      };
      await Promise.all(batch.map(evict));
    });
  }

  /** Starts new pods on empty disks, and stops as many of the oldest at the moment when they are ready. */
  async surge(count: number, weather: Weather = {}): Promise<void> {
    const platform = this.#platform;
    await this.#replace(`a surge for ${count}`, count, platform.setup.surge, async (batch, retire, isFirst) => {
      await this.scaleUp(batch.length);
      if (isFirst && weather.hasOutage === true) platform.beginOutage();
      for (const pod of batch) retire(pod);
    });
  }

  /**
   * Stops all pods, the oldest first, and starts them again with their disks at new addresses.
   * @returns how long the evening took
   */
  async night(apartMs: number, weather: Weather = {}): Promise<number> {
    const platform = this.#platform;
    if (!platform.setup.keepsDisks) throw new Error(`${platform.setup.file} has no disks for a night`);
    await this.#begin(`a night, with stops ${apartMs} ms apart`);
    const pods = platform.ready;
    if (weather.hasOutage === true) platform.beginOutage();
    const startMs = performance.now();
    await Promise.all(pods.map((pod, at) => sleep(at * apartMs).then(() => platform.stop(pod))));
    const eveningMs = performance.now() - startMs;
    await Promise.all(pods.map(({ disk }) => platform.start(disk)));
    return eveningMs;
  }

  /** Waits for a backup of all writes, stops all instances, deletes their disks, and starts new ones. */
  async loseAllDisks(): Promise<void> {
    const platform = this.#platform;
    await this.#begin("the loss of all disks");
    await this.#load.stop();
    await untilBackedUp(platform.backups ?? assert.fail(`${platform.setup.file} has no backups`));
    const pods = platform.ready;
    await Promise.all(pods.map((pod) => platform.stop(pod)));
    for (const { disk } of pods) rmSync(disk, { recursive: true });
    await this.scaleUp(pods.length);
  }

  /** Expects that one worker runs a job before `event` and one after it, and then exits with 0 at SIGTERM. */
  async expectWorkerOutlasts(event: () => Promise<void>): Promise<void> {
    const worker = await this.#platform.startWorker();
    await this.#expectJob("before");
    await event();
    await this.#expectJob("after");
    await this.#platform.stop(worker);
  }

  /** Runs `deploy` while users send requests through a proxy, and expects the right answer to each. */
  async expectNoRequestLost(deploy: () => Promise<void>): Promise<void> {
    const users = await ProxiedUsers.start(this.#platform);
    try {
      await deploy();
    } finally {
      await users.stop();
    }
    assert.deepEqual(users.failures, []);
    assert.ok(users.lateConnections > 0, "the proxy has sent nothing to a deleted pod");
  }

  /** Cuts the oldest pod off, and expects that it alone is not ready until its network returns. */
  async expectUnreadyWhileCutOff(): Promise<void> {
    const platform = this.#platform;
    const [pod, ...others] = platform.ready as [Pod, ...Pod[]];
    await platform.isolate(pod, async () => {
      assert.notEqual(await platform.probe(pod), 200);
      await Promise.all([this.#untilStatus(pod, 503), ...others.map((other) => this.#untilStatus(other, 200))]);
    });
    await this.#untilStatus(pod, 200);
  }

  /** Stops the oldest pod while it is cut off, and returns its exit code. */
  async stopCutOff(): Promise<number | string> {
    const [pod] = this.#platform.ready as [Pod];
    await this.#begin("the stop of a pod that is cut off");
    await this.#platform.isolate(pod, () => this.#platform.stop(pod));
    return pod.ended;
  }

  /** Every pod has every acknowledged value, even after as many have crashed as the voters must survive. */
  async expectNothingLost(): Promise<void> {
    const [platform, load] = [this.#platform, this.#load];
    await this.#begin("the check");
    await load.stop();
    // Each pod has just acknowledged a value, so a pod in a cluster of its own would show as a loss.
    const crashing = platform.ready.slice(0, votersOf(platform.setup) - this.majority);
    await Promise.all(crashing.map((pod) => platform.kill(pod)));
    for (const pod of platform.ready) {
      let missing: readonly string[] = load.acknowledged;
      await timeUntil(ANSWER_MS_MAX, `all acknowledged values at pod ${pod.id}`, async () => {
        missing = await load.missingAt(pod, missing);
        return missing.length === 0;
      });
    }
    await this.#expectWrites("small");
  }

  /** Every pod acknowledges a large value, which the next step must not lose. */
  async #begin(step: string): Promise<void> {
    await this.#expectWrites("large");
    this.#platform.note(`== ${step}, after ${this.#load.acknowledged.length} writes`);
  }

  async #expectJob(name: string): Promise<void> {
    const [{ url }] = this.#platform.ready as [Pod];
    await timeUntil(ANSWER_MS_MAX, `the job "${name}" is added`, async () => {
      const { ok } = await fetch(`${url}/values/${name}`, { method: "PUT", body: "one two three" });
      return ok && (await fetch(`${url}/jobs/${name}`, { method: "POST" })).status === 202;
    });
    const isCounted = async () => (await (await fetch(`${url}/values/${name}.words`)).text()) === "3";
    await timeUntil(ANSWER_MS_MAX, `the result of the job "${name}"`, isCounted);
  }

  async #untilStatus(pod: Pod, status: number): Promise<void> {
    const hasStatus = async () => (await this.#platform.probe(pod)) === status;
    await timeUntil(ANSWER_MS_MAX, `the status ${status} at pod ${pod.id}`, hasStatus);
  }

  async #expectWrites(kind: "small" | "large"): Promise<void> {
    for (const pod of this.#platform.ready) {
      await timeUntil(ANSWER_MS_MAX, `a ${kind} write at pod ${pod.id}`, () => this.#load.write(kind, pod));
    }
  }

  /** `retire` stops a pod in the background, and deletes its disk. */
  async #replace(
    title: string,
    count: number,
    atOnce: number,
    step: (batch: readonly Pod[], retire: (pod: Pod) => void, isFirst: boolean) => Promise<void>,
  ): Promise<void> {
    await this.#begin(title);
    const old = this.#platform.ready.slice(0, count);
    const failure = Promise.withResolvers<never>();
    const retiring: Promise<void>[] = [];
    const retire = (pod: Pod): void => void retiring.push(this.#retire(pod).catch(failure.reject));
    const steps = async (): Promise<void> => {
      for (let at = 0; at < old.length; at += atOnce) await step(old.slice(at, at + atOnce), retire, at === 0);
      await Promise.all(retiring);
    };
    await Promise.race([failure.promise, steps()]);
  }

  async #retire(pod: Pod): Promise<void> {
    await this.#platform.stop(pod);
    rmSync(pod.disk, { recursive: true });
    if (pod.isWarned) throw new Error(`the hand-over of pod ${pod.id} has failed`);
  }
}
