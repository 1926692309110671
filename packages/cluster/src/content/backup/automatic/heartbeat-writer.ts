import {
  endLife,
  latestOf,
  lifeName,
  listLives,
  writeSmallFile,
  type LifeOwner,
  type HeartbeatState,
} from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex, SerialQueue } from "@aspenjs/runtime/internal";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { timing } from "../parts/timing.ts";

const RANDOM_BYTES = 8;
/**
 * A process keeps this many life files. With only one, a listing that overlaps a renewal could miss both the new file
 * and the removed one, and the node would seem to have stopped.
 */
export const LIFE_FILES_KEPT = 2;

export interface HeartbeatContent {
  readonly seriesId: string;
  readonly state: HeartbeatState;
}

/** What this process has last written, or tried to write. */
interface Shown {
  readonly owner: LifeOwner;
  readonly state: HeartbeatState;
  /** When the write began, if it has succeeded. */
  readonly writtenMs: number | undefined;
}

/**
 * Writes this node's heartbeat to the destination of backups, so that empty nodes do not restore a cluster that still
 * runs. Each renewal writes a new life file, and removes the oldest one.
 */
export class HeartbeatWriter {
  readonly #deps: Needs<"nodeId" | "clock" | "random" | "logger"> & { readonly destination: BackupDestination };
  /** Changes run one at a time, so that a slow renewal cannot bring back a file that was removed. */
  readonly #changes = new SerialQueue();
  readonly #closing = new AbortController();
  readonly #process: string;
  /** The optional steps whose failure is logged already. */
  readonly #failing = new Set<string>();
  /** The life files that this process has written and not removed, with the oldest first. */
  readonly #written: string[] = [];
  #count = 0;
  #shown: Shown | undefined;
  /** The series in which the files of this node's earlier processes have been dealt with. */
  #tidiedSeriesId: string | undefined;

  constructor(deps: Needs<"nodeId" | "clock" | "random" | "logger">, destination: BackupDestination) {
    this.#deps = { ...deps, destination };
    this.#process = bytesToHex(deps.random.bytes(RANDOM_BYTES));
  }

  /**
   * Writes a heartbeat with this content, unless it has just done so. `undefined` records that the node has stopped.
   * @throws AspenError
   */
  set(content: HeartbeatContent | undefined): Promise<void> {
    return this.#changes.run(async () => {
      const { destination, clock } = this.#deps;
      const late = new AbortController();
      const problem = `${destination.location} has not answered within ${timing.renewalLateMs} ms`;
      const cancel = clock.setTimer(timing.renewalLateMs, () => late.abort(new AspenError("unavailable", problem)));
      const signal = AbortSignal.any([late.signal, this.#closing.signal]);
      try {
        const earlier = this.#shown?.owner;
        if (content !== undefined) await this.#renew(content, signal);
        if (earlier === undefined || earlier.seriesId === content?.seriesId) return;
        if (content !== undefined) return await this.#attempt("end an earlier series", this.#end(earlier, signal));
        await this.#end(earlier, signal);
        this.#shown = undefined;
      } finally {
        cancel();
      }
    });
  }

  close(reason: AspenError): void {
    this.#closing.abort(reason);
  }

  async #renew({ seriesId, state }: HeartbeatContent, signal: AbortSignal): Promise<void> {
    const { nodeId, destination, clock } = this.#deps;
    const last = this.#shown?.owner.seriesId === seriesId ? this.#shown : undefined;
    const startMs = clock.nowMs();
    const isFresh = startMs - (last?.writtenMs ?? -Infinity) < timing.renewalMs - timing.renewalRetryMs;
    if (last?.state === state && isFresh) return;
    const owner = { seriesId, nodeId, process: this.#process };
    const name = lifeName(owner, (this.#count += 1), state);
    const shown = { owner, state, writtenMs: undefined };
    this.#shown = shown;
    await writeSmallFile(destination, name, undefined, signal);
    this.#shown = { ...shown, writtenMs: startMs };
    const oldest = this.#written.push(name) > LIFE_FILES_KEPT ? this.#written.shift() : undefined;
    if (oldest !== undefined) await this.#attempt("remove a sign of life", destination.remove(oldest, signal));
    if (this.#tidiedSeriesId === seriesId) return;
    this.#tidiedSeriesId = seriesId;
    await this.#attempt("end the signs of life of an earlier process", this.#endEarlierProcesses(owner, signal));
  }

  async #endEarlierProcesses({ seriesId, nodeId }: LifeOwner, signal: AbortSignal): Promise<void> {
    const { destination } = this.#deps;
    for (const life of await listLives(destination, { seriesId, nodeId }, signal)) {
      if (latestOf(life).process !== this.#process) await endLife(destination, life, signal);
    }
  }

  /** Ends the heartbeat. It writes `stopped` first, because removing the files takes longer, and may be rejected. */
  async #end(owner: LifeOwner, signal: AbortSignal): Promise<void> {
    const { destination } = this.#deps;
    this.#shown &&= this.#shown.owner === owner ? { ...this.#shown, writtenMs: undefined } : this.#shown;
    const name = lifeName(owner, (this.#count += 1), "stopped");
    const [stop] = await Promise.allSettled([writeSmallFile(destination, name, undefined, signal)]);
    const tidy = async (): Promise<void> => {
      // Those of the node's earlier processes are still there if no renewal of this one has succeeded.
      for (const life of await listLives(destination, { seriesId: owner.seriesId, nodeId: owner.nodeId }, signal)) {
        await endLife(destination, life, signal);
      }
    };
    await (stop.status === "fulfilled" ? this.#attempt("remove its signs of life", tidy()) : tidy());
  }

  /** Awaits a step that a locked bucket rejects each time, and logs only the first of several failures. */
  async #attempt(what: string, step: Promise<void>): Promise<void> {
    const failure = await step.then(() => undefined, asAspenError);
    if (failure === undefined) return void this.#failing.delete(what);
    if (this.#failing.has(what) || this.#closing.signal.aborted) return;
    this.#failing.add(what);
    this.#deps.logger.log("info", `this node cannot ${what} next to the backups`, { reason: failure.message });
  }
}
