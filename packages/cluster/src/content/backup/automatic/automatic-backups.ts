import { tryDecode } from "@aspenjs/codec/internal";
import { backupOfName } from "@aspenjs/data-directory/internal";
import type { BackupStatus } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { backupLimits, decodeRestoreNote, RESTORE_NOTE_KEY } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { LeaderTerm } from "../../../core/replication/leader-terms.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { handOverMsOf } from "../../../foundation/node-config.ts";
import { isInitialized } from "../../../foundation/node-parts.ts";
import type { NodeWarnings } from "../../../foundation/node-warnings.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { StopReason } from "../../../tasks/service.ts";
import type { NodeDocuments } from "../../documents/node-documents.ts";
import type { BackupBlobs } from "../parts/blob-parts.ts";
import { ChangeSchedule } from "../changes/change-schedule.ts";
import { ChangeShipper } from "../changes/change-shipper.ts";
import { DocumentShipper } from "../documents/document-shipper.ts";
import { omissionWarning } from "../parts/omission-warning.ts";
import { BackupMaker, type BackupMakerDeps } from "./backup-maker.ts";
import { BackupReports } from "../parts/backup-reports.ts";
import { BackupRequests } from "./backup-requests.ts";
import { BackupRounds } from "./backup-rounds.ts";
import { ledgerOf, OwnLedger } from "./own-ledger.ts";
import { HeartbeatWriter } from "./heartbeat-writer.ts";
import { Presence } from "./presence.ts";
import { Restorer } from "./restorer.ts";
import { timing } from "../parts/timing.ts";

export interface AutomaticBackupsDeps
  extends Omit<BackupMakerDeps, "ledger" | "reports" | "shipper">, Needs<"config" | "raft" | "state" | "faults"> {
  readonly largeValues: BackupBlobs | undefined;
  readonly documents: NodeDocuments | undefined;
  readonly release: string;
  readonly warnings: NodeWarnings;
  /** Whether the node still forms its cluster. It may yet be rejected as a stray directory, so it makes no backup. */
  readonly isForming: () => boolean;
  /** Returns how much of `handOverMs` a node that stops has not used up. */
  readonly handOverMsLeft: () => number;
}

/** A change of this key only carries its log time to the destination. */
const STOP_KEY = `${SYSTEM_KEY_PREFIX}stop`;

/**
 * Starts and stops the tasks of a node that has a destination for backups. An empty node guards the bootstrap of a
 * cluster, every node with data shows that it runs, and the leader stores full backups and changes. BACKUPS.md has the
 * design.
 */
export class AutomaticBackups {
  /** Guards the bootstrap of a cluster. A node whose user has chosen to start empty has none. */
  readonly restorer: Restorer | undefined;
  /** `undefined` on a node without documents. */
  readonly documents: DocumentShipper | undefined;
  readonly requests: BackupRequests;
  readonly #deps: AutomaticBackupsDeps;
  readonly #ledger: OwnLedger;
  readonly #reports: BackupReports;
  readonly #heartbeatWriter: HeartbeatWriter;
  readonly #maker: BackupMaker;
  readonly #rounds: BackupRounds;
  readonly #presence: Presence;
  readonly #shipper: ChangeShipper;
  readonly #changes: ChangeSchedule;
  /** A stop has three phases. After the first, no new work begins, and the second aborts a full backup. */
  readonly #finishing = new AbortController();
  readonly #stopping = new AbortController();
  /** The last phase ends the storing of changes, and the heartbeat file. */
  readonly #closing = new AbortController();

