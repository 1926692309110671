/**
 * Reads the metrics of one member over a connection of its own, for as long as it is a member.
 *
 * A member may announce addresses that do not work from here. The first one that answers is used until it fails.
 */
import type { CallOptions, NodeObservation, StateCheck } from "@aspenjs/kv";
import { unreachableAfter, type Member, type Unreachable, attemptAddresses } from "@aspenjs/operator/internal";
import type { NodeId } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { NodeAnswer } from "../state/cluster-view.ts";
import type { ClusterClient } from "./resources.ts";

export interface NodeConnectOptions {
  /** If set, the client connects to this address only. */
  readonly endpoint?: string;
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

export interface NodePollerDeps {
  readonly clock: Clock;
  readonly connect: (options: NodeConnectOptions) => Promise<ClusterClient>;
  readonly periodMs: () => number;
  readonly onAnswer: (nodeId: NodeId, answer: NodeAnswer) => void;
  readonly onFailure: (nodeId: NodeId, failure: Unreachable) => void;
}

export class NodePoller {
  readonly member: Member;
  readonly #deps: NodePollerDeps;
  readonly #stopping = new AbortController();
  readonly #ended: Promise<void>;
  #client: ClusterClient | undefined;
  /** The node's last report on its disk and its peers. It changes slowly, so it is not read in every poll. */
  #observation: NodeObservation | undefined;
  #check: StateCheck | undefined;
  #pollCount = 0;

  constructor(member: Member, deps: NodePollerDeps) {
    this.member = member;
    this.#deps = deps;
    this.#ended = this.#run();
  }

  get client(): ClusterClient | undefined {
    return this.#client;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#ended;
    await this.#client?.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const { clock, periodMs, onAnswer, onFailure } = this.#deps;
    const { nodeId } = this.member;
    while (!signal.aborted) {
      try {
        this.#client ??= await this.#connect();
        onAnswer(nodeId, await this.#read(this.#client));
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        if (!signal.aborted) onFailure(nodeId, unreachableAfter(error));
        if (error.code === "unavailable") await this.#forget();
      }
      // Sleeping until the next multiple of the period makes all pollers ask at once, so that their responses cause
      // only one redraw.
      const period = periodMs();
      await sleep(clock, period - (clock.nowMs() % period), signal);
    }
  }

  /** Closes the connection, because the node may come back at another of its addresses. */
  async #forget(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    await client?.close();
  }

  /**
   * Tries all addresses of the member, and keeps the first connection that works.
   * @throws AspenError the error of the first address, if none works
   */
  async #connect(): Promise<ClusterClient> {
    const { addresses } = this.member;
    // A single node that does not listen on the network has no address, and is reached through its data directory.
    if (addresses.length === 0) return this.#connectTo(undefined, limits.pollDeadlineMs);
    const attempts = attemptAddresses(
      { addresses, clock: this.#deps.clock, deadlineMs: limits.pollDeadlineMs },
      (endpoint, deadlineMs) => this.#connectTo(endpoint, deadlineMs),
    );
    try {
      const client = await Promise.any(attempts);
      for (const attempt of attempts) void closeUnless(client, attempt);
      return client;
    } catch (error) {
      const [first = error] = error instanceof AggregateError ? (error.errors as readonly unknown[]) : [];
      throw first;
    }
  }

  async #connectTo(endpoint: string | undefined, deadlineMs: number): Promise<ClusterClient> {
    const { signal } = this.#stopping;
    const client = await this.#deps.connect({ ...(endpoint && { endpoint }), deadlineMs, signal });
    try {
      const { nodeId } = await client.cluster.getMetrics({ deadlineMs, signal });
      if (nodeId === this.member.nodeId) return client;
      throw new AspenError("unavailable", endpoint ? "another node answers at its address" : "it has no known address");
    } catch (error) {
      await client.close();
      throw error;
    }
  }

  async #read(client: ClusterClient): Promise<NodeAnswer> {
    const options = { deadlineMs: limits.pollDeadlineMs, signal: this.#stopping.signal };
    const isThorough = this.#pollCount % limits.pollsPerObservation === 0;
    this.#pollCount += 1;
    const [metrics, activity] = await Promise.all([
      client.cluster.getMetrics(options),
      client.activity(options).catch(withoutResult),
      isThorough && this.#readSlowly(client, options),
    ]);
    return {
      answer: {
        kind: "answered",
        metrics,
        observation: this.#observation,
        damage: this.#check?.damage,
        details: this.#check?.details,
      },
      activity,
    };
  }

  async #readSlowly(client: ClusterClient, options: CallOptions): Promise<void> {
    const [observation, check] = await Promise.all([
      client.observe(options).catch(withoutResult),
      client.checkState({ ...options, withDetails: true }).catch(withoutResult),
    ]);
    this.#observation = observation;
    this.#check = check;
  }
}

/** Leaves out the result of an optional request that has failed. The metrics alone show whether the node answers. */
function withoutResult(error: unknown): undefined {
  if (!(error instanceof AspenError)) throw error;
  return undefined;
}

async function closeUnless(kept: ClusterClient, attempt: Promise<ClusterClient>): Promise<void> {
  try {
    const client = await attempt;
    if (client !== kept) await client.close();
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
  }
}
