/**
 * A new client is connected to one node, which is often not the leader. Every node answers linearizable reads, and a second
 * TLS handshake costs as much as dozens of them. So a program that only reads a few keys keeps to its one connection.
 *
 * CT4  If the node fails, or does not answer soon, the get is repeated as an ordinary one, and all later ones are ordinary.
 */
import { AspenError, type ErrorCode, type GetResult } from "@aspenjs/api";
import { encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import type { GetKeyRequest } from "@aspenjs/protocol/internal";
import type { CallDriverOptions } from "../calls/call-driver.ts";
import { readAnswer } from "../calls/read-answer.ts";
import type { PendingCall } from "../calls/pending-call.ts";
import type { NodeConnection } from "../connections/node-connections.ts";

/** A program that makes more will probably go on, and the leader answers sooner. */
const GETS_MAX = 4;
/** A follower answers only when it has caught up with the leader. */
const PATIENCE_MS = 200;
/** Every node would answer the same. */
const REFUSALS: ReadonlySet<ErrorCode> = new Set(["forbidden", "invalid_request"]);

type FirstGetsParts = Pick<CallDriverOptions, "transport" | "clock" | "endpoints" | "connections">;

export class FirstGets {
  readonly #parts: FirstGetsParts;
  #getsLeft = GETS_MAX;

  constructor(parts: FirstGetsParts) {
    this.#parts = parts;
  }

  /** The connection for the next get, unless that is an ordinary one. */
  follower(): NodeConnection | undefined {
    if (this.#getsLeft === 0) return undefined;
    this.#getsLeft -= 1;
    const { endpoints, connections, clock } = this.#parts;
    const leader = endpoints.leader === undefined ? undefined : endpoints.nodeEndpoint(endpoints.leader);
    if (leader === undefined || connections.find(leader) !== undefined) return undefined;
    const other = endpoints.choose(new Set([leader.key]), clock.nowMs());
    return other === undefined ? undefined : connections.find(other);
  }

  /** @returns `undefined` if the get must be repeated (CT4) */
  async get(
    call: PendingCall,
    request: GetKeyRequest,
    { peerId, nodeId }: NodeConnection,
  ): Promise<GetResult | undefined> {
    const deadlineMs = Math.min(Math.ceil(call.remainingMs() / 2), PATIENCE_MS);
    const body = encodeClientCall({ deadlineMs, request });
    try {
      return readAnswer("get", await this.#parts.transport.request(peerId, PROTOCOL_IDS.client, body, { deadlineMs }));
    } catch (error) {
      if (!(error instanceof AspenError) || REFUSALS.has(error.code)) throw error;
      this.#getsLeft = 0;
      const { endpoints, clock } = this.#parts;
      const endpoint = endpoints.nodeEndpoint(nodeId);
      // The call goes to the other nodes first.
      if (endpoint !== undefined) endpoints.markUnresponsive(endpoint, clock.nowMs());
      return undefined;
    }
  }
}