  constructor(deps: AutomaticBackupsDeps) {
    const { backups, state, warnings, documents, largeValues: blobs } = deps;
    const { destination } = backups;
    this.#deps = deps;
    this.#ledger = new OwnLedger(deps);
    const ledger = this.#ledger.read;
    const signals = { finishing: this.#finishing.signal, stopping: this.#stopping.signal };
    const onBackupNeeded = (): void => this.#rounds.wake();
    deps.replacement.onResumed = onBackupNeeded;
    const reports = (this.#reports = new BackupReports(deps, warnings));
    const heartbeatWriter = (this.#heartbeatWriter = new HeartbeatWriter(deps, destination));
    const requests = (this.requests = new BackupRequests({ ledger, onBackupNeeded }));
    const shared = { ...deps, destination, blobs, ledger, reports };
    const shipper = (this.#shipper = new ChangeShipper({
      ...shared,
      isBackupRequested: () => requests.isPending,
      onLost: (lostKeys) => this.showOmissions(omissionWarning({ lostKeys })),
    }));
    this.documents = documents && new DocumentShipper({ ...shared, documents, shipper });
    this.#changes = new ChangeSchedule({ ...shared, shipper, location: destination.location, onBackupNeeded });
    // The maker reads the ledger separately, so that its writes fail if the ledger has changed since it made its plan.
    const maker = (this.#maker = new BackupMaker({ ...shared, ledger: ledgerOf(state), shipper }));
    this.#rounds = new BackupRounds({ ...shared, ...signals, maker, requests });
    const restorer =
      backups.restore === "none" ? undefined : new Restorer({ ...deps, heartbeatWriter, signal: signals.stopping });
    this.restorer = restorer;
    // The changes may be waiting for a full backup.
    const onDestinationBack = (): void => this.#rounds.retry();
    this.#presence = new Presence({ ...shared, ...signals, heartbeatWriter, maker, restorer, onDestinationBack });
  }

  /** The period, and the age of the latest verified backup if there is one. */
  get status(): { readonly everyMs: number; readonly ageMs: number | undefined } {
    const { backups, raft, logClock, clock } = this.#deps;
    const { everyMs = backupLimits.everyMsDefault } = backups;
    const verified = this.#ledger.read()?.verified;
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
    return this.#ledger.read() && { unstoredMs: this.#unstoredMs, hasBase: true };
  }

  get #unstoredMs(): number | undefined {
    try {
      const sinceMs = this.#shipper.unstoredSinceMs;
      return sinceMs === undefined ? undefined : Math.max(0, Math.round(this.#deps.clock.wallMs() - sinceMs));
    } catch (error) {
      // The health check must still respond, and reports a state that cannot be read.
      if (error instanceof AspenError) return undefined;
      throw error;
    }
  }

  start(): void {
    const { keyring, raft, isForming } = this.#deps;
    keyring.onRotationChanged(() => {
      if (raft.view.role === "leader" && !isForming() && !this.#stopping.signal.aborted) this.#rounds.storeSecrets();
    });
    void this.#presence.run(this.#closing.signal);
    void this.#changes.watchLeader(this.#finishing.signal, this.#closing.signal);
    void this.documents?.run(this.#finishing.signal, this.#closing.signal);
  }

  noteApplied(): void {
    this.#changes.noteApplied();
  }

  lead(term: LeaderTerm): void {
    this.#rounds.lead(term);
    void this.#changes.lead(AbortSignal.any([term.signal, this.#finishing.signal]), this.#closing.signal);
  }

  /**
   * Tells the application of a restore that another node has made while this one waited. Call it when the node is
   * ready.
   */
  noteReady(): void {
    const ledger = this.restorer?.hasWaitedForRestore === true ? this.#ledger.read() : undefined;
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
    if (config.isClockUnreliable === true) await waitAtMost(clock, timing.localPollMs, this.#markStop());
    if (this.#ledger.isRestoredWithoutBackup && raft.view.leader !== undefined) {
      // A follower may not have applied the first write yet. Without a response, it goes by what it has.
      await waitAtMost(clock, timing.localPollMs, state.freshen("linearizable").catch(asAspenError));
    }
    let triedMs = -Infinity;
    while (!isForming() && this.#lacksBackup(true) && this.#rounds.rejectedMs < startMs) {
      if (clock.nowMs() - triedMs >= timing.retryMsMin) {
        // The pause after earlier failures may be longer than the stop.
        this.#rounds.retry();
        triedMs = clock.nowMs();
      }
      const ledger = this.#ledger.read();
      // A leader that stores no changes may never begin such a backup, so the wait for its start is short.
      const isUnderWay = ledger?.begun === undefined || ledger.begun.name !== ledger.verified?.name;
      const mayComplete = isUnderWay && raft.view.leader !== undefined && !this.#reports.isFailing("marker");
      // The leader need not guess, because it knows how its own attempts end.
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
      this.#rounds.retrySecrets();
      const limitMs = Math.max(handOverMsLeft(), timing.finishMs);
      await Promise.all([this.#finishBackup(), this.#storeWithin(limitMs), this.documents?.storeAtStop(limitMs)]);
    }
    this.#stopping.abort(new AspenError("shutting_down", "the node has stopped"));
    await waitAtMost(clock, timing.cleanUpMs, this.#rounds.ended);
    await this.restorer?.ended;
  }

  /** The last part of the stop. Consensus has ended, so no write can be acknowledged after the changes are stored. */
  async close(reason: StopReason): Promise<void> {
    const { backups, clock, logger } = this.#deps;
    const stopped = new AspenError("shutting_down", "the node has stopped");
    if (reason === "requested") await this.#storeLastChanges();
    this.#closing.abort(stopped);
    // The claim of a restore stays, and the restored node continues it.
    const removal = this.restorer?.isDecided === true ? undefined : this.#heartbeatWriter.set(undefined);
    const reported = removal?.catch((error: unknown) => {
      const fields = { reason: asAspenError(error).message, waitMs: timing.silenceMs };
      logger.log(
        "warn",
        "the signs of life next to the backups cannot be removed, so a restore would have to wait",
        fields,
      );
    });
    await waitAtMost(clock, timing.cleanUpMs, reported);
    this.#heartbeatWriter.close(stopped);
    await backups.destination.close();
  }

  /** Commits a restore, if this node has stopped for one. Call it when the stores are closed. */
  async commitRestore(): Promise<void> {
    const restored = await this.restorer?.commit();
    if (restored !== undefined) this.#reports.showRestore(restored.ledger, restored.note);
  }

  /**
   * Makes a last change, if keys have deadlines. A restore that cannot measure the time since the last change would
   * otherwise give them back all the time for which the cluster was idle.
   */
  async #markStop(): Promise<void> {
    const { raft, state, logger } = this.#deps;
    if (raft.view.role !== "leader" || this.#ledger.read() === undefined) return;
    try {
      if (state.machine.firstDeadlines(1, Number.MAX_SAFE_INTEGER).length === 0) return;
      await state.propose({ kind: "set", key: STOP_KEY, value: new Uint8Array() });
    } catch (error) {
      const fields = { reason: asAspenError(error).message };
      logger.log("warn", "the time of the stop cannot be recorded, so keys may expire late after a restore", fields);
    }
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

  /** Whether the cluster has data that no full backup at the destination leads to. A drill is meant to have none. */
  get #lacksBase(): boolean {
    return this.#lacksBackup(false);
  }

  /** @param isOwn whether the backup from which the cluster was restored does not count */
  #lacksBackup(isOwn: boolean): boolean {
    if (this.#deps.replacement.isReplaced || this.#ledger.isDrill) return false;
    try {
      return isInitialized(this.#deps) && (!this.#shipper.hasBase || (isOwn && this.#shipper.isOnOrigin));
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
    const { ended } = this.#rounds;
    if ((await waitAtMost(clock, timing.finishMs, ended)) === true || !this.#maker.isCatchingUp) return;
    if ((await waitAtMost(clock, handOverMsLeft(), ended)) === true || this.#lacksBase) return;
    this.#reports.show(
      "backup",
      "this instance stops before an overdue backup is complete; let an instance run longer, or raise handOverMs",
    );
  }
}

function lateError(): AspenError {
  return new AspenError("timeout", "the time of handOverMs has run out");
}
