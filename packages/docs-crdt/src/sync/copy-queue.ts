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

/** How a document stands to the copy of a connected peer. */
export interface PeerStatus {
  readonly peerId: PeerId;
  /** The peer is known to have everything that this copy has and that it may read. */
  readonly isEqual: boolean;
  /** When the copies were last found or made equal, in milliseconds since 1970. */
  readonly equalAtMs: number | undefined;
  /** Why the last attempt failed, or why the copies still differed after it. */
  readonly problem: unknown;
  /** What one of the two held back at the last comparison, in one sentence for each reason. */
  readonly heldBack?: readonly string[];
}

export interface CopyQueueDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** A comparison has ended, and the two copies had not been equal in this connection before it. */
  readonly onMet: (document: SharedDocument) => void;
}

interface Place {
  readonly copy: PeerCopy;
  running: Promise<ReconciliationReport> | undefined;
  problem: unknown;
  failureCount: number;
  cancelRetry: CancelTimer | undefined;
}

/** The copies of connected peers, which take turns in becoming equal to those of this node. */
export class CopyQueue {
  readonly #deps: CopyQueueDeps;
  /** By the id of the document, so that a write costs the same however many are open. */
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

  /** Compares the two as soon as it is their turn. */
  request({ peerId, document }: PeerCopy): void {
    this.#waiting.add(this.#placeOf(peerId, document));
    this.#startWaiting();
  }

  /** Compares the two when the peer, which has begun, has said nothing for a while. */
  requestAfterQuiet({ peerId, document }: PeerCopy, quietMs: number): void {
    const place = this.#placeOf(peerId, document);
    this.#setRetry(place, quietMs, () => {
      if (!place.copy.hasMet) this.request(place.copy);
    });
  }

  /** Compares the two now. */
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
      // The place remembers the failure, and tries again.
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
      // The peer may have other grants at the next attempt.
      copy.noteProof(undefined);
      place.problem = error;
      // A peer that gets the document, or another ticket, begins itself.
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

  /** A place has one timer, which ends with it. */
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
