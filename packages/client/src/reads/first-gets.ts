/**
 * Sends the first few gets of a new client to the node that it is connected to, even if that is not the leader. Every
 * node answers linearizable reads, and a second TLS handshake costs as much as dozens of them. So a program that reads
 * only a few keys needs only one connection.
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

/** How many gets may go to a follower. A program that makes more will probably go on, and the leader answers faster. */
const GETS_MAX = 4;
/** How long a get waits for a follower, which answers only when it has caught up with the leader. */
const PATIENCE_MS = 200;
/** These errors are not retried at the leader, because every node would answer the same. */
const REFUSALS: ReadonlySet<ErrorCode> = new Set(["forbidden", "invalid_request"]);

type FirstGetsParts = Pick<CallDriverOptions, "transport" | "clock" | "endpoints" | "connections">;

export class FirstGets {
  readonly #parts: FirstGetsParts;
  #getsLeft = GETS_MAX;

  constructor(parts: FirstGetsParts) {
    this.#parts = parts;
  }

  /**
   * Returns the connection to a follower for the next get, or `undefined` if the get takes the ordinary way to the
   * leader.
   */
  follower(): NodeConnection | undefined {
    if (this.#getsLeft === 0) return undefined;
    this.#getsLeft -= 1;
    const { endpoints, connections, clock } = this.#parts;
    const leader = endpoints.leader === undefined ? undefined : endpoints.nodeEndpoint(endpoints.leader);
    if (leader === undefined || connections.find(leader) !== undefined) return undefined;
    const other = endpoints.choose(new Set([leader.key]), clock.nowMs());
    return other === undefined ? undefined : connections.find(other);
  }

  /**
   * Sends a get to the follower.
   * @returns `undefined` if the follower failed or was slow, so that the get must be repeated in the ordinary way (CT4)
   */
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
      // Marking the follower as unresponsive makes the repeated get try the other nodes first.
      if (endpoint !== undefined) endpoints.markUnresponsive(endpoint, clock.nowMs());
      return undefined;
    }
  }
}
