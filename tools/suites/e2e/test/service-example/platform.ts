/** Does for the example's program what Docker or Kubernetes would: addresses, one name for all, disks, probes and signals. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../src/bounded-wait.ts";
import { NetworkNamespaces } from "../../src/network-namespaces.ts";
import { installImage } from "./image.ts";
import { PROGRAM, WORKER, type Setup } from "./setups.ts";

/** No address is used twice. */
const PODS_MAX = 24;
/** A limit for what hangs, not for what is slow. */
const READY_MS_MAX = 150_000;
const PROBE_MS = 250;
const OUTAGE_MS = 10_000;
const HOSTS_BYTES = 2_048;
/** A hand-over has a time limit. Like a pod's request for CPU, this keeps other tests from using that time up. */
const RESERVED_CPU = ["nice", "-n", "-5"];

export interface Pod {
  readonly id: number;
  readonly role: "instance" | "worker";
  readonly url: string;
  readonly disk: string;
  readonly child: ChildProcess;
  /** Resolves with the exit code, or the signal. */
  readonly ended: Promise<number | string>;
  state: "starting" | "ready" | "stopping" | "ended";
  /** When the platform began to stop the pod. */
  deletedAtMs?: number;
  /** Whether the program got the warning that its hand-over has failed. */
  isWarned: boolean;
}

export class Platform {
  readonly setup: Setup;
  /** What the platform did and the pods printed, since a failed expectation does not say how it came about. */
  readonly story: string[] = [];
  readonly #pods: Pod[] = [];
  readonly #root = mkdtempSync(join(tmpdir(), "aspen-service-"));
  readonly #network = new NetworkNamespaces(Array.from({ length: PODS_MAX }, (_, at) => at + 1));
  readonly #program = installImage(this.#root, PROGRAM);
  readonly #startMs = performance.now();
  #outage: Promise<void> = Promise.resolve();
  #isCut = false;
  /** After a failure, the other branches of a play still run, and must start nothing. */
  #isClosed = false;

