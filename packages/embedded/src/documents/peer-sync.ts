/** The time with one connected peer. `DocumentSync` sends the changes; this finds out what has become of them. */
import { AspenError, type PeerId, type Transport } from "@aspenjs/api";
import type { DocumentSync, PeerStatus } from "@aspenjs/docs-crdt";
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

/** `refused`: the peer answers, and does not synchronize. */
export interface PeerSyncEnd {
  readonly kind: "lost" | "refused";
  readonly error: AspenError;
}

export class PeerSync {
  readonly peerId: PeerId;
  /** Whether a comparison has come to its end. */
  hasMet = false;
  readonly #deps: PeerSyncDeps;
  readonly #alarm: Alarm;
  readonly #values: ValueTransfers;
  #isDoubted = true;
  /** From a doubt until the end of a comparison that was asked for after it. */
  #isUnconfirmed = true;
  /** The last position of the copy when it was last seen to be synced and idle. */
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

  /** Call it when the copy or the connection has changed. */
  review(): void {
    this.#alarm.ring();
    this.#values.alarm.ring();
  }

  /** Compares the copies although they seem equal: messages may have been lost while the page slept. */
  doubt(): void {
    this.#isDoubted = true;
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
        this.hasMet = true;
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
      // A fetch ends with its signal, and a question with the connection.
      await this.#deps.transport.disconnect(this.peerId);
      await transfers;
    }
  }

  /** A peer does not announce that a document was deleted or a ticket has ended, and a browser may lose a copy silently. */
  async #idle(): Promise<void> {
    const hasRung = await this.#alarm.pause(limits.syncCheckMs);
    if (hasRung || this.state.kind !== "synced") return;
    this.#isDoubted = true;
    this.#idlePosition = this.#deps.document.replica.set.lastPosition;
  }

  async #compare(): Promise<void> {
    const { sync, document, clock } = this.#deps;
    this.#isDoubted = false;
    for (let attempt = 1; ; attempt += 1) {
      try {
        await sync.synchronize(document, this.peerId);
        this.#isUnconfirmed = this.#isDoubted;
        return this.#values.alarm.ring();
      } catch (error) {
        const mayPass = error instanceof AspenError && error.retryable && error.code !== "timeout";
        if (!mayPass || !this.#isConnected) throw error;
        // A copy that has nothing to send can wait for a busy peer.
        const mayWait = error.code === "resource_exhausted" && document.replica.set.lastPosition === this.#idlePosition;
        if (!mayWait && attempt >= limits.syncAttemptsMax) throw error;
        await sleep(clock, Math.min(attempt * limits.syncRetryMsMin, limits.syncRetryMsMax));
      }
    }
  }

  get #isDue(): boolean {
    const status = this.#status;
    if (this.#isDoubted || status === undefined) return true;
    // `DocumentSync` offers again what was held back.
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
