/**
 * Users who reach the service through a proxy like kube-proxy. The proxy chooses a pod for each TCP connection, learns
 * late that a pod was deleted, and never moves an open connection. Neither the proxy nor the users retry.
 */
import { once } from "node:events";
import { Agent, request, type IncomingMessage, type RequestOptions } from "node:http";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { Platform } from "./platform.ts";

/** Kubernetes sets no limit for this lag. Neither the preStop hook nor the program's own wait covers 7 s alone. */
const PROXY_LAG_MS = 7_000;
const ANSWER_MS_MAX = 60_000;
const KEEP_ALIVE_USERS = 6;
const PAUSE_MS = 20;

export class ProxiedUsers {
  readonly failures: string[] = [];
  /** How many new connections went to pods after their deletion. */
  lateConnections = 0;
  readonly #platform: Platform;
  readonly #proxy = createServer((socket) => this.#forward(socket));
  #users: Promise<void>[] = [];
  #connections = 0;
  #requests = 0;
  #isStopped = false;

  static async start(platform: Platform): Promise<ProxiedUsers> {
    const users = new ProxiedUsers(platform);
    await once(users.#proxy.listen(0, "127.0.0.1"), "listening");
    // One further user opens a connection for each request.
    const agents = [...Array.from({ length: KEEP_ALIVE_USERS }, () => new Agent({ keepAlive: true })), new Agent()];
    users.#users = agents.map((agent, at) => users.#keepAsking(agent, `/values/user-${at}`));
    return users;
  }

  private constructor(platform: Platform) {
    this.#platform = platform;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#users);
    this.#proxy.close();
    console.log(`${this.failures.length} of ${this.#requests} requests failed, on ${this.#connections} connections`);
  }

  #forward(user: Socket): void {
    const pods = this.#platform.endpoints(PROXY_LAG_MS);
    const pod = pods[(this.#connections += 1) % pods.length];
    // The address of a pod that has ended is silent. A reset spares the test the wait for that failure.
    if (pod === undefined || pod.state === "ended") return void user.resetAndDestroy();
    if (pod.state === "stopping") this.lateConnections += 1;
    const { hostname, port } = new URL(pod.url);
    const upstream = connect(Number(port), hostname).on("error", () => user.destroy());
    user.on("error", () => upstream.destroy());
    user.pipe(upstream).pipe(user);
  }

  async #keepAsking(agent: Agent, path: string): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn += 1) {
      try {
        await this.#expectAnswer("204 ", { agent, path, method: "PUT" }, String(turn));
        await this.#expectAnswer(`200 ${turn}`, { agent, path, method: "GET" });
      } catch (error) {
        this.failures.push(`${path}: ${String(error)}`);
        this.#platform.note(`a request has failed at ${this.failures.at(-1)}`);
      }
      await sleep(PAUSE_MS);
    }
    agent.destroy();
  }

  async #expectAnswer(expected: string, options: RequestOptions, body?: string): Promise<void> {
    this.#requests += 1;
    const { address: host, port } = this.#proxy.address() as AddressInfo;
    const signal = AbortSignal.timeout(ANSWER_MS_MAX);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...options, host, port, signal }, resolve)
        .on("error", reject)
        .end(body);
    });
    const answer = `${response.statusCode} ${await text(response)}`;
    if (answer !== expected) throw new Error(`the answer is "${answer}" and not "${expected}"`);
  }
}
