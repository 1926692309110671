/** A cluster of one real node and its real clients, on a network in memory. */
import { connectClient, type ConnectClientOptions } from "@aspenjs/client";
import type { AspenNode } from "@aspenjs/cluster";
import { argumentChecks, assertKnownOptions, assertNoSurplus, refusalOfOptions, wrongCall } from "@aspenjs/kv/internal";
import type { PeerGate } from "@aspenjs/ports";
import { decodeClientTicket } from "@aspenjs/protocol";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { asLogger } from "@aspenjs/runtime/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/transport/memory";
import { LOGGER_SHAPE } from "../open-options.ts";
import type { StartRealTimer } from "../system/real-timer.ts";
import { BackgroundTime, TICK_MS } from "./background-time.ts";
import type { MemoryClient, MemoryClock, MemoryConnectOptions, OpenMemoryOptions } from "./memory-client.ts";
import { createMemoryNode, createStateMachine, NODE_PEER_ID } from "./memory-node.ts";
import { createRunningClock, createStillClock, type ClockedStore } from "./test-clock.ts";

const OPEN_GATE: PeerGate = { mayConnect: () => true, mayUse: () => true };
/**
 * How much background time `reconnect` lets pass. It exceeds the sum of a client's back-off and a mirror's, so that
 * both retry.
 */
const RECONNECT_MS = 5_000;
const DATE_MS_MAX = 8.64e15;

/** What the cluster knows of one client. */
interface Peer {
  readonly peerId: string;
  isDisconnected: boolean;
  /** How many back-off timers of this client's leases, locks and mirrors are pending. */
  pauseCount: number;
  count: () => { readonly calls: number; readonly streams: number };
  close: () => Promise<void>;
}

export class MemoryCluster {
  readonly #isRealTime: boolean;
  readonly #reporting: Pick<ConnectClientOptions, "logger" | "tracing">;
  readonly #background: BackgroundTime;
  readonly #clock: MemoryClock;
  readonly #random = createSystemRandom();
  readonly #stateMachine = createStateMachine();
  readonly #network: MemoryNetwork;
  readonly #peers = new Set<Peer>();
  #peerCount = 0;
  /** The node. It is `undefined` before the start, and once the cluster begins to close. */
  #node: AspenNode | undefined;

  /** Starts a cluster, and returns its first client. @throws AspenError `invalid_request` for wrong options */
  static async open(options: OpenMemoryOptions, startRealTimer: StartRealTimer): Promise<MemoryClient> {
    assertOptions(options);
    return new MemoryCluster(options, startRealTimer).#start();
  }

