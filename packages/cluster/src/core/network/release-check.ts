/**
 * Checks that another node is not too old to work with this one.
 *
 * Invariants
 * KRC1  A node that is too old neither votes for this node nor follows it, and this node does not follow it. So the
 *       first node of a rolling upgrade that skips a release finds no leader, never becomes ready, and says why.
 * KRC2  No node joins or bootstraps a cluster with a node that is too old.
 *
 * A node starts with its members of other releases in `PeerDirectory.excluded`, and lets each in when it has passed.
 */
import type { NodeId, PeerId } from "@aspenjs/ports";
import { isUnknownRequest, memberTooOldError, NODE_FEATURE } from "@aspenjs/protocol/internal";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import type { PeerClient } from "./peer-client.ts";
import type { PeerDirectory } from "./peer-directory.ts";

export interface ReleaseCheckDeps {
  readonly request: PeerClient["request"];
  readonly directory: Pick<PeerDirectory, "excluded" | "membership">;
  readonly clock: Pick<Clock, "setTimer">;
  readonly logger: Logger;
}

/** What is known of one connection. A peer that connects again may have been upgraded. */
interface Connection {
  checking?: Promise<void> | undefined;
  refusal?: AspenError;
  cancelRetry?: CancelTimer;
}

export class ReleaseCheck {
  readonly #deps: ReleaseCheckDeps;
  readonly #connections = new Map<PeerId, Connection>();

  constructor(deps: ReleaseCheckDeps) {
    this.#deps = deps;
  }

  /** What the operator must do about a connected node that is too old, or `undefined` if there is none. */
  get problem(): string | undefined {
    return [...this.#connections.values()].find(({ refusal }) => refusal !== undefined)?.refusal?.message;
  }

  /** Throws the refusal of a peer that has failed the check on this connection. It asks nothing. */
  assertNotRefused(peerId: PeerId): void {
    const refusal = this.#connections.get(peerId)?.refusal;
    if (refusal !== undefined) throw refusal;
  }

  /**
   * Resolves if an admitted peer is not too old. The peer is asked once on each connection.
   * @throws AspenError `unsupported`; `unavailable` if the peer does not respond
   */
  check(peerId: PeerId): Promise<void> {
    const connection = this.#connectionOf(peerId);
    return (connection.checking ??= this.#ask(peerId, connection));
  }

  /** Call it when a peer has proved the secret. An excluded peer is then checked, until it responds or disconnects. */
  noteAdmitted(peerId: PeerId): void {
    if (!this.#deps.directory.excluded.has(peerId)) return;
    // The timer lets the response to the proof leave first, because the peer accepts no request before it.
    this.#checkLater(peerId, this.#connectionOf(peerId), 0);
  }

  /** Call it when the connection has ended. */
  forget(peerId: PeerId): void {
    this.#connections.get(peerId)?.cancelRetry?.();
    this.#connections.delete(peerId);
  }

  #connectionOf(peerId: PeerId): Connection {
    const connection = this.#connections.get(peerId) ?? {};
    this.#connections.set(peerId, connection);
    return connection;
  }

  #checkLater(peerId: PeerId, connection: Connection, delayMs: number): void {
    connection.cancelRetry?.();
    connection.cancelRetry = this.#deps.clock.setTimer(delayMs, () => {
      this.check(peerId).catch((error: unknown) => {
        if (!(error instanceof AspenError)) throw error;
        const isUndecided = connection.refusal === undefined && this.#connections.get(peerId) === connection;
        if (isUndecided) this.#checkLater(peerId, connection, limits.admissionRetryMs);
      });
    });
  }

  async #ask(peerId: PeerId, connection: Connection): Promise<void> {
    const { request, directory, logger } = this.#deps;
    const nodeId = directory.membership.nodes.find((member) => member.peerId === peerId)?.nodeId;
    let refusal: AspenError | undefined;
    try {
      // The features alone do not tell, because the oldest supported release lists the same as the one before it.
      const [features] = await Promise.all([
        request(peerId, { kind: "listFeatures" }),
        request(peerId, { kind: "getHostName" }),
      ]);
      if (!features.includes(NODE_FEATURE)) refusal = limitedBackendError(nodeId);
    } catch (cause) {
      if (!(cause instanceof AspenError)) throw cause;
      if (!isUnknownRequest(cause)) {
        connection.checking = undefined;
        throw new AspenError("unavailable", `the peer has not told its release: ${cause.message}`, { cause });
      }
      refusal = memberTooOldError(nodeId);
    }
    if (refusal === undefined) return void directory.excluded.delete(peerId);
    if (nodeId !== undefined) directory.excluded.add(peerId);
    connection.refusal = refusal;
    logger.log("error", "a node is too old to work with this one", { peerId, member: nodeId, reason: refusal.message });
    throw refusal;
  }
}

function limitedBackendError(nodeId: NodeId | undefined): AspenError {
  const message =
    `${nodeId === undefined ? "a node" : `node ${nodeId}`} has a state machine that does not support write level 6. ` +
    "Stop all nodes, upgrade them and their backend, and start them";
  return new AspenError("unsupported", message, { details: { outcome: "not_applied" } });
}
