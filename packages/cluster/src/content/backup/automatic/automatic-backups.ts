import { AspenError, type BackupStatus } from "@aspenjs/api";
import { mustDecode, tryDecode } from "@aspenjs/codec/internal";
import { backupOfName } from "@aspenjs/data-directory/internal";
import {
  BACKUP_LEDGER_KEY,
  backupLimits,
  decodeBackupLedger,
  decodeRestoreNote,
  encodeBackupLedger,
  RESTORE_NOTE_KEY,
  type BackupLedger,
} from "@aspenjs/protocol/internal";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { LeaderTerm } from "../../../core/replication/leader-terms.ts";
import { SystemValue } from "../../../core/replication/system-value.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { handOverMsOf } from "../../../foundation/node-config.ts";
import { isInitialized } from "../../../foundation/node-parts.ts";
import type { NodeWarnings } from "../../../foundation/node-warnings.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { StopReason } from "../../../tasks/service.ts";
import type { NodeDocuments } from "../../documents/node-documents.ts";
import type { BackupBlobs } from "../backup-source.ts";
import { ChangeSchedule } from "../changes/change-schedule.ts";
import { ChangeShipper } from "../changes/change-shipper.ts";
import { DocumentShipper } from "../documents/document-shipper.ts";
import { omissionWarning } from "../omission-warning.ts";
import { BackupMaker, type BackupMakerDeps } from "./backup-maker.ts";
import { BackupReports } from "./backup-reports.ts";
import { BackupRequests } from "./backup-requests.ts";
import { OwnMarker, type MarkerContent } from "./own-marker.ts";
import { Restorer } from "./restorer.ts";
import { retryMsAfter, timing } from "./timing.ts";

export interface AutomaticBackupsDeps
  extends Omit<BackupMakerDeps, "ledger" | "reports" | "shipper">, Needs<"config" | "raft" | "state" | "faults"> {
  readonly largeValues: BackupBlobs | undefined;
  readonly documents: NodeDocuments | undefined;
  readonly release: string;
  readonly warnings: NodeWarnings;
  /** Whether the node still forms its cluster. It may yet be refused as a stray directory, so it makes no backup. */
  readonly isForming: () => boolean;
  /** Returns how much of `handOverMs` a node that stops has not used up. */
  readonly handOverMsLeft: () => number;
}

/**
 * Runs the tasks of a node that has a destination for backups. An empty node guards the founding of a cluster, every node
 * with data renews its marker, and the leader stores full backups and changes. BACKUPS.md has the design.
 */
export class AutomaticBackups {
  /** Guards the founding of a cluster. A node whose user has chosen to start empty has none. */
  readonly restorer: Restorer | undefined;
  /** `undefined` on a node without documents. */
  readonly documents: DocumentShipper | undefined;
  readonly requests = new BackupRequests({ ledger: () => this.#ownLedger, onBackupNeeded: () => this.#wake?.() });
  readonly #deps: AutomaticBackupsDeps;
  readonly #ledger: SystemValue<BackupLedger>;
  readonly #reports: BackupReports;
  readonly #marker: OwnMarker;
  readonly #maker: BackupMaker;
  readonly #shipper: ChangeShipper;
  readonly #changes: ChangeSchedule;
  /** A stop has three phases. After the first, no new work begins, and the second aborts a full backup. */
  readonly #finishing = new AbortController();
  readonly #stopping = new AbortController();
  /** The last phase ends the storing of changes, and the marker. */
  readonly #closing = new AbortController();
  /** Ends the leader's pause between two rounds. */
  #wake: (() => void) | undefined;
  /** Ends its pause after a round that has failed. */
  #retry: (() => void) | undefined;
  /** When the latest round that has failed began. */
  #failedRoundMs = -Infinity;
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
    const reports = this.#reports;
    const { destination } = backups;
    const shipper = (this.#shipper = new ChangeShipper({
      ...deps,
      destination,
      blobs: deps.largeValues,
      ledger: () => this.#ownLedger,
      isBackupRequested: () => this.requests.isPending,
      onLost: (lostKeys) => this.showOmissions(omissionWarning({ lostKeys })),
    }));
    const { documents, largeValues: blobs } = deps;
    const ledger = (): BackupLedger | undefined => this.#ownLedger;
    this.documents = documents && new DocumentShipper({ ...deps, documents, destination, blobs, ledger, reports });
    const onBackupNeeded = (): void => this.#wake?.();
    deps.replacement.onResumed = onBackupNeeded;
    this.#changes = new ChangeSchedule({ ...deps, shipper, reports, location: destination.location, onBackupNeeded });
    // The maker reads the ledger separately, so that its writes fail if the ledger has changed since it made its plan.
    this.#maker = new BackupMaker({ ...deps, ledger: ledgerOf(state), reports, shipper });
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

