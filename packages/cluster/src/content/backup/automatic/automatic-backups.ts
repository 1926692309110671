import { AspenError } from "@aspenjs/api";
import { mustDecode } from "@aspenjs/codec/internal";
import { backupOfName } from "@aspenjs/data-directory/internal";
import {
  BACKUP_LEDGER_KEY,
  backupLimits,
  decodeBackupLedger,
  encodeBackupLedger,
  type BackupLedger,
} from "@aspenjs/protocol/internal";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { LeaderTerm } from "../../../core/replication/leader-terms.ts";
import { SystemValue } from "../../../core/replication/system-value.ts";
import type { Needs } from "../../../foundation/feature.ts";
import type { NodeWarnings } from "../../../foundation/node-warnings.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { StopReason } from "../../../tasks/service.ts";
import { BackupMaker, type BackupMakerDeps } from "./backup-maker.ts";
import { BackupReports } from "./backup-reports.ts";
import { OwnMarker, type MarkerContent } from "./own-marker.ts";
import { Restorer } from "./restorer.ts";
import { retryMsAfter, timing } from "./timing.ts";

export interface AutomaticBackupsDeps
  extends Omit<BackupMakerDeps, "ledger" | "reports">, Needs<"nodeId" | "raft" | "state" | "transport" | "faults"> {
  readonly warnings: NodeWarnings;
  /** Whether the node still forms its cluster. It may yet be refused as a stray directory, so it makes no backup. */
  readonly isForming: () => boolean;
  /** Returns how much of `handOverMs` a node that stops has not used up. */
  readonly handOverMsLeft: () => number;
}

/**
 * Runs the three tasks of a node that has a destination for backups. An empty node guards the founding of a cluster,
 * every node with data renews its marker, and the leader makes the backups. BACKUPS.md has the design.
 */
export class AutomaticBackups {
  /** Guards the founding of a cluster. A node whose user has chosen to start empty has none. */
  readonly restorer: Restorer | undefined;
  readonly #deps: AutomaticBackupsDeps;
  readonly #ledger: SystemValue<BackupLedger>;
  readonly #reports: BackupReports;
  readonly #marker: OwnMarker;
  readonly #maker: BackupMaker;
  /** A stop has two phases. After the first, no new work begins. The second aborts the work that is under way. */
  readonly #finishing = new AbortController();
  readonly #stopping = new AbortController();
  #leading: Promise<void> | undefined;
  #storingSecrets: Promise<void> | undefined;
  #hasUnstoredSecrets = false;
  /** The latest verified backup, and when this node first saw it. */
  #seen: { readonly name: string | undefined; readonly sinceMs: number } | undefined;

