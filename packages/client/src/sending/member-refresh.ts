/** Asks nodes for the members of the cluster, so that the client knows where a call can go next. */
import type { ClusterState, NodeId } from "@aspenjs/ports";
import { encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import { AspenError, type Logger } from "@aspenjs/runtime";
import type { ClientTransport } from "../connections/client-transport.ts";
import type { EndpointSelector } from "../connections/endpoint-selector.ts";
import type { NodeConnection, NodeConnections } from "../connections/node-connections.ts";
import { limits } from "../limits.ts";
import { readResponse } from "./read-response.ts";

export interface MemberRefreshParts {
  readonly transport: ClientTransport;
  readonly logger: Logger;
  readonly endpoints: EndpointSelector;
  readonly connections: NodeConnections;
}

export class MemberRefresh {
  readonly #parts: MemberRefreshParts;
  readonly #learn: (state: ClusterState) => void;
  readonly #pending = new Map<NodeId, Promise<void>>();
  #dueMs: number | undefined;

  constructor(parts: MemberRefreshParts, learn: (state: ClusterState) => void) {
    this.#parts = parts;
    this.#learn = learn;
  }

  /**
   * Refreshes the list of members periodically while the client makes calls. Otherwise a deploy could replace all other
   * members and then the node in use, and the client would know no live address.
   */
  follow(connection: NodeConnection, nowMs: number): void {
    if (nowMs < (this.#dueMs ??= nowMs + limits.membersPeriodMs)) return;
    const { endpoints, connections } = this.#parts;
    this.#dueMs = nowMs + limits.membersPeriodMs;
    // No refresh is needed by a client that is tied to one node, or by one that stays connected to all members because
    // the cluster has many clients.
    if (endpoints.isPinned || endpoints.hasNearest || connections.hasManyClients) return;
    void this.refresh(connection);
  }

  /** Asks a node for the members. Concurrent callers share one request per node. */
  refresh(connection: NodeConnection): Promise<void> {
    const pending = this.#pending.get(connection.nodeId);
    if (pending !== undefined) return pending;
    const refresh = this.#request(connection).finally(() => this.#pending.delete(connection.nodeId));
    this.#pending.set(connection.nodeId, refresh);
    return refresh;
  }

  async #request({ peerId }: NodeConnection): Promise<void> {
    const { transport, logger } = this.#parts;
    const deadlineMs = limits.refreshTimeoutMs;
    const body = encodeClientCall({ deadlineMs, request: { kind: "currentState" } });
    try {
      const bytes = await transport.request(peerId, PROTOCOL_IDS.client, body, { deadlineMs });
      this.#learn(readResponse("currentState", bytes));
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("debug", "asking a node for the members failed", { peerId, code: error.code });
    }
  }
}
