import type { Heartbeat, Series } from "@aspenjs/data-directory/internal";
import { timing } from "../parts/timing.ts";

/** Whether the node of a heartbeat file runs, judged by repeated polls of the destination. */
export type Liveness = "running" | "unknown" | "ended";

interface Watched {
  readonly text: string;
  readonly hasChanged: boolean;
  silentMs: number;
}

/**
 * Tracks the heartbeat files at the destination across polls. A node counts as `running` once its file has changed, and
 * as `ended` once the file has stayed the same for 75 s (`silenceMs`). That time is measured on this node's monotonic
 * clock, so no wall clock matters.
 */
export class HeartbeatTracker {
  #watched: ReadonlyMap<string, Watched> = new Map();
  #lastPollMs: number | undefined;

  /** @param listingMs how long the listing may take by its size alone */
  note(all: readonly Series[], nowMs: number, listingMs = 0): void {
    const gapMs = nowMs - (this.#lastPollMs ?? nowMs);
    // A long gap may hide an outage of the destination.
    if (gapMs > 2 * timing.pollMs + listingMs) this.noteOutage();
    const isSteady = this.#lastPollMs !== undefined;
    const next = ({ name, text }: Heartbeat): readonly [string, Watched] => {
      const last = this.#watched.get(name);
      if (last?.text === text) return [name, { ...last, silentMs: last.silentMs + (isSteady ? gapMs : 0) }];
      return [name, { text, hasChanged: isSteady || last !== undefined, silentMs: 0 }];
    };
    this.#watched = new Map(all.flatMap(({ heartbeats }) => heartbeats.map(next)));
    this.#lastPollMs = nowMs;
  }

  /**
   * Records that the destination has failed. It may have failed for the other nodes too, so that time does not count
   * as silence, and they get two more periods to renew their heartbeat files.
   */
  noteOutage(): void {
    this.#lastPollMs = undefined;
    for (const each of this.#watched.values()) {
      each.silentMs = Math.min(each.silentMs, timing.silenceMs - 2 * timing.renewalMs);
    }
  }

  endedAmong(all: readonly Series[]): readonly Heartbeat[] {
    return all.flatMap(({ heartbeats }) => heartbeats).filter((heartbeat) => this.livenessOf(heartbeat) === "ended");
  }

  readonly livenessOf = ({ name }: Heartbeat): Liveness => {
    const { silentMs = 0, hasChanged = false } = this.#watched.get(name) ?? {};
    if (silentMs >= timing.silenceMs) return "ended";
    return hasChanged ? "running" : "unknown";
  };
}
