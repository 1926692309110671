import type { AspenError } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { LeaderTerm } from "../../../core/replication/leader-terms.ts";
import type { BackupParts } from "../../../foundation/backup-parts.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { BackupReports } from "../parts/backup-reports.ts";
import { retryMsAfter, timing } from "../parts/timing.ts";
import type { BackupMaker } from "./backup-maker.ts";
import type { BackupRequests } from "./backup-requests.ts";

export interface BackupRoundsDeps extends Needs<"clock" | "logger"> {
  readonly backups: BackupParts;
  readonly maker: BackupMaker;
  readonly reports: BackupReports;
  readonly requests: BackupRequests;
  readonly isForming: () => boolean;
  /** After this signal, no new round begins. */
  readonly finishing: AbortSignal;
  /** Aborts a round that is under way. */
  readonly stopping: AbortSignal;
}

/** Runs the leader's rounds of full backups, with the pauses between them. */
export class BackupRounds {
  /** When the latest round began whose failure a repetition would not end soon, such as a refusal of the credentials. */
  rejectedMs = -Infinity;
  readonly #deps: BackupRoundsDeps;
  #wake: (() => void) | undefined;
  #retry: (() => void) | undefined;
  #leading: Promise<void> | undefined;
  #storingSecrets: Promise<void> | undefined;
  #hasUnstoredSecrets = false;

  constructor(deps: BackupRoundsDeps) {
    this.#deps = deps;
  }

  /** Resolves when the work that is under way has ended. */
  get ended(): Promise<true> {
    return Promise.all([this.#leading, this.#storingSecrets]).then(() => true);
  }

  lead(term: LeaderTerm): void {
    // The work of an earlier term ends first, because both would use one maker.
    this.#leading = Promise.resolve(this.#leading).then(() => this.#run(term));
  }

  /** Ends the pause after a round that has succeeded. */
  wake(): void {
    this.#wake?.();
  }

  /** Ends the pause after a round that has failed. */
  retry(): void {
    this.#retry?.();
  }

  /** Records a step of a rotation at once, because the disks may be lost before the next round. */
  storeSecrets(): void {
    const { maker, stopping, logger } = this.#deps;
    this.#hasUnstoredSecrets = false;
    this.#storingSecrets = maker.storeSecrets(stopping).catch((error: unknown) => {
      const problem =
        "the backups do not know of the change of the secret yet, so the old secret may still restore them";
      logger.log("warn", problem, { reason: asAspenError(error).message });
      this.#hasUnstoredSecrets = true;
    });
  }

  retrySecrets(): void {
    if (this.#hasUnstoredSecrets) this.storeSecrets();
  }

  async #run(term: LeaderTerm): Promise<void> {
    const { backups, maker, reports, isForming, finishing, stopping, clock } = this.#deps;
    const signal = AbortSignal.any([term.signal, stopping]);
    const ending = AbortSignal.any([term.signal, finishing]);
    while (isForming() && !ending.aborted) await sleep(clock, timing.localPollMs, ending);
    if (isForming()) return;
    for (let failureCount = 0; !signal.aborted;) {
      const needed = new Promise<void>((resolve) => (this.#wake = resolve));
      const mayWork = new Promise<void>((resolve) => (this.#retry = resolve));
      const startMs = clock.nowMs();
      const outcome = await maker.runRound(signal).catch(asAspenError);
      const isDone = typeof outcome === "number";
      if (ending.aborted && (signal.aborted || isDone)) break;
      failureCount = isDone ? 0 : failureCount + 1;
      if (!isDone && outcome.code !== "unavailable") this.rejectedMs = startMs;
      this.#report(isDone ? undefined : outcome);
      const retryMs = Math.min(retryMsAfter(failureCount), backups.everyMs ?? Infinity, maker.retryMsMax);
      if (isDone) await waitAtMost(clock, Math.min(timing.pollMs, Math.max(0, outcome)), needed, ending);
      else await waitAtMost(clock, retryMs, mayWork, ending);
      if (ending.aborted) break;
    }
    // The next leader reports these problems if they last.
    for (const kind of ["backup", "content", "cleanUp", "rival"] as const) reports.show(kind, undefined);
  }

  #report(error: AspenError | undefined): void {
    const { backups, reports, requests } = this.#deps;
    // A leader that hands over rejects every write for a moment, and its successor makes the backup.
    if (error?.details["reason"] === "transferring") return;
    const failure =
      error && `the backup to ${backups.destination.location} has failed, and is tried again: ${error.message}`;
    reports.show("backup", failure);
    requests.noteRound(failure);
  }
}
