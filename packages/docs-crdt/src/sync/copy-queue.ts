import {
  AspenError,
  type CancelTimer,
  type Clock,
  type Logger,
  type PeerId,
  type Random,
  type Transport,
} from "@aspenjs/api";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { ReconciliationReport } from "../reconciliation/reconciliation.ts";
import { PeerCopy } from "./peer-copy.ts";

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

export interface CopyQueueDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Is called after a comparison with a peer whose replica had not yet been equal during the current connection. */
  readonly onMet: (document: SharedDocument) => void;
}

interface Place {
  readonly copy: PeerCopy;
  running: Promise<ReconciliationReport> | undefined;
  problem: unknown;
  failureCount: number;
  cancelRetry: CancelTimer | undefined;
}

/**
 * Schedules the reconciliations with the replicas of connected peers. It limits how many run at a time, and retries
 * those that fail.
 */
export class CopyQueue {
  readonly #deps: CopyQueueDeps;
  /**
   * The state for each document id and peer. It is indexed by document, so that the cost of a write does not grow with
   * the number of open documents.
   */
  readonly #places = new Map<string, Map<PeerId, Place>>();
  readonly #waiting = new Set<Place>();
  readonly #running = new Set<Place>();

  constructor(deps: CopyQueueDeps) {
    this.#deps = deps;
  }

  copyOf(peerId: PeerId, document: SharedDocument): PeerCopy {
    return this.#placeOf(peerId, document).copy;
  }

  copiesOf(document: SharedDocument): readonly PeerCopy[] {
    return this.#placesOf(document).map(({ copy }) => copy);
  }

  statusesOf(document: SharedDocument): readonly PeerStatus[] {
    return this.#placesOf(document).map(({ copy, problem }) => {
      const { peerId, equalAtMs, isBehind, heldBack } = copy;
      const difference = heldBack && new AspenError("conflict", heldBack.join("; "));
      const isEqual = equalAtMs !== undefined && !isBehind && difference === undefined;
      return { peerId, isEqual, equalAtMs, problem: problem ?? difference, ...(heldBack && { heldBack }) };
    });
  }

  /** Queues a reconciliation with the peer's replica. It starts as soon as the limits on concurrency allow. */
  request({ peerId, document }: PeerCopy): void {
    this.#waiting.add(this.#placeOf(peerId, document));
    this.#startWaiting();
  }

  /**
   * Queues a reconciliation after `quietMs`, unless one has finished by then. It is for a peer that has started a
   * reconciliation itself, and each call restarts the timer.
   */
  requestAfterQuiet({ peerId, document }: PeerCopy, quietMs: number): void {
    const place = this.#placeOf(peerId, document);
    this.#setRetry(place, quietMs, () => {
      if (!place.copy.hasMet) this.request(place.copy);
    });
  }

  /** Reconciles with the peer's replica now, regardless of the queue, or joins the reconciliation that is running. */
  async run(copy: PeerCopy): Promise<ReconciliationReport> {
    const place = this.#placeOf(copy.peerId, copy.document);
    place.running ??= this.#compare(place).finally(() => {
      place.running = undefined;
      this.#running.delete(place);
      this.#startWaiting();
    });
    return await place.running;
  }

  forget(isGone: (copy: PeerCopy) => boolean): void {
    for (const [id, places] of this.#places) {
      for (const place of places.values()) {
        if (!isGone(place.copy)) continue;
        place.cancelRetry?.();
        this.#waiting.delete(place);
        this.#running.delete(place);
        places.delete(place.copy.peerId);
      }
      if (places.size === 0) this.#places.delete(id);
    }
  }

  #startWaiting(): void {
    const running = [...this.#running];
    for (const place of this.#waiting) {
      if (running.length >= limits.sessionsMax) return;
      if (place.running !== undefined) continue;
      if (running.filter(({ copy }) => copy.peerId === place.copy.peerId).length >= limits.sessionsPerPeerMax) continue;
      running.push(place);
      // The error can be dropped, because `#compare` records it and schedules a retry.
      this.run(place.copy).catch(() => {});
    }
  }

  async #compare(place: Place): Promise<ReconciliationReport> {
    const { copy } = place;
    const { document, peerId } = copy;
    this.#waiting.delete(place);
    this.#running.add(place);
    place.cancelRetry?.();
    try {
      const isFirst = copy.equalAtMs === undefined;
      const report = await copy.reconcile();
      place.problem = undefined;
      place.failureCount = 0;
      if (isFirst) this.#deps.onMet(document);
      return report;
    } catch (error) {
      this.#deps.logger.log("debug", "a document was not synchronized", { peerId, document: document.id, error });
      // Forget the peer's proof, because it may have other grants at the next attempt.
      copy.noteProof(undefined);
      place.problem = error;
      // A refusal is not retried, because a peer that gets the document or a new ticket starts a comparison itself.
      const isRefused = AspenError.isCode(error, "not_found") || AspenError.isCode(error, "forbidden");
      if (!isRefused) this.#retryLater(place);
      throw error;
    }
  }

  #retryLater(place: Place): void {
    if (this.#places.get(place.copy.document.id)?.get(place.copy.peerId) !== place) return;
    const delayMs = Math.min(limits.retryMsMin * 2 ** place.failureCount, limits.roundMs);
    place.failureCount += 1;
    this.#setRetry(place, delayMs + this.#deps.random.below(delayMs), () => this.request(place.copy));
  }

  /** Sets the one retry timer of this document and peer, in place of an earlier one. `forget` cancels it. */
  #setRetry(place: Place, delayMs: number, retry: () => void): void {
    place.cancelRetry?.();
    place.cancelRetry = this.#deps.clock.setTimer(delayMs, retry);
  }

  #placesOf(document: SharedDocument): readonly Place[] {
    return [...(this.#places.get(document.id)?.values() ?? [])].filter(({ copy }) => copy.document === document);
  }

  #placeOf(peerId: PeerId, document: SharedDocument): Place {
    const places = this.#places.get(document.id) ?? new Map<PeerId, Place>();
    const known = places.get(peerId);
    if (known?.copy.document === document) return known;
    if (known !== undefined) this.#waiting.delete(known);
    const copy = new PeerCopy(this.#deps, peerId, document);
    const place: Place = {
      copy,
      running: undefined,
      problem: undefined,
      failureCount: 0,
      cancelRetry: undefined,
    };
    this.#places.set(document.id, places.set(peerId, place));
    return place;
  }
}
