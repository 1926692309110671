import {
  backupName,
  backupOfName,
  backupPrefix,
  findDamage,
  isForeign,
  recordName,
  removeHeartbeat,
  rivalsOf,
  secretFileName,
  surplusBackups,
  unreadableHeartbeatFiles,
  writeSmallFile,
  type SecretFile,
  type StoredBackup,
} from "@aspenjs/data-directory/internal";
import { backupLimits, type BackupLedger, type LedgerBackup } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { freeBytes, SerialQueue } from "@aspenjs/runtime/internal";
import type { SystemValue } from "../../../core/replication/system-value.ts";
import type { BackupParts } from "../../../foundation/backup-parts.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { ChangeShipper } from "../changes/change-shipper.ts";
import { pruneChanges } from "../changes/prune-changes.ts";
import {
  planBackup,
  rivalProblem,
  secretsOfSeries,
  type BackupView,
  type OwnSeries,
  type Standing,
  type Upload,
} from "./backup-plan.ts";
import type { BackupReports } from "../parts/backup-reports.ts";
import { HeartbeatTracker } from "./heartbeat-tracker.ts";
import { pruneLifeFiles } from "./prune-life-files.ts";
import { DestinationPoller, type KnownNodes } from "./destination-poller.ts";
import { timing } from "../parts/timing.ts";

/** What backups need of `replacement/replacement.ts`, which makes a replaced cluster read-only. */
export interface ReplacementPort {
  readonly isReplaced: boolean;
  standingOf(seriesId: string | undefined): Standing;
  noteSuccessors(seriesId: string, ids: readonly string[]): Promise<void>;
  noteRecorded(): void;
  /** Called when this node learns that the cluster was resumed. */
  onResumed: (() => void) | undefined;
}

export interface BackupMakerDeps extends Needs<
  "nodeId" | "identity" | "directory" | "transport" | "keyring" | "logClock" | "clock" | "random" | "logger"
> {
  readonly backups: BackupParts;
  readonly ledger: SystemValue<BackupLedger>;
  readonly reports: BackupReports;
  readonly shipper: ChangeShipper;
  readonly replacement: ReplacementPort;
  readonly takeBackup: (createdMs: number) => AsyncGenerator<Uint8Array, void>;
  /** Returns the date on which a majority of the voters' clocks agree. */
  readonly wallMs: () => number;
}

/** A round has fewer steps than this, unless the destination forgets what it was given. */
const STEPS_MAX = 12;

/** Carries out the steps of `planBackup` on the leader. */
export class BackupMaker {
  /** Whether the running round works on the first backup, or on one that an earlier round has left unfinished. */
  isCatchingUp = false;
  /** The longest pause after a failed round. Only a failed backup may delay the next poll for a successor. */
  retryMsMax: number = timing.pollMs;
  readonly #deps: BackupMakerDeps;
  readonly #heartbeats = new HeartbeatTracker();
  readonly #poller = new DestinationPoller();
  /** Secret files are planned and written by one task at a time, so that each is written once. */
  readonly #secretWrites = new SerialQueue();
  /** The verified backup after which this node has last cleaned up. */
  #prunedAfter: string | undefined;
  /** The verified backup after which it has last tried to remove old changes and life files. */
  #sweptAfter: string | undefined;

  constructor(deps: BackupMakerDeps) {
    this.#deps = deps;
  }

