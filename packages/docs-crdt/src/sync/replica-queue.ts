import type { PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { PeerReplica } from "./peer-replica.ts";

/** The state of the synchronization of one document with one connected peer. */
export interface PeerStatus {
  readonly peerId: PeerId;
  /** Whether the peer is known to have every entry of this replica that it may read. */
  readonly isEqual: boolean;
  /** When the replicas were last found or made equal, in milliseconds since 1970. */
  readonly equalAtMs: number | undefined;
  /** Why the last attempt failed, or why the replicas still differed after it. */
  readonly problem: unknown;
  /** Messages that say which changes either side delayed or refused at the last comparison, one for each reason. */
  readonly heldBack?: readonly string[];
}

/** How the comparisons that this node begins with one peer are going. */
export interface PeerProgress {
  readonly peerReplica: PeerReplica;
  /** Whether a comparison is running or queued. */
  readonly isBusy: boolean;
  /** Why the last comparison failed. */
  readonly problem: unknown;
}

export interface ReplicaQueueDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Is called after a comparison with a peer whose replica had not yet been equal during the current connection. */
  readonly onMet: (document: SharedDocument) => void;
  /** Is called after every comparison, whether or not it has succeeded. */
  readonly onEnded: () => void;
}

interface Place {
  readonly peerReplica: PeerReplica;
  running: Promise<ReconciliationReport> | undefined;
  problem: unknown;
  failureCount: number;
  cancelRetry: CancelTimer | undefined;
}

/**
 * Schedules the reconciliations with the replicas of connected peers. It limits how many run at a time, and retries
 * those that fail.
 */
export class ReplicaQueue {
  readonly #deps: ReplicaQueueDeps;
  /**
   * The state for each document id and peer. It is indexed by document, so that the cost of a write does not grow with
   * the number of open documents.
   */
  readonly #places = new Map<string, Map<PeerId, Place>>();
  readonly #waiting = new Set<Place>();
  readonly #running = new Set<Place>();

  constructor(deps: ReplicaQueueDeps) {
    this.#deps = deps;
  }

  replicaOf(peerId: PeerId, document: SharedDocument): PeerReplica {
    return this.#placeOf(peerId, document).peerReplica;
  }

  replicasOf(document: SharedDocument): readonly PeerReplica[] {
    return this.#placesOf(document).map(({ peerReplica }) => peerReplica);
  }

