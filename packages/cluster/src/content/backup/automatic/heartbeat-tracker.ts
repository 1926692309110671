import type { Marker, Series } from "@aspenjs/data-directory/internal";
import { timing } from "../parts/timing.ts";

/** What repeated looks at a marker have shown about its node. */
export type Liveness = "running" | "unknown" | "ended";

interface Watched {
  readonly text: string;
  readonly hasChanged: boolean;
  silentMs: number;
}

/**
 * Tells running nodes from ended ones by whether their markers change. It measures on this node's monotonic clock, so
 * no wall clock matters.
 */
export class MarkerWatch {
  #watched: ReadonlyMap<string, Watched> = new Map();
  #lastLookMs: number | undefined;

  /** @param listingMs how long the listing may take by its size alone */
  note(all: readonly Series[], nowMs: number, listingMs = 0): void {
    const gapMs = nowMs - (this.#lastLookMs ?? nowMs);
    // A long gap may hide an outage of the destination.
    if (gapMs > 2 * timing.lookMs + listingMs) this.noteOutage();
    const isSteady = this.#lastLookMs !== undefined;
    const next = ({ name, text }: Marker): readonly [string, Watched] => {
      const last = this.#watched.get(name);
      if (last?.text === text) return [name, { ...last, silentMs: last.silentMs + (isSteady ? gapMs : 0) }];
      return [name, { text, hasChanged: isSteady || last !== undefined, silentMs: 0 }];
    };
    this.#watched = new Map(all.flatMap(({ markers }) => markers.map(next)));
    this.#lastLookMs = nowMs;
  }

  /**
   * Records that the destination has failed. It may have failed for the other nodes too, so that time does not count
   * as silence, and they get two more periods to renew their markers.
   */
  noteOutage(): void {
    this.#lastLookMs = undefined;
    for (const each of this.#watched.values()) {
      each.silentMs = Math.min(each.silentMs, timing.silenceMs - 2 * timing.renewalMs);
    }
  }

  endedAmong(all: readonly Series[]): readonly Marker[] {
    return all.flatMap(({ markers }) => markers).filter((marker) => this.livenessOf(marker) === "ended");
  }

  readonly livenessOf = ({ name }: Marker): Liveness => {
    const { silentMs = 0, hasChanged = false } = this.#watched.get(name) ?? {};
    if (silentMs >= timing.silenceMs) return "ended";
    return hasChanged ? "running" : "unknown";
  };
}