  /** Reads the destination, and reports other clusters there. @throws AspenError */
  async poll(signal: AbortSignal): Promise<BackupView> {
    const { backups, ledger, reports, identity, keyring, replacement, logClock, clock } = this.#deps;
    const all = await this.#poller.list(backups.destination, this.#knownNodes, signal).catch((error: unknown) => {
      this.#heartbeats.noteOutage();
      throw error;
    });
    signal.throwIfAborted();
    this.#heartbeats.note(all, clock.nowMs());
    if (unreadableHeartbeatFiles(all).length > 0) this.#heartbeats.noteOutage();
    ledger.refresh();
    keyring.refresh();
    const view = {
      ledger: ledger.value,
      all,
      livenessOf: this.#heartbeats.livenessOf,
      clusterId: identity.clusterId,
      secretName: keyring.preferred.name,
      secrets: keyring.names,
      standing: replacement.standingOf(ledger.value?.seriesId),
      isStartedEmpty: backups.restore === "none",
      needsBackup: this.#deps.shipper.needsBackup,
      logTimeMs: logClock.nowMs(),
      everyMs: backups.everyMs ?? backupLimits.everyMsDefault,
    };
    reports.show("rival", rivalProblem(view, backups.destination.location));
    return view;
  }

  /**
   * Makes a backup if one is due.
   * @returns the time in milliseconds until the next one is due
   * @throws AspenError
   */
  runRound(signal: AbortSignal): Promise<number> {
    this.retryMsMax = timing.pollMs;
    return this.#takeSteps(signal)
      .catch((error: unknown) => {
        if (this.isCatchingUp) this.retryMsMax = Infinity;
        throw error;
      })
      .finally(() => {
        this.isCatchingUp = false;
        this.#deps.replacement.noteRecorded();
      });
  }

  /** Writes the secret files that are missing. It may run during a round, whose upload can take long. @throws AspenError */
  storeSecrets(signal: AbortSignal): Promise<void> {
    const { backups, random } = this.#deps;
    return this.#secretWrites.run(async () => {
      const plan = planBackup(await this.poll(signal), random);
      const files: readonly SecretFile[] = plan.kind === "storeSecrets" ? plan.files : [];
      for (const file of files) await writeSmallFile(backups.destination, secretFileName(file), undefined, signal);
    });
  }

  get #knownNodes(): KnownNodes | undefined {
    const { nodeId: ownId, ledger, identity, directory, transport } = this.#deps;
    if (ledger.value?.clusterId !== identity.clusterId) return undefined;
    const reached = directory.membership.nodes.filter(({ peerId }) => transport.connectedPeers.includes(peerId));
    return { seriesId: ledger.value.seriesId, nodeIds: [ownId, ...reached.map(({ nodeId }) => nodeId)] };
  }

  async #takeSteps(signal: AbortSignal): Promise<number> {
    const {
      backups: { destination },
      replacement,
      random,
    } = this.#deps;
    let hasUploaded = false;
    for (let step = 0; step < STEPS_MAX; step += 1) {
      const view = await this.poll(signal);
      const plan = planBackup(view, random);
      this.isCatchingUp ||= !hasUploaded && (plan.kind === "upload" || plan.kind === "verify");
      if (plan.kind === "upload" || plan.kind === "verify" || plan.kind === "prune") replacement.noteRecorded();
      if (plan.kind === "replaced") {
        await replacement.noteSuccessors(plan.seriesId, plan.successorIds);
        // An undone recovery does not stop the cluster, which goes on with a new series at once.
        return replacement.isReplaced ? timing.pollMs : 0;
      }
      if (plan.kind === "watch") return timing.emptyPollMs;
      if (plan.kind === "drill") {
        const problem =
          "this cluster is a drill, or was restored while the original still ran, so it writes nothing there";
        throw new AspenError("conflict", `${problem}; give it an empty destination of its own`);
      }
      if (plan.kind === "storeLedger") await this.#store(plan.ledger);
      else if (plan.kind === "storeSecrets") await this.storeSecrets(signal);
      else if (plan.kind === "storeRecord") {
        await writeSmallFile(destination, recordName(plan.own.id), plan.own.record, signal);
      } else if (plan.kind === "verify") await this.#verify(plan.ledger, plan.backup, signal);
      else {
        if (plan.kind === "prune") await this.#cleanUp(() => this.#tidy(view, plan.own, signal), signal);
        if (plan.kind === "prune" && (plan.dueInMs > 0 || hasUploaded)) return plan.dueInMs;
        if (hasUploaded) break;
        await this.#upload(plan.kind === "prune" ? plan.upload : plan, signal);
        hasUploaded = true;
      }
    }
    throw new AspenError("unavailable", "the destination does not list a file that it has just accepted");
  }

  async #upload({ ledger, number }: Upload, signal: AbortSignal): Promise<void> {
    const {
      backups: { destination },
      takeBackup,
      wallMs,
      logClock,
      logger,
    } = this.#deps;
    if (ledger.begun?.name !== ledger.verified?.name) {
      // What the failed attempt has left may take the room that this one needs.
      await this.#cleanUp(() => destination.removeUnfinished(backupPrefix(ledger.seriesId), signal), signal);
    }
    const createdMs = Math.floor(wallMs());
    const name = backupName(ledger.seriesId, number, createdMs);
    await this.#store({ ...ledger, begun: { name, logTimeMs: logClock.nowMs() } });
    logger.log("info", "an automatic backup begins", { name });
    const { shipper } = this.#deps;
    await shipper.beginBackup(ledger.seriesId, number, signal);
    const content = freedAfterUse(takeBackup(createdMs), () => shipper.storeBeforeBackup(signal));
    try {
      await destination.write(name, content, signal);
    } finally {
      await content.return();
    }
  }

  async #verify(ledger: BackupLedger, backup: LedgerBackup, signal: AbortSignal): Promise<void> {
    const {
      backups: { destination },
      logClock,
      logger,
    } = this.#deps;
    const damage = await findDamage(destination, backup.name, signal);
    if (damage !== undefined) {
      await destination.remove(backup.name, signal);
      throw new AspenError("corrupt", `${backup.name} was read back, and ${damage}`);
    }
    signal.throwIfAborted();
    await this.#store({ ...ledger, verified: backup });
    logger.log("info", "an automatic backup is verified", {
      name: backup.name,
      durationMs: logClock.nowMs() - backup.logTimeMs,
    });
  }

  /** Removes old files, and repairs the record. Each is tried even if the other fails. */
  async #tidy(view: BackupView, own: OwnSeries, signal: AbortSignal): Promise<void> {
    try {
      await this.#prune(view, own, signal);
    } finally {
      await this.#repairRecord(view, own, signal);
    }
  }

  async #repairRecord({ all }: BackupView, own: OwnSeries, signal: AbortSignal): Promise<void> {
    if (JSON.stringify(all.find(({ id }) => id === own.id)?.record) === JSON.stringify(own.record)) return;
    const name = recordName(own.id);
    await writeSmallFile(this.#deps.backups.destination, name, own.record, signal).catch((error: unknown) => {
      const { code, message } = asAspenError(error);
      throw new AspenError(code, `${name} is unusable, and cannot be written again: ${message}`, { cause: error });
    });
  }

  /** Removes old backups (KAB2), and the files that ended nodes and clusters of this service have left. */
  async #prune(view: BackupView, own: OwnSeries, signal: AbortSignal): Promise<void> {
    const {
      backups: { destination, keep = backupLimits.keepDefault },
      directory,
    } = this.#deps;
    const { all, ledger } = view;
    const secrets = secretsOfSeries(view, own);
    const ofService = all.filter((series) => !isForeign(series, secrets));
    const ofOthers = own.heartbeats.filter(
      ({ nodeId }) => !directory.membership.nodes.some((node) => node.nodeId === nodeId),
    );
    for (const heartbeat of [...this.#heartbeats.endedAmong(ofService), ...ofOthers]) {
      await removeHeartbeat(destination, heartbeat, signal);
    }
    if (this.#prunedAfter === ledger?.verified?.name) return;
    // A rival may need any of the old backups, and only its record says which.
    const [unreadable] = rivalsOf(all, own).flatMap((rival) => rival.unreadable);
    if (unreadable !== undefined) throw new AspenError("unavailable", unreadable.problem);
    // A restored cluster removes nothing until it has a backup of its own.
    const surplus = own.backups.length === 0 ? [] : surplusBackups(all, own, secrets, keep);
    const removed: StoredBackup[] = [];
    try {
      for (const backup of surplus) {
        await destination.remove(backup.name, signal);
        removed.push(backup);
      }
    } finally {
      // A bucket that locks its files for a time always rejects one of the backups, and the other files must still go.
      if (removed.length > 0 || this.#sweptAfter !== ledger?.verified?.name) {
        this.#sweptAfter = ledger?.verified?.name;
        await pruneLifeFiles(
          this.#deps,
          all.filter((series) => !ofService.includes(series)),
          signal,
        );
        await pruneChanges(destination, { own, others: ofService, removed }, signal);
      }
    }
    for (const { id, backups, heartbeats, secrets: secretFiles } of ofService) {
      const isUsedUp = backups.length === 0;
      if (id === own.id || heartbeats.length > 0 || !(isUsedUp || id === backupOfName(ledger?.origin)?.seriesId)) {
        continue;
      }
      await destination.removeUnfinished(backupPrefix(id), signal);
      if (!isUsedUp) continue;
      for (const name of [recordName(id), ...secretFiles.map(secretFileName)]) await destination.remove(name, signal);
    }
    this.#prunedAfter = ledger?.verified?.name;
  }

  /** Reports a failure instead of throwing it, because a destination that forbids removals must still get backups. */
  async #cleanUp(work: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { backups, reports } = this.#deps;
    const failure = await work().then(() => undefined, asAspenError);
    signal.throwIfAborted();
    reports.show(
      "cleanUp",
      failure && `old files in ${backups.destination.location} cannot be removed or repaired: ${failure.message}`,
    );
  }

  async #store(ledger: BackupLedger): Promise<void> {
    if (await this.#deps.ledger.replace(ledger)) return;
    throw new AspenError("unavailable", "another leader has begun a backup meanwhile");
  }
}

/**
 * Frees each chunk at once, because the garbage collector would let many megabytes of them pile up.
 * @param beforeEnd runs before the destination learns that the file is complete
 */
async function* freedAfterUse(
  chunks: AsyncIterable<Uint8Array>,
  beforeEnd: () => Promise<void>,
): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of chunks) {
    yield chunk;
    freeBytes(chunk);
  }
  await beforeEnd();
}