  private constructor(options: OpenMemoryOptions, startRealTimer: StartRealTimer) {
    const { realTime = false, wallStartMs = createSystemClock().wallMs() } = options;
    this.#isRealTime = realTime;
    this.#reporting = { tracing: options.tracing, ...(options.logger && { logger: asLogger(options.logger) }) };
    this.#background = new BackgroundTime({
      startRealTimer,
      wallMs: () => this.#clock.wallMs(),
      isAwaited: () => [...this.#peers].some((peer) => this.#isWaiting(peer)),
      isInUse: () => [...this.#peers].some((peer) => realTime || peer.count().streams > 0),
    });
    const parts = { wallStartMs, background: this.#background, store: this.#clockedStore(), startRealTimer };
    this.#clock = realTime ? createRunningClock(parts) : createStillClock(parts);
    this.#network = createMemoryNetwork({ clock: this.#background.nodeClock, random: this.#random });
  }

  async #start(): Promise<MemoryClient> {
    const node = await createMemoryNode({
      network: this.#network,
      clock: this.#background.nodeClock,
      testClock: this.#clock,
      stateMachine: this.#stateMachine,
      random: this.#random,
    });
    await node.start();
    await this.#hurry(node.controller.init([node.record]));
    this.#node = node;
    if (this.#isRealTime) this.#expireEachTick();
    const client = await this.#connect({});
    let closing: Promise<void> | undefined;
    const close = (...given: unknown[]) => refusalOfOptions("close", given) ?? (closing ??= this.#close(node));
    return Object.assign(client, { close });
  }

  async #connect(options: MemoryConnectOptions = {}): Promise<MemoryClient> {
    assertNoSurplus<MemoryClient["connect"]>("connect", 1, arguments);
    assertKnownOptions(options, ["ticket", "deadlineMs"], "aspen.connect({ ticket })");
    const node = this.#node;
    if (node === undefined) throw new AspenError("shutting_down", "the store is closed");
    const { ticket = () => node.issueTicket({ access: "admin" }), deadlineMs } = options;
    if (options.ticket !== undefined && typeof ticket !== "string") {
      throw new AspenError("invalid_request", "the ticket must be the text that issueTicket() returns");
    }
    this.#peerCount += 1;
    const peer: Peer = {
      peerId: `client-${this.#peerCount}`,
      isDisconnected: false,
      pauseCount: 0,
      count: () => ({ calls: 0, streams: 0 }),
      close: () => Promise.resolve(),
    };
    const transport = this.#network.createTransport(peer.peerId, { gate: OPEN_GATE });
    await transport.start();
    this.#peers.add(peer);
    const client = await connectClient({
      ...this.#reporting,
      ticket,
      transport,
      ownsTransport: true,
      clock: this.#background.clientClock,
      random: this.#random,
      ...(deadlineMs === undefined ? {} : { deadlineMs }),
      testing: {
        clocks: { clock: this.#clock, retryClock: this.#retryClockOf(peer) },
        observe: (count) => void (peer.count = count),
      },
    }).catch((error: unknown) => {
      this.#peers.delete(peer);
      throw error;
    });
    if (typeof ticket === "string" && !this.#isRealTime) this.#stopAtExpiry(ticket);
    const closeClient = client.close.bind(client);
    let closing: Promise<void> | undefined;
    peer.close = () => (closing ??= this.#closePeer(peer, closeClient));
    return Object.assign(client, {
      clock: this.#clock,
      connect: (...given: Parameters<MemoryClient["connect"]>) => this.#connect(...given),
      disconnect: () => this.#disconnect(peer),
      reconnect: () => this.#reconnect(peer),
      close: (...given: unknown[]) => refusalOfOptions("close", given) ?? peer.close(),
    });
  }

  /** With `realTime`, deletes expired keys on each tick. The node's own poll would notify watches up to 100 ms late. */
  #expireEachTick(): void {
    if (this.#node === undefined) return;
    const expire = (): Promise<void> => this.#clockedStore().expireAllDue();
    this.#background.nodeClock.setTimer(TICK_MS, () => void expire().then(() => this.#expireEachTick()));
  }

  /** Makes the clock stop when the ticket expires, because it must not skip the renewals that fail from then on. */
  #stopAtExpiry(ticket: string): void {
    const decoded = decodeClientTicket(ticket.trim());
    const expiresAtMs = decoded.kind === "refused" ? undefined : decoded.ticket.expiresAtMs;
    if (expiresAtMs !== undefined) this.#clock.setTimer(expiresAtMs - this.#clock.wallMs(), () => undefined);
  }

  #disconnect(peer: Peer): void {
    peer.isDisconnected = true;
    this.#network.partition(peer.peerId, NODE_PEER_ID, { how: "reset", direction: "both" });
  }

  async #reconnect(peer: Peer): Promise<void> {
    if (!peer.isDisconnected) return;
    peer.isDisconnected = false;
    this.#network.heal(peer.peerId, NODE_PEER_ID);
    await this.#background.settle();
    for (let passedMs = 0; passedMs < RECONNECT_MS; passedMs += 5 * TICK_MS) await this.#background.jump(5 * TICK_MS);
  }

  /**
   * Closes a client. For a disconnected one time is fast-forwarded, because it would wait in vain for its leases to be
   * revoked.
   */
  async #closePeer(peer: Peer, closeClient: () => Promise<void>): Promise<void> {
    try {
      await (peer.isDisconnected ? this.#hurry(closeClient()) : closeClient());
    } finally {
      this.#peers.delete(peer);
    }
  }

  async #close(node: AspenNode): Promise<void> {
    this.#node = undefined;
    try {
      await Promise.all([...this.#peers].map((peer) => peer.close()));
    } finally {
      await this.#hurry(node.stop()).finally(() => this.#background.stop());
    }
  }

  /**
   * Fast-forwards the background clock until the task ends. The task must depend on nothing but timers of that clock.
   */
  async #hurry<Result>(task: Promise<Result>): Promise<Result> {
    let isEnded = false;
    const end = (): void => void (isEnded = true);
    task.then(end, end);
    await this.#background.settle();
    while (!isEnded) {
      await this.#background.jump(5 * TICK_MS);
      await this.#background.settle();
    }
    return task;
  }

  /**
   * Whether this client keeps the process alive. The retries of a disconnected client do not, because they never end.
   */
  #isWaiting({ count, isDisconnected, pauseCount }: Peer): boolean {
    const { calls, streams } = count();
    return calls > 0 || (!isDisconnected && (pauseCount > 0 || (this.#isRealTime && streams > 0)));
  }

  #retryClockOf(peer: Peer): Clock {
    const clock = this.#background.clientClock;
    const setTimer: Clock["setTimer"] = (delayMs, callback) => {
      let isOver = false;
      const end = (): void => {
        if (!isOver) peer.pauseCount -= 1;
        isOver = true;
      };
      peer.pauseCount += 1;
      const cancel = clock.setTimer(delayMs, () => {
        end();
        callback();
      });
      return () => {
        end();
        cancel();
      };
    };
    return { ...clock, setTimer };
  }

  #clockedStore(): ClockedStore {
    const unlessClosed = (error: unknown): void => {
      // The error is ignored if the store was closed meanwhile, because its leases no longer matter then.
      if (this.#node !== undefined) throw error;
    };
    return {
      revision: () => this.#stateMachine.revision,
      waiterCount: () => [...this.#peers].reduce((sum, peer) => sum + peer.pauseCount + peer.count().calls, 0),
      nextExpiryInMs: (withinMs, ignored) => this.#node?.nextExpiryInMs(withinMs, ignored),
      expireAllDue: async () => this.#node?.expireAllDue().catch(unlessClosed),
      renewLeases: async (leaseIds) => this.#node?.renewLeases(leaseIds).catch(unlessClosed),
    };
  }
}

function assertOptions(options: OpenMemoryOptions): void {
  const example = 'openMemory({ wallStartMs: Date.parse("2030-01-01T00:00Z") })';
  const { anything, boolean } = argumentChecks.is;
  assertKnownOptions(
    options,
    { wallStartMs: anything, realTime: anything, logger: LOGGER_SHAPE, tracing: boolean },
    example,
  );
  const { wallStartMs = 0, realTime = false } = options;
  if (!Number.isFinite(wallStartMs) || wallStartMs < 0 || wallStartMs > DATE_MS_MAX) {
    throw wrongCall("wallStartMs must be a number of milliseconds since 1970", example);
  }
  if (typeof realTime !== "boolean") throw wrongCall("realTime must be true or false", example);
}