  /** What the destination lacks. It is `undefined` if this node is meant to store no changes. */
  get changeStatus(): BackupStatus["changes"] {
    if (this.#lacksBase) return { unstoredMs: this.#unstoredMs, hasBase: false };
    return this.#ownLedger && { unstoredMs: this.#unstoredMs, hasBase: true };
  }

  get #unstoredMs(): number | undefined {
    try {
      const sinceMs = this.#shipper.unstoredSinceMs;
      return sinceMs === undefined ? undefined : Math.max(0, Math.round(this.#deps.clock.wallMs() - sinceMs));
    } catch (error) {
      // The health check must still answer, and reports a state that cannot be read.
      if (error instanceof AspenError) return undefined;
      throw error;
    }
  }

  start(): void {
    const { keyring, raft, isForming } = this.#deps;
    keyring.onRotationChanged(() => {
      if (raft.view.role === "leader" && !isForming() && !this.#stopping.signal.aborted) this.#storeSecrets();
    });
    void this.#keepMarker();
    void this.#changes.watchLeader(this.#finishing.signal, this.#closing.signal);
    void this.documents?.run(this.#finishing.signal, this.#closing.signal);
  }

  noteApplied(): void {
    this.#changes.noteApplied();
  }

  lead(term: LeaderTerm): void {
    // The work of an earlier term ends first, because both would use one maker.
    this.#leading = Promise.resolve(this.#leading).then(() => this.#makeBackups(term));
    void this.#changes.lead(AbortSignal.any([term.signal, this.#finishing.signal]), this.#closing.signal);
  }

  /** Tells the program of a restore that another node has made while this one waited. Call it when the node is ready. */
  noteReady(): void {
    const ledger = this.restorer?.hasWaitedForRestore === true ? this.#ownLedger : undefined;
    if (ledger === undefined) return;
    const note = this.#deps.state.machine.get(RESTORE_NOTE_KEY);
    this.#reports.showRestore(ledger, note && tryDecode(decodeRestoreNote, note.value));
  }

  /** Reports what the latest backup has left out. A message of `undefined` says that it is complete. */
  showOmissions(message: string | undefined): void {
    this.#reports.show("content", message);
  }

  /**
   * Waits until the cluster has a full backup that changes can follow. Call it before the hand-over, because that backup
   * needs a majority, and all instances may be closing. It takes at most half of `handOverMs`.
   */
  async awaitBase(): Promise<void> {
    const { raft, state, config, isForming, clock } = this.#deps;
    const startMs = clock.nowMs();
    if (this.#isRestoredWithoutBackup && raft.view.leader !== undefined) {
      // A follower may not have applied the first write yet. Without an answer, it goes by what it has.
      await waitAtMost(clock, timing.localPollMs, state.freshen("linearizable").catch(asAspenError));
    }
    // An earlier failure says nothing about the destination now, so the leader tries once more.
    if (this.#lacksBase) this.#retry?.();
    while (!isForming() && this.#lacksBase && this.#failedRoundMs < startMs) {
      const ledger = this.#ownLedger;
      // A leader of release 0.7.0 may never begin such a backup, so the wait for its start is short.
      const isUnderWay = ledger?.begun === undefined || ledger.begun.name !== ledger.verified?.name;
      const mayComplete = isUnderWay && raft.view.leader !== undefined && !this.#reports.isFailing("marker");
      // The leader need not guess, because the end of its own attempt ends the wait.
      const isLong = raft.view.role === "leader" || mayComplete;
      if (clock.nowMs() - startMs >= Math.min(isLong ? Infinity : timing.finishMs, handOverMsOf(config) / 2)) return;
      await sleep(clock, timing.readChangesMs);
    }
  }

  /** The first part of the stop, while the node can still reach the other members for large values. */
  async stop(reason: StopReason): Promise<void> {
    const { handOverMsLeft, clock } = this.#deps;
    this.#finishing.abort(new AspenError("shutting_down", "the node stops"));
    if (reason === "requested") {
      if (this.#hasUnstoredSecrets) this.#storeSecrets();
      const limitMs = Math.max(handOverMsLeft(), timing.finishMs);
      await Promise.all([this.#finishBackup(), this.#storeWithin(limitMs), this.documents?.storeAtStop(limitMs)]);
    }
    this.#stopping.abort(new AspenError("shutting_down", "the node has stopped"));
    await waitAtMost(clock, timing.cleanUpMs, Promise.all([this.#leading, this.#storingSecrets]));
    await this.restorer?.ended;
  }

  /** The last part of the stop. Consensus has ended, so no write can be acknowledged after the changes are stored. */
  async close(reason: StopReason): Promise<void> {
    const { backups, clock, logger } = this.#deps;
    const stopped = new AspenError("shutting_down", "the node has stopped");
    if (reason === "requested") await this.#storeLastChanges();
    this.#closing.abort(stopped);
    // The claim of a restore stays, and the restored node continues it.
    const removal = this.restorer?.isDecided === true ? undefined : this.#marker.set(undefined);
    const reported = removal?.catch((error: unknown) => {
      const fields = { reason: asAspenError(error).message, waitMs: timing.silenceMs };
      logger.log("warn", "the backup marker cannot be removed, so a restore would have to wait", fields);
    });
    await waitAtMost(clock, timing.cleanUpMs, reported);
    this.#marker.close(stopped);
    await backups.destination.close();
  }

  /** Commits a restore, if this node has stopped for one. Call it when the stores are closed. */
  async commitRestore(): Promise<void> {
    const restored = await this.restorer?.commit();
    if (restored !== undefined) this.#reports.showRestore(restored.ledger, restored.note);
  }

  /** Stores the changes, and aborts all storing if that takes longer. A failure is left to `#storeLastChanges`. */
  async #storeWithin(limitMs: number): Promise<void> {
    const { clock, logger } = this.#deps;
    const cancel = clock.setTimer(limitMs, () => this.#closing.abort(lateError()));
    await this.#shipper.store(this.#closing.signal).catch((error: unknown) => {
      logger.log("debug", "the changes cannot be stored yet", { reason: asAspenError(error).message });
    });
    cancel();
  }

  async #storeLastChanges(): Promise<void> {
    const { backups, handOverMsLeft, isForming, clock } = this.#deps;
    const cancel = clock.setTimer(Math.max(handOverMsLeft(), timing.cleanUpMs), () => this.#closing.abort(lateError()));
    const failure = await this.#changes.storeAtStop(this.#closing.signal);
    cancel();
    const withoutBase =
      "they need a full backup, which is not complete; let an instance run longer, or raise handOverMs";
    const problem = failure?.message ?? (!isForming() && this.#lacksBase ? withoutBase : undefined);
    if (problem === undefined) return;
    this.#reports.showLoss(
      `this instance stops before the latest changes are in ${backups.destination.location}. Keep its disk, unless ` +
        `other instances go on. The reason: ${problem}`,
    );
  }

  get #isRestoredWithoutBackup(): boolean {
    const ledger = this.#ownLedger;
    return ledger?.origin !== undefined && ledger.verified?.name === ledger.origin;
  }

  /** Whether the cluster has data that no full backup at the destination leads to. A drill is meant to have none. */
  get #lacksBase(): boolean {
    if (this.#deps.replacement.isReplaced) return false;
    const isDrill = this.#ownLedger === undefined && this.#ledger.value?.role === "drill";
    try {
      return isInitialized(this.#deps) && !isDrill && !this.#shipper.hasBase;
    } catch (error) {
      if (error instanceof AspenError) return true;
      throw error;
    }
  }

  /**
   * Lets a running backup end. Usually the wait is short, because the next leader repeats the backup. It is long for that
   * repetition, or instances that each run only for a moment would never complete one.
   */
  async #finishBackup(): Promise<void> {
    const { handOverMsLeft, clock } = this.#deps;
    const ended = Promise.all([this.#leading, this.#storingSecrets]).then(() => true);
    if ((await waitAtMost(clock, timing.finishMs, ended)) === true || !this.#maker.isCatchingUp) return;
    if ((await waitAtMost(clock, handOverMsLeft(), ended)) === true || this.#lacksBase) return;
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

  /** The ledger, if this cluster has a series of its own. A replaced series gets no more files, not even markers. */
  get #ownLedger(): BackupLedger | undefined {
    try {
      this.#ledger.refresh();
    } catch (error) {
      // The marker is still needed while a snapshot replaces the state. The leader reports a ledger that it cannot read.
      this.#deps.logger.log("debug", "the ledger of backups cannot be read", { reason: asAspenError(error).message });
    }
    const ledger = this.#ledger.value;
    if (this.#deps.replacement.standingOf(ledger?.seriesId) !== "serving") return undefined;
    return ledger?.clusterId === this.#deps.identity.clusterId && ledger.role === "writer" ? ledger : undefined;
  }

  async #makeBackups(term: LeaderTerm): Promise<void> {
    const { backups, isForming, clock } = this.#deps;
    const signal = AbortSignal.any([term.signal, this.#stopping.signal]);
    const ending = AbortSignal.any([term.signal, this.#finishing.signal]);
    while (isForming() && !ending.aborted) await sleep(clock, timing.localPollMs, ending);
    if (isForming()) return;
    for (let failureCount = 0; !signal.aborted;) {
      const needed = new Promise<void>((resolve) => (this.#wake = resolve));
      const mayWork = new Promise<void>((resolve) => (this.#retry = resolve));
      const startMs = clock.nowMs();
      const outcome = await this.#maker.runRound(signal).catch(asAspenError);
      if (ending.aborted && (signal.aborted || typeof outcome === "number")) break;
      const isDone = typeof outcome === "number";
      failureCount = isDone ? 0 : failureCount + 1;
      if (!isDone) this.#failedRoundMs = startMs;
      const failure = isDone
        ? undefined
        : `the backup to ${backups.destination.location} has failed, and is tried again: ${outcome.message}`;
      // A leader that hands over refuses every write for a moment, and its successor makes the backup.
      if (isDone || outcome.details["reason"] !== "transferring") {
        this.#reports.show("backup", failure);
        this.requests.noteRound(failure);
      }
      const retryMs = Math.min(retryMsAfter(failureCount), backups.everyMs ?? Infinity);
      await waitAtMost(
        clock,
        isDone ? Math.min(timing.lookMs, Math.max(0, outcome)) : Math.min(this.#maker.retryMsMax, retryMs),
        isDone ? needed : mayWork,
        ending,
      );
      if (ending.aborted) break;
    }
    // The next leader reports these problems if they last.
    for (const kind of ["backup", "content", "cleanUp", "rival"] as const) this.#reports.show(kind, undefined);
  }

  async #keepMarker(): Promise<void> {
    const { backups, clock } = this.#deps;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      const outcome = await this.#renewMarker().catch(asAspenError);
      if (signal.aborted) return;
      const isDone = typeof outcome === "number";
      // The destination is back, and the changes may be waiting for a full backup.
      if (isDone && this.#reports.isFailing("marker")) this.#retry?.();
      const problem = `this instance cannot renew its sign of life next to the backups in ${backups.destination.location}`;
      this.#reports.show("marker", isDone ? undefined : `${problem}: ${outcome.message}`);
      await sleep(clock, isDone ? outcome : timing.renewalRetryMs, signal);
    }
  }

  /** @returns the pause in milliseconds until the next renewal */
  async #renewMarker(): Promise<number> {
    const { raft } = this.#deps;
    const ledger = this.#ownLedger;
    const isFinishing = this.#finishing.signal.aborted;
    if (isFinishing && ledger === undefined) return timing.renewalMs;
    this.#checkSchedule(ledger);
    const state = raft.view.leader === undefined ? "leaderless" : "serving";
    const content: MarkerContent | undefined =
      ledger === undefined ? this.restorer?.claim : { seriesId: ledger.seriesId, state };
    await this.#marker.set(content);
    if (content === undefined) return timing.localPollMs;
    if (isFinishing) return timing.renewalMs;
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
    if (this.#seen === undefined || this.#seen.name !== name || isForming() || this.#deps.replacement.isReplaced) {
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

function lateError(): AspenError {
  return new AspenError("timeout", "the time of handOverMs has run out");
}

export function ledgerOf(state: AutomaticBackupsDeps["state"]): SystemValue<BackupLedger> {
  return new SystemValue(state, {
    key: BACKUP_LEDGER_KEY,
    decode: (bytes) => mustDecode(decodeBackupLedger, bytes, "unsupported", "a later release has made the last backup"),
    encode: encodeBackupLedger,
    onChange: () => {},
  });
}
