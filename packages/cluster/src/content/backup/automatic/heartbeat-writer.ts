import {
  endLife,
  latestOf,
  lifeName,
  listLives,
  heartbeatFileName,
  writeSmallFile,
  type LifeOwner,
  type HeartbeatState,
} from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex, SerialQueue } from "@aspenjs/runtime/internal";
import { REWRITE_MARKER_STEP, rewriteMarkerFile } from "../../../compat/backups.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { timing } from "../parts/timing.ts";

const RANDOM_BYTES = 8;

export interface HeartbeatContent {
  readonly seriesId: string;
  readonly state: HeartbeatState;
}

/** What this process has last written, or tried to write. */
interface Shown {
  readonly owner: LifeOwner;
  readonly name: string;
  readonly state: HeartbeatState;
  /** When the write began, if it has succeeded. */
  readonly writtenMs: number | undefined;
}

/**
 * Writes this node's heartbeat to the destination of backups, so that empty nodes do not restore a cluster that still
 * runs. Each renewal writes a new life file, and removes the previous one. It also calls `rewriteMarkerFile`, whose
 * failure is only logged.
 */
export class HeartbeatWriter {
  readonly #deps: Needs<"nodeId" | "clock" | "random" | "logger"> & { readonly destination: BackupDestination };
  /** Changes run one at a time, so that a slow renewal cannot bring back a file that was removed. */
  readonly #changes = new SerialQueue();
  readonly #closing = new AbortController();
  readonly #process: string;
  /** The optional steps whose failure is logged already. */
  readonly #failing = new Set<string>();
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
    const shown = { owner, state, name: lifeName(owner, (this.#count += 1), state), writtenMs: undefined };
    this.#shown = shown;
    const attempted = this.#attempt(REWRITE_MARKER_STEP, rewriteMarkerFile(this.#deps, owner, state, signal));
    try {
      await writeSmallFile(destination, shown.name, undefined, signal);
    } finally {
      await attempted;
    }
    this.#shown = { ...shown, writtenMs: startMs };
    if (last !== undefined) await this.#attempt("remove a sign of life", destination.remove(last.name, signal));
    if (this.#tidiedSeriesId === seriesId) return;
    this.#tidiedSeriesId = seriesId;
    await this.#attempt("end the signs of life of an earlier process", this.#endEarlierProcesses(owner, signal));
  }

  async #endEarlierProcesses({ seriesId, nodeId }: LifeOwner, signal: AbortSignal): Promise<void> {
    const { destination } = this.#deps;
    for (const life of await listLives(destination, { seriesId, nodeId }, signal)) {
      if (latestOf(life).process !== this.#process) await endLife(destination, life, undefined, signal);
    }
  }

  /** Ends the heartbeat. It writes `stopped` first, because removing the files takes longer, and may be rejected. */
  async #end(owner: LifeOwner, signal: AbortSignal): Promise<void> {
    const { destination } = this.#deps;
    this.#shown &&= this.#shown.owner === owner ? { ...this.#shown, writtenMs: undefined } : this.#shown;
    const stopped = writeSmallFile(destination, lifeName(owner, (this.#count += 1), "stopped"), undefined, signal);
    const unmarked = destination.remove(heartbeatFileName(owner.seriesId, owner.nodeId), signal);
    const [stop, removal] = await Promise.allSettled([stopped, unmarked]);
    // The life files stay while the `.marker` file does, because that file would count again without them.
    const tidy = async (): Promise<void> => {
      if (removal.status === "rejected") throw asAspenError(removal.reason);
      // Those of the node's earlier processes are still there if no renewal of this one has succeeded.
      for (const life of await listLives(destination, { seriesId: owner.seriesId, nodeId: owner.nodeId }, signal)) {
        await endLife(destination, life, undefined, signal);
      }
    };
    await (stop.status === "fulfilled" ? this.#attempt("remove its marker", tidy()) : tidy());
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
