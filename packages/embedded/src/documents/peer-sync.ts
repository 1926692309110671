/**
 * Synchronizes a document with one peer for the life of one connection. `DocumentSync` sends the changes. This class
 * starts comparisons of the two replicas, and derives the sync state from their results.
 */
import type { DocumentSync, PeerStatus } from "@aspenjs/docs-crdt";
import type { PeerId, Transport } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { Alarm } from "./alarm.ts";
import { asAspenError, heldBackError } from "./sync-errors.ts";
import type { SyncState } from "./sync-handle.ts";
import { ValueTransfers, type ValueTransfersDeps } from "./value-transfers.ts";

interface PeerSyncDeps extends ValueTransfersDeps {
  readonly transport: Transport;
  readonly sync: DocumentSync;
}

/**
 * Why the synchronization with a peer has ended: the connection was `lost`, or the peer answered but `refused` to
 * synchronize.
 */
export interface PeerSyncEnd {
  readonly kind: "lost" | "refused";
  readonly error: AspenError;
}

export class PeerSync {
  readonly peerId: PeerId;
  /** Whether a comparison of the two replicas has completed on this connection. */
  hasCompared = false;
  readonly #deps: PeerSyncDeps;
  readonly #alarm: Alarm;
  readonly #values: ValueTransfers;
  #isComparisonForced = true;
  /** Whether a requested comparison has not completed yet. The state is not `synced` until it has. */
  #isUnconfirmed = true;
  /** The local replica's last position when it was last seen to be synced and idle. */
  #idlePosition: number | undefined;

  constructor(deps: PeerSyncDeps, peerId: PeerId) {
    this.#deps = deps;
    this.peerId = peerId;
    this.#alarm = new Alarm(deps.clock);
    this.#values = new ValueTransfers(deps, peerId);
  }

  get state(): SyncState {
    const { set, durablePosition } = this.#deps.document.replica;
    const status = this.#status;
    if (status === undefined) return { kind: "connecting" };
    const error = status.heldBack === undefined ? this.#values.problem : heldBackError(status.heldBack);
    if (error !== undefined) return { kind: "failed", error };
    const isEqual = status.isEqual && status.problem === undefined && set.lastPosition <= durablePosition;
    return { kind: isEqual && !this.#isUnconfirmed && this.#values.isSettled ? "synced" : "syncing" };
  }

  /**
   * Wakes the loops that compare the replicas and transfer values. Call it when the replica or the connection has
   * changed.
   */
  review(): void {
    this.#alarm.ring();
    this.#values.alarm.ring();
  }

  /**
   * Forces a comparison although the replicas seem equal, because messages may have been lost, as while the page slept.
   */
  forceComparison(): void {
    this.#isComparisonForced = true;
    this.#isUnconfirmed = true;
    this.review();
    this.#deps.onChange();
  }

  async run(): Promise<PeerSyncEnd> {
    const { clock, onChange } = this.#deps;
    const ending = new AbortController();
    let transfers: Promise<void> | undefined;
    try {
      while (this.#isConnected) {
        if (this.#isDue) await this.#compare();
        this.hasCompared = true;
        transfers ??= this.#values.run(ending.signal);
        onChange();
        await (this.#isDue ? sleep(clock, limits.syncPauseMs) : this.#idle());
      }
      return { kind: "lost", error: new AspenError("unavailable", "the connection has ended") };
    } catch (thrown) {
      const error = asAspenError(thrown);
      const isRefusal = error.code === "forbidden" || error.code === "not_found";
      return { kind: isRefusal || (this.#isConnected && error.code !== "timeout") ? "refused" : "lost", error };
    } finally {
      ending.abort();
      this.#values.alarm.ring();
      // Disconnecting ends a pending request to the peer, so that `transfers` can finish. Fetches have ended with the
      // signal above.
      await this.#deps.transport.disconnect(this.peerId);
      await transfers;
    }
  }

  /**
   * Waits for a change, and otherwise schedules a periodic comparison. That is needed because a peer does not announce
   * a deleted document or an expired ticket, and a browser may drop its replica silently.
   */
  async #idle(): Promise<void> {
    const hasRung = await this.#alarm.pause(limits.syncCheckMs);
    if (hasRung || this.state.kind !== "synced") return;
    this.#isComparisonForced = true;
    this.#idlePosition = this.#deps.document.replica.set.lastPosition;
  }

  async #compare(): Promise<void> {
    const { sync, document, clock } = this.#deps;
    this.#isComparisonForced = false;
    for (let attempt = 1; ; attempt += 1) {
      try {
        await sync.synchronize(document, this.peerId);
        this.#isUnconfirmed = this.#isComparisonForced;
        return this.#values.alarm.ring();
      } catch (error) {
        const mayPass = error instanceof AspenError && error.retryable && error.code !== "timeout";
        if (!mayPass || !this.#isConnected) throw error;
        // A replica with nothing to send keeps retrying at a busy peer, instead of moving to another one.
        const mayWait = error.code === "resource_exhausted" && document.replica.set.lastPosition === this.#idlePosition;
        if (!mayWait && attempt >= limits.syncAttemptsMax) throw error;
        await sleep(clock, Math.min(attempt * limits.syncRetryMsMin, limits.syncRetryMsMax));
      }
    }
  }

  get #isDue(): boolean {
    const status = this.#status;
    if (this.#isComparisonForced || status === undefined) return true;
    // Entries that were held back need no new comparison, because `DocumentSync` offers them again by itself.
    if (status.heldBack !== undefined) return !AspenError.isCode(status.problem, "conflict");
    return !status.isEqual || status.problem !== undefined;
  }

  get #status(): PeerStatus | undefined {
    const { sync, document } = this.#deps;
    return sync.statusOf(document).find(({ peerId }) => peerId === this.peerId);
  }

  get #isConnected(): boolean {
    return this.#deps.transport.connectedPeers.includes(this.peerId);
  }
}
