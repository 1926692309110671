/**
 * The connection of the dashboard: one client that finds the leader, and one for each member, whose metrics are read.
 *
 * UC1  While a node answers, what is shown comes from it within two periods, even when others fail.
 * UC2  A ticket that is refused is read again: `aspen up` writes a new one when the cluster secret was replaced. Until
 *      then, nothing is claimed about the nodes.
 */
import { membersOf, UsageError, type Member } from "@aspenjs/operator/internal";
import type { FoundTicket } from "@aspenjs/operator/internal/fs";
import type { NodeId } from "@aspenjs/ports";
import { decodeClientTicket } from "@aspenjs/protocol";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { withAnswer, withFailure, withRefusal, withState, type ClusterView } from "../state/cluster-view.ts";
import { FULL_SCOPE, type TicketScope } from "../state/ticket-scope.ts";
import { NodePoller, type NodeConnectOptions, type NodePollerDeps } from "./node-poller.ts";
import type { ClusterAccess, ClusterClient } from "./resources.ts";

export interface ConnectOptions extends NodeConnectOptions {
  readonly ticket: string;
}

export interface ClusterLinkDeps {
  readonly clock: Clock;
  readonly findTicket: () => Promise<FoundTicket>;
  readonly connect: (options: ConnectOptions) => Promise<ClusterClient>;
  readonly updateView: (update: (view: ClusterView, nowMs: number) => ClusterView) => void;
  /** Whether the leader has answered recently. While it has not, the nodes are polled more often. */
  readonly hasLeader: () => boolean;
}

export class ClusterLink implements ClusterAccess {
  readonly #deps: ClusterLinkDeps;
  readonly #stopping = new AbortController();
  readonly #pollers = new Map<NodeId, NodePoller>();
  /** Aborting this controller ends the pause between two reads of the membership. */
  #waiting = new AbortController();
  /** Aborting this controller ends the current connection, so that the next one can use a new ticket. */
  #reconnecting = new AbortController();
  #ended: Promise<void> = Promise.resolve();
  #client: ClusterClient | undefined;
  /** A ticket that a dialog has issued. It takes the place of the ticket that `findTicket` returns. */
  #newTicket: string | undefined;
  #ticket = "";

  constructor(deps: ClusterLinkDeps) {
    this.#deps = deps;
  }