  constructor(deps: AutomaticBackupsDeps) {
    const { backups, state, warnings } = deps;
    this.#deps = deps;
    this.#ledger = ledgerOf(state);
    this.#reports = new BackupReports(deps, warnings);
    this.#marker = new OwnMarker(deps, backups.destination);
    // The maker reads the ledger separately, so that its writes fail if the ledger has changed since it made its plan.
    this.#maker = new BackupMaker({ ...deps, ledger: ledgerOf(state), reports: this.#reports });
    const signal = this.#stopping.signal;
    this.restorer = backups.restore === "none" ? undefined : new Restorer({ ...deps, marker: this.#marker, signal });
  }

  /** The period, and the age of the latest verified backup if there is one. */
  get status(): { readonly everyMs: number; readonly ageMs: number | undefined } {
    const { backups, raft, logClock, clock } = this.#deps;
    const { everyMs = backupLimits.everyMsDefault } = backups;
    const verified = this.#ownLedger?.verified;
    const backup = backupOfName(verified?.name);
    if (verified === undefined || backup === undefined) return { everyMs, ageMs: undefined };
    // Only the leader knows the current log time.
    const ageMs =
      raft.view.role === "leader" ? logClock.nowMs() - verified.logTimeMs : clock.wallMs() - backup.createdMs;
    return { everyMs, ageMs: Math.max(0, Math.round(ageMs)) };
  }

  start(): void {
    const { keyring, raft, isForming } = this.#deps;
    keyring.onRotationChanged(() => {
      if (raft.view.role === "leader" && !isForming() && !this.#stopping.signal.aborted) this.#storeSecrets();
    });
    void this.#keepMarker();
  }

  lead(term: LeaderTerm): void {
    // The work of an earlier term ends first, because both would use one maker.
    this.#leading = Promise.resolve(this.#leading).then(() => this.#makeBackups(term));
  }

  /** Tells the program of a restore that another node has made while this one waited. Call it when the node is ready. */
  noteReady(): void {
    const ledger = this.restorer?.hasWaitedForRestore === true ? this.#ownLedger : undefined;
    if (ledger !== undefined) this.#reports.showRestore(ledger);
  }

  /** Reports what the latest backup has left out. A message of `undefined` says that it is complete. */
  showOmissions(message: string | undefined): void {
    this.#reports.show("content", message);
  }

  async stop(reason: StopReason): Promise<void> {
    const { clock, logger } = this.#deps;
    const stopped = new AspenError("shutting_down", "the node has stopped");
    this.#finishing.abort();
    if (reason === "requested" && this.#hasUnstoredSecrets) this.#storeSecrets();
    if (reason === "requested") await this.#finishBackup();
    this.#stopping.abort(stopped);
    // The claim of a restore stays, and the restored node continues it.
    const removal = this.restorer?.isDecided === true ? undefined : this.#marker.set(undefined);
    const reported = removal?.catch((error: unknown) => {
      const fields = { reason: asAspenError(error).message, waitMs: timing.silenceMs };
      logger.log("warn", "the backup marker cannot be removed, so a restore would have to wait", fields);
    });
    await waitAtMost(clock, timing.cleanUpMs, Promise.all([reported, this.#leading, this.#storingSecrets]));
    this.#marker.close(stopped);
    await this.restorer?.ended;
    await this.#deps.backups.destination.close();
  }

  /** Commits a restore, if this node has stopped for one. Call it when the stores are closed. */
  async commitRestore(): Promise<void> {
    const ledger = await this.restorer?.commit();
    if (ledger !== undefined) this.#reports.showRestore(ledger);
  }

  /**
   * Lets a running backup end. Usually the wait is short, because the next leader repeats the backup. It is long for that
   * repetition, or instances that each run only for a moment would never complete one.
   */
  async #finishBackup(): Promise<void> {
    const { handOverMsLeft, clock } = this.#deps;
    const ended = Promise.all([this.#leading, this.#storingSecrets]).then(() => true);
    if ((await waitAtMost(clock, timing.finishMs, ended)) === true || !this.#maker.isCatchingUp) return;
    if ((await waitAtMost(clock, handOverMsLeft(), ended)) === true) return;
    this.#reports.show(
      "backup",
      "this instance stops before an overdue backup is complete; let an instance run longer, or raise handOverMs",
    );
  }

  /** Records a step of a rotation at once, because the disks may be lost before the next round. */
  #storeSecrets(): void {
    this.#hasUnstoredSecrets = false;
    this.#storingSecrets = this.#maker.storeSecrets(this.#stopping.signal).catch((error: unknown) => {
      const problem =
        "the backups do not know of the change of the secret yet, so the old secret may still restore them";
      this.#deps.logger.log("warn", problem, { reason: asAspenError(error).message });
      this.#hasUnstoredSecrets = true;
    });
  }

  /** The ledger, if this cluster has begun a series of its own. */
  get #ownLedger(): BackupLedger | undefined {
    try {
      this.#ledger.refresh();
    } catch (error) {
      // The marker is still needed while a snapshot replaces the state. The leader reports a ledger that it cannot read.
      this.#deps.logger.log("debug", "the ledger of backups cannot be read", { reason: asAspenError(error).message });
    }
    const ledger = this.#ledger.value;
    return ledger?.clusterId === this.#deps.identity.clusterId && ledger.role === "writer" ? ledger : undefined;
  }

  async #makeBackups(term: LeaderTerm): Promise<void> {
    const { backups, isForming, clock } = this.#deps;
    const signal = AbortSignal.any([term.signal, this.#stopping.signal]);
    const ending = AbortSignal.any([term.signal, this.#finishing.signal]);
    while (isForming() && !ending.aborted) await sleep(clock, timing.localPollMs, ending);
    if (isForming()) return;
    for (let failureCount = 0; !signal.aborted;) {
      const outcome = await this.#maker.runRound(signal).catch(asAspenError);
      if (ending.aborted && (signal.aborted || typeof outcome === "number")) break;
      const isDone = typeof outcome === "number";
      failureCount = isDone ? 0 : failureCount + 1;
      const failure = isDone
        ? undefined
        : `the backup to ${backups.destination.location} has failed, and is tried again: ${outcome.message}`;
      this.#reports.show("backup", failure);
      const retryMs = Math.min(retryMsAfter(failureCount), backups.everyMs ?? Infinity);
      await sleep(clock, isDone ? Math.min(timing.renewalMs, Math.max(0, outcome)) : retryMs, ending);
      if (ending.aborted) break;
    }
    // The next leader reports these problems if they last.
    for (const kind of ["backup", "content", "cleanUp", "rival"] as const) this.#reports.show(kind, undefined);
  }

  async #keepMarker(): Promise<void> {
    const { backups, clock } = this.#deps;
    const { signal } = this.#finishing;
    while (!signal.aborted) {
      const outcome = await this.#renewMarker().catch(asAspenError);
      if (signal.aborted) return;
      const isDone = typeof outcome === "number";
      const problem = `this instance cannot renew its marker next to the backups in ${backups.destination.location}`;
      this.#reports.show("marker", isDone ? undefined : `${problem}: ${outcome.message}`);
      await sleep(clock, isDone ? outcome : timing.renewalRetryMs, signal);
    }
  }

  /** @returns the pause in milliseconds until the next renewal */
  async #renewMarker(): Promise<number> {
    const { raft } = this.#deps;
    const ledger = this.#ownLedger;
    this.#checkSchedule(ledger);
    const state = raft.view.leader === undefined ? "leaderless" : "serving";
    const content: MarkerContent | undefined =
      ledger === undefined ? this.restorer?.claim : { seriesId: ledger.seriesId, state };
    await this.#marker.set(content);
    if (content === undefined) return timing.localPollMs;
    if (content.state === "leaderless") {
      // No leader looks for other clusters now, and this node may belong to one that was replaced.
      await this.#maker.look(this.#stopping.signal);
      return timing.renewalRetryMs;
    }
    if (raft.view.role !== "leader") this.#reports.show("rival", undefined);
    return timing.renewalMs;
  }

  /** Warns if backups are overdue. A leader without the settings makes none, and has no failure to report. */
  #checkSchedule(ledger: BackupLedger | undefined): void {
    const { backups, isForming, clock } = this.#deps;
    const name = ledger?.verified?.name;
    if (this.#seen === undefined || this.#seen.name !== name || isForming()) {
      this.#seen = { name, sinceMs: clock.nowMs() };
    }
    const waitedMs = clock.nowMs() - this.#seen.sinceMs;
    const periodsMs = name === undefined ? 0 : 2 * (backups.everyMs ?? backupLimits.everyMsDefault);
    const problem =
      `the cluster has completed no backup for ${Math.round(waitedMs / 60_000)} minutes. The leader makes them, ` +
      'so check that every instance has the same settings for backups, and run "aspen health --cluster"';
    this.#reports.show("overdue", waitedMs > periodsMs + timing.overdueMs ? problem : undefined);
  }
}

function ledgerOf(state: AutomaticBackupsDeps["state"]): SystemValue<BackupLedger> {
  return new SystemValue(state, {
    key: BACKUP_LEDGER_KEY,
    decode: (bytes) => mustDecode(decodeBackupLedger, bytes, "unsupported", "a later release has made the last backup"),
    encode: encodeBackupLedger,
    onChange: () => {},
  });
}
