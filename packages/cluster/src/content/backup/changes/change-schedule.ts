import type { AspenError } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { BackupReports } from "../parts/backup-reports.ts";
import { timing } from "../parts/timing.ts";
import type { ChangeShipper } from "./change-shipper.ts";

export interface ChangeScheduleDeps extends Needs<"raft" | "clock"> {
  readonly shipper: ChangeShipper;
  readonly reports: BackupReports;
  readonly location: string;
  readonly onBackupNeeded: () => void;
}

/** Decides when a node stores its changes: regularly as the leader, after a while without a leader, and at its stop. */
export class ChangeSchedule {
  readonly #deps: ChangeScheduleDeps;
  #onChange: (() => void) | undefined;
  #failureCount = 0;

  constructor(deps: ChangeScheduleDeps) {
    this.#deps = deps;
  }

  noteApplied(): void {
    if (this.#deps.shipper.noteApplied()) this.#onChange?.();
  }

  /**
   * Stores the changes until `leading` aborts. It goes on reading the history while a file is under way.
   * @param signal aborts the upload of a file
   */
  async lead(leading: AbortSignal, signal: AbortSignal): Promise<void> {
    const { shipper, clock, reports, onBackupNeeded } = this.#deps;
    let isStoring = false;
    let dueMs = -Infinity;
    let wasNeeded = false;
    const store = async (hasFile: boolean): Promise<void> => {
      isStoring = true;
      const startMs = clock.nowMs();
      const failure = await shipper.advance(signal, leading).then(() => undefined, asAspenError);
      // A cursor alone does not use up the period, so that the first write after a quiet time is stored at once.
      if (hasFile || failure !== undefined) dueMs = startMs + timing.changesMs;
      if (!leading.aborted) this.#report(failure);
      isStoring = false;
    };
    while (!leading.aborted) {
      const changed = new Promise<void>((resolve) => (this.#onChange = resolve));
      let isBusy = true;
      try {
        const tail = await shipper.read();
        const isNeeded = shipper.needsBackup;
        if (isNeeded && !wasNeeded) onBackupNeeded();
        wasNeeded = isNeeded;
        const isDue = clock.nowMs() >= dueMs || (tail?.isFileFull === true && this.#failureCount === 0);
        if (!isStoring && isDue && shipper.hasWork) void store(tail?.pending.length !== 0);
        isBusy = isStoring || shipper.hasWork;
      } catch (error) {
        if (!leading.aborted) this.#report(asAspenError(error));
        await sleep(clock, timing.changesMs, leading);
      }
      if (!isBusy) this.#report(undefined);
      if (!isBusy) await waitAtMost(clock, timing.pollMs, changed, leading);
      await sleep(clock, timing.readChangesMs, leading);
    }
    // The next leader reports the problem if it lasts.
    this.#failureCount = 0;
    reports.show("changes", undefined);
  }

  /** Stores the changes whenever this node has been without a leader for a while, until `ending` aborts. */
  async watchLeader(ending: AbortSignal, signal: AbortSignal): Promise<void> {
    const { shipper, raft, clock } = this.#deps;
    for (let ledMs = clock.nowMs(); !ending.aborted; await sleep(clock, timing.emptyPollMs, ending)) {
      if (raft.view.leader !== undefined) {
        ledMs = clock.nowMs();
        if (raft.view.role !== "leader") this.#report(undefined);
      } else if (clock.nowMs() - ledMs >= timing.leaderlessMs) {
        const failure = await shipper.store(signal).then(() => undefined, asAspenError);
        if (!ending.aborted) this.#report(failure);
        if (failure !== undefined) await sleep(clock, timing.changesMs, ending);
      }
    }
  }

  /**
   * Stores all changes of a node that stops, and tries again until the signal aborts.
   * @returns the last failure, if the destination still lacks some of them
   */
  async storeAtStop(signal: AbortSignal): Promise<AspenError | undefined> {
    const { shipper, clock } = this.#deps;
    for (;;) {
      const failure = await shipper.store(signal).then(() => undefined, asAspenError);
      if (failure?.code !== "unavailable") return failure;
      await sleep(clock, timing.emptyPollMs, signal);
      if (signal.aborted) return failure;
    }
  }

  /** A single failure is not reported, because the next attempt follows within seconds. */
  #report(failure: AspenError | undefined): void {
    const { reports, location } = this.#deps;
    this.#failureCount = failure === undefined ? 0 : this.#failureCount + 1;
    if (this.#failureCount === 1) return;
    const problem = `the latest changes cannot be stored in ${location}, so a restore would lose them`;
    reports.show("changes", failure && `${problem}. This is tried again: ${failure.message}`);
  }
}