  get client(): ClusterClient {
    if (this.#client !== undefined) return this.#client;
    throw new AspenError("unavailable", "there is no connection to the cluster yet");
  }

  get ticket(): TicketScope {
    const outcome = decodeClientTicket(this.#ticket.trim());
    if (outcome.kind !== "accepted") return FULL_SCOPE;
    const { access, keyPrefixes } = outcome.ticket;
    return { access, keyPrefixes };
  }

  clientOf(nodeId: NodeId): ClusterClient {
    const client = this.#pollers.get(nodeId)?.client;
    if (client !== undefined) return client;
    throw new AspenError("unavailable", `there is no connection to node ${nodeId}`);
  }

  useTicket(ticket: string): void {
    this.#newTicket = ticket;
    this.#reconnecting.abort();
  }

  refresh(): void {
    this.#waiting.abort();
  }

  start(): void {
    this.#ended = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#reconnecting.abort();
    await this.#ended;
  }

  async #run(): Promise<void> {
    const { clock, updateView } = this.#deps;
    while (!this.#stopping.signal.aborted) {
      this.#reconnecting = new AbortController();
      const signal = AbortSignal.any([this.#stopping.signal, this.#reconnecting.signal]);
      try {
        await this.#connect(signal);
        await this.#followState(signal);
      } catch (error) {
        if (!(error instanceof AspenError || error instanceof UsageError)) throw error;
        const problem = error.message;
        const isRefused = AspenError.isCode(error, "unauthorized");
        // After a ticket is refused, the next attempt reads the ticket again from its usual source (UC2).
        if (isRefused) this.#newTicket = undefined;
        if (!signal.aborted) {
          updateView((view) =>
            isRefused ? withRefusal(view, problem) : { ...view, connection: { kind: "connecting", problem } },
          );
        }
      }
      await this.#disconnect();
      if (!this.#reconnecting.signal.aborted) await sleep(clock, limits.reconnectMs, this.#stopping.signal);
    }
  }

  async #connect(signal: AbortSignal): Promise<void> {
    const { findTicket, connect, updateView } = this.#deps;
    const found = await findTicket();
    this.#ticket = this.#newTicket ?? found.text;
    updateView((view) => ({ ...view, ticketSource: found.source, ticket: this.ticket }));
    this.#client = await connect({ ticket: this.#ticket, deadlineMs: limits.callDeadlineMs, signal });
  }

  /** Polls the membership and the registry of nodes, until the ticket is refused or the signal is aborted. */
  async #followState(signal: AbortSignal): Promise<void> {
    const { clock, updateView } = this.#deps;
    const { client } = this;
    while (!signal.aborted) {
      this.#waiting = new AbortController();
      const waiting = AbortSignal.any([signal, this.#waiting.signal]);
      try {
        const options = { deadlineMs: limits.pollDeadlineMs, signal };
        const state = await client.cluster.currentState(options);
        updateView((view) => withState(view, state));
        this.#adjustPollers(membersOf(state));
        const registry = await client.listNodes(options);
        updateView((view) => ({ ...view, registry }));
      } catch (error) {
        if (!(error instanceof AspenError) || error.code === "unauthorized") throw error;
        if (error.code === "not_initialized") {
          const waitingFor = await waitingReasonOf(client, signal);
          updateView((view) => ({
            ...view,
            clusterId: client.clusterId,
            connection: { kind: "noCluster", waitingFor },
          }));
        } else if (error.details["silentPid"] !== undefined) {
          // The process that has the data directory open does not answer. The other nodes may be healthy, but the
          // dashboard reaches them only through that process.
          const problem = `process ${error.details["silentPid"]} has the directory and does not answer`;
          updateView((view) => ({ ...view, connection: { kind: "connecting", problem } }));
        } else if (!signal.aborted) {
          // Once the members are known, their pollers report what fails.
          const connection = { kind: "connecting", problem: error.message } as const;
          updateView((view) => (view.connection.kind === "connected" ? view : { ...view, connection }));
        }
      }
      await sleep(clock, limits.statePollMs, waiting);
    }
  }

  /** Starts and stops pollers so that each member has exactly one, which uses the member's current addresses. */
  #adjustPollers(members: readonly Member[]): void {
    for (const [nodeId, poller] of this.#pollers) {
      const member = members.find((candidate) => candidate.nodeId === nodeId);
      if (member !== undefined && isSameAddress(member, poller.member)) continue;
      this.#pollers.delete(nodeId);
      void poller.stop();
    }
    for (const member of members) {
      if (!this.#pollers.has(member.nodeId)) {
        this.#pollers.set(member.nodeId, new NodePoller(member, this.#pollerDeps()));
      }
    }
  }

  #pollerDeps(): NodePollerDeps {
    const { clock, connect, updateView, hasLeader } = this.#deps;
    const ticket = this.#ticket;
    return {
      clock,
      connect: (options) => connect({ ...options, ticket }),
      periodMs: () => (hasLeader() ? limits.pollMs : limits.pollWithoutLeaderMs),
      onAnswer: (nodeId, answer) => updateView((view, nowMs) => withAnswer(view, nodeId, answer, nowMs)),
      onFailure: (nodeId, failure) => updateView((view) => withFailure(view, nodeId, failure)),
    };
  }

  async #disconnect(): Promise<void> {
    const pollers = [...this.#pollers.values()];
    const client = this.#client;
    this.#pollers.clear();
    this.#client = undefined;
    await Promise.all([client?.close(), ...pollers.map((poller) => poller.stop())]);
  }
}

/** Returns what a node waits for before it forms or joins a cluster, or `undefined` if it does not say. */
async function waitingReasonOf(client: ClusterClient, signal: AbortSignal): Promise<string | undefined> {
  try {
    const { details } = await client.checkState({ deadlineMs: limits.pollDeadlineMs, signal, withDetails: true });
    return details?.node?.waitingFor;
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    return undefined;
  }
}

function isSameAddress(left: Member, right: Member): boolean {
  return left.addresses.join(" ") === right.addresses.join(" ");
}