  statusesOf(document: SharedDocument): readonly PeerStatus[] {
    return this.#placesOf(document).map(({ peerReplica, problem }) => {
      const { peerId, equalAtMs, isBehind, heldBack } = peerReplica;
      const difference = heldBack && new AspenError("conflict", heldBack.join("; "));
      const isEqual = equalAtMs !== undefined && !isBehind && difference === undefined;
      return {
        peerId,
        isEqual,
        equalAtMs,
        problem: problem ?? difference,
        ...(heldBack && { heldBack: [...heldBack] }),
      };
    });
  }

  progressOf(document: SharedDocument): readonly PeerProgress[] {
    return this.#placesOf(document).map((place) => {
      const { peerReplica, problem, running } = place;
      return { peerReplica, problem, isBusy: running !== undefined || this.#waiting.has(place) };
    });
  }

  /** Queues a reconciliation with the peer's replica. It starts as soon as the limits on concurrency allow. */
  request({ peerId, document }: PeerReplica): void {
    this.#waiting.add(this.#placeOf(peerId, document));
    this.#startWaiting();
  }

  /**
   * Queues a reconciliation after `quietMs`, unless one has finished by then. It is for a peer that has started a
   * reconciliation itself, and each call restarts the timer.
   */
  requestAfterQuiet({ peerId, document }: PeerReplica, quietMs: number): void {
    const place = this.#placeOf(peerId, document);
    this.#setRetry(place, quietMs, () => {
      if (!place.peerReplica.hasMet) this.request(place.peerReplica);
    });
  }

  /** Reconciles with the peer's replica now, regardless of the queue, or joins the reconciliation that is running. */
  async run(peerReplica: PeerReplica): Promise<ReconciliationReport> {
    const place = this.#placeOf(peerReplica.peerId, peerReplica.document);
    place.running ??= this.#compare(place).finally(() => {
      place.running = undefined;
      this.#running.delete(place);
      this.#startWaiting();
      this.#deps.onEnded();
    });
    return await place.running;
  }

  forget(isGone: (peerReplica: PeerReplica) => boolean): void {
    for (const [id, places] of this.#places) {
      for (const place of places.values()) {
        if (!isGone(place.peerReplica)) continue;
        place.cancelRetry?.();
        this.#waiting.delete(place);
        this.#running.delete(place);
        places.delete(place.peerReplica.peerId);
      }
      if (places.size === 0) this.#places.delete(id);
    }
  }

  #startWaiting(): void {
    const running = [...this.#running];
    for (const place of this.#waiting) {
      if (running.length >= limits.sessionsMax) return;
      if (place.running !== undefined) continue;
      const withPeer = running.filter(({ peerReplica }) => peerReplica.peerId === place.peerReplica.peerId);
      if (withPeer.length >= limits.sessionsPerPeerMax) continue;
      running.push(place);
      // The error can be dropped, because `#compare` records it and schedules a retry.
      this.run(place.peerReplica).catch(() => {});
    }
  }

  async #compare(place: Place): Promise<ReconciliationReport> {
    const { peerReplica } = place;
    const { document, peerId } = peerReplica;
    this.#waiting.delete(place);
    this.#running.add(place);
    place.cancelRetry?.();
    try {
      const isFirst = peerReplica.equalAtMs === undefined;
      const report = await peerReplica.reconcile();
      place.problem = undefined;
      place.failureCount = 0;
      if (isFirst) this.#deps.onMet(document);
      return report;
    } catch (error) {
      this.#deps.logger.log("debug", "a document was not synchronized", { peerId, document: document.id, error });
      // Forget the peer's proof, because it may have other grants at the next attempt.
      peerReplica.noteProof(undefined);
      place.problem = error;
      // A refusal is not retried, because a peer that gets the document or a new ticket starts a comparison itself.
      const isRefused = AspenError.isCode(error, "not_found") || AspenError.isCode(error, "forbidden");
      if (!isRefused) this.#retryLater(place);
      throw error;
    }
  }

  #retryLater(place: Place): void {
    if (this.#places.get(place.peerReplica.document.id)?.get(place.peerReplica.peerId) !== place) return;
    const delayMs = backoffMs(limits.retryMsMin, place.failureCount, limits.roundMs);
    place.failureCount += 1;
    this.#setRetry(place, delayMs + this.#deps.random.below(delayMs), () => this.request(place.peerReplica));
  }

  /** Sets the one retry timer of this document and peer, in place of an earlier one. `forget` cancels it. */
  #setRetry(place: Place, delayMs: number, retry: () => void): void {
    place.cancelRetry?.();
    place.cancelRetry = this.#deps.clock.setTimer(delayMs, retry);
  }

  #placesOf(document: SharedDocument): readonly Place[] {
    return [...(this.#places.get(document.id)?.values() ?? [])].filter(
      ({ peerReplica }) => peerReplica.document === document,
    );
  }

  #placeOf(peerId: PeerId, document: SharedDocument): Place {
    const places = this.#places.get(document.id) ?? new Map<PeerId, Place>();
    const known = places.get(peerId);
    if (known?.peerReplica.document === document) return known;
    if (known !== undefined) this.#waiting.delete(known);
    const peerReplica = new PeerReplica(this.#deps, peerId, document);
    const place: Place = {
      peerReplica,
      running: undefined,
      problem: undefined,
      failureCount: 0,
      cancelRetry: undefined,
    };
    this.#places.set(document.id, places.set(peerId, place));
    return place;
  }
}