  constructor(setup: Setup) {
    this.setup = setup;
    writeFileSync(join(this.#root, "hosts"), "");
    mkdirSync(join(this.#root, "backups"));
  }

  /** The destination of backups, on a volume that all pods share. */
  get backups(): string | undefined {
    return this.setup.env["BACKUPS"]?.replace(/^\/backups/, join(this.#root, "backups"));
  }

  /** The pods that get requests, the oldest first. */
  get ready(): Pod[] {
    return this.#pods.filter(({ state }) => state === "ready");
  }

  /** Returns the pods in the list of a proxy that learns of each deletion `lagMs` late. */
  endpoints(lagMs: number): Pod[] {
    const knownMs = performance.now() - lagMs;
    return this.#pods.filter(({ state, deletedAtMs = -Infinity }) => state === "ready" || deletedAtMs > knownMs);
  }

  note(event: string): void {
    this.story.push(`${((performance.now() - this.#startMs) / 1_000).toFixed(1)} s ${event}`);
  }

  /** Starts a pod at a new address, and resolves when it is ready. @param disk an empty one by default */
  async start(disk?: string): Promise<Pod> {
    const pod = this.#spawn("instance", await this.#program, disk);
    const endMs = performance.now() + READY_MS_MAX;
    while ((await this.probe(pod)) !== 200) {
      if (pod.state === "ended") throw new Error(`pod ${pod.id} has ended with ${await pod.ended} before it was ready`);
      if (performance.now() > endMs) throw new Error(`pod ${pod.id} does not become ready`);
      await sleep(PROBE_MS);
    }
    pod.state = "ready";
    this.note(`pod ${pod.id} is ready`);
    return pod;
  }

  /** Starts the only worker. It has no probe, so it never counts as ready. */
  async startWorker(): Promise<Pod> {
    return this.#spawn("worker", await installImage(join(this.#root, "worker"), WORKER), undefined);
  }

  /**
   * Sends SIGTERM after the preStop hook, and SIGKILL after the grace period.
   * @throws unless the program has exited by itself, with 1 after a failed hand-over and otherwise with 0
   */
  async stop(pod: Pod): Promise<void> {
    if (pod.state !== "ended") pod.state = "stopping";
    pod.deletedAtMs = performance.now();
    const grace = setTimeout(() => this.#signal(pod, "SIGKILL"), this.setup.graceMs);
    await sleep(this.setup.preStopMs);
    this.#signal(pod, "SIGTERM");
    const end = await pod.ended;
    clearTimeout(grace);
    if (end !== (pod.isWarned ? 1 : 0)) throw new Error(`pod ${pod.id} has ended with ${end}`);
  }

  async kill(pod: Pod): Promise<void> {
    this.#signal(pod, "SIGKILL");
    await pod.ended;
  }

  /** @returns the HTTP status of a readiness probe, or `undefined` if no answer came in time */
  probe({ url }: Pod): Promise<number | undefined> {
    const { path, timeoutMs } = this.setup.readiness;
    return fetch(url + path, { signal: AbortSignal.timeout(timeoutMs) }).then(
      ({ status }) => status,
      () => undefined,
    );
  }

  /** Cuts a pod off from the other pods while `during` runs. Probes and users still reach it. */
  async isolate({ id }: Pod, during: () => Promise<unknown>): Promise<void> {
    this.#network.isolate(id);
    this.note(`pod ${id} is cut off`);
    await during().finally(() => this.#network.heal());
  }

  /** From now on no packet arrives for 10 s, also at pods that start in that time. */
  beginOutage(): void {
    const living = () => this.#pods.filter(({ state }) => state !== "ended");
    this.#isCut = true;
    for (const { id } of living()) this.#network.disconnect(id);
    this.note("the outage begins");
    this.#outage = sleep(OUTAGE_MS).then(() => {
      this.#isCut = false;
      for (const { id } of living()) this.#network.reconnect(id);
      this.note("the outage ends");
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#pods.map((pod) => this.kill(pod)));
    await this.#outage;
    this.#network.close();
    rmSync(this.#root, { recursive: true });
    // The kernel removes this interface later, and the next network of this process needs its name.
    await eventually(60_000, "the end of the network", () => !existsSync(`/sys/class/net/asp${process.pid}`));
  }

  #spawn(role: Pod["role"], program: string, oldDisk: string | undefined): Pod {
    const id = this.#pods.length + 1;
    if (this.#isClosed) throw new Error("the play has ended");
    if (id > PODS_MAX) throw new Error("the play needs more addresses");
    const { env, readiness, volumePath } = this.setup;
    const disk = oldDisk ?? join(this.#root, `disk-${id}`);
    if (this.#isCut) this.#network.disconnect(id);
    if (role === "instance") this.#publish(id);
    const container = ["unshare", "--mount", "sh", "-c", 'mount --bind hosts /etc/hosts && exec "$@"', "sh"];
    const [command, ...words] = [
      ...RESERVED_CPU,
      ...this.#network.wrapper(id),
      ...container,
      process.execPath,
      program,
    ];
    const own = {
      DATA: env["DATA"]?.replace(volumePath, disk),
      BACKUPS: this.backups,
      ASPEN_SECRET: "5e".repeat(32),
      RESOLV_MULTI: "on",
    };
    const child = spawn(command, words, { cwd: this.#root, env: { ...process.env, ...env, ...own } });
    const ended = once(child, "close").then(([code, signal]) => {
      pod.state = "ended";
      this.note(`pod ${id} has ended with ${code ?? signal}`);
      // The address of a pod that is gone does not refuse connections. It is silent.
      this.#network.disconnect(id);
      this.#publish();
      return code ?? signal;
    });
    const url = `http://${this.#network.host(id)}:${readiness.port}`;
    const pod: Pod = { id, role, url, disk, child, ended, state: "starting", isWarned: false };
    for (const output of [child.stdout, child.stderr]) {
      let entry = "";
      createInterface(output).on("line", (line) => {
        pod.isWarned ||= line.includes("[ASPEN_HAND_OVER]");
        // The console spreads the fields of a log entry over several lines.
        entry += line;
        if (/^ |\{$/.test(line)) return;
        this.note(`  ${id}: ${entry.replaceAll(/ +/g, " ")}`);
        entry = "";
      });
    }
    this.#pods.push(pod);
    this.note(`pod ${id} starts at ${url} on ${oldDisk ?? "an empty disk"}`);
    return pod;
  }

  /** The name has the address of every instance from its start to its end. */
  #publish(...starting: readonly number[]): void {
    const name = this.setup.env["PEERS"]?.split(":")[0];
    const instances = this.#pods.filter(({ role, state }) => role === "instance" && state !== "ended");
    const ids = [...instances.map(({ id }) => id), ...starting];
    const lines = ids.map((id) => `${this.#network.host(id)} ${name}\n`).join("");
    // The file is mounted, so it cannot be replaced; and a pod must never find it truncated.
    writeFileSync(join(this.#root, "hosts"), lines.padEnd(HOSTS_BYTES, "\n"), { flag: "r+" });
  }

  #signal(pod: Pod, signal: NodeJS.Signals): void {
    if (pod.state === "ended") return;
    pod.state = "stopping";
    this.note(`pod ${pod.id} gets ${signal}`);
    pod.child.kill(signal);
  }
}
