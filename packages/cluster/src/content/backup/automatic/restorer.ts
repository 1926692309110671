/**
 * Watches the destination while this node is empty, and restores a backup in place of bootstrapping a cluster.
 *
 * Formation chooses one initiator among nodes that reach each other. Groups that do not reach each other meet only at
 * the destination. So an initiator first claims the restore by writing a heartbeat file, and then reads all heartbeat
 * files again. If two do so at once, at least one sees the other's claim, and withdraws. It polls once more before it
 * commits.
 *
 * Invariant
 * KAR4  A restore is committed only after the node has stopped, and only if its log is still empty then.
 */
import {
  findDamage,
  forkedFilesOf,
  FOUNDING_LEARNED,
  isDamageError,
  isForeign,
  listLives,
  listSeries,
  removeHeartbeat,
  replacedBy,
  Replay,
  unreadableHeartbeatFiles,
  type Heartbeat,
  type Series,
  type StoredBackup,
} from "@aspenjs/data-directory/internal";
import type { KeyValueEntry } from "@aspenjs/kv";
import { amendLedger, type BackupLedger } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex, sleep } from "@aspenjs/runtime/internal";
import type { BackupParts, StagedRestore } from "../../../foundation/backup-parts.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { isInitialized } from "../../../foundation/node-parts.ts";
import { limits } from "../../../limits.ts";
import type { BootstrapGuard, BootstrapRole } from "../../../membership/bootstrap/bootstrap-guard.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { ShownRestore } from "../parts/backup-reports.ts";
import { newLedger } from "./backup-plan.ts";
import { HeartbeatTracker } from "./heartbeat-tracker.ts";
import type { HeartbeatContent, HeartbeatWriter } from "./heartbeat-writer.ts";
import { planRestore } from "./restore-plan.ts";
import { retryMsAfter, timing } from "../parts/timing.ts";

export interface RestorerDeps extends Needs<
  "raft" | "state" | "transport" | "keyring" | "clock" | "random" | "logger"
> {
  readonly backups: BackupParts;
  readonly heartbeatWriter: HeartbeatWriter;
  readonly signal: AbortSignal;
}

interface Claim {
  /** The ledger of the cluster which the restore makes. */
  readonly ledger: BackupLedger;
  /** The heartbeat files that had stopped changing at the claim. A long download must not restart the wait for them. */
  readonly ended: readonly Heartbeat[];
}

interface Staged {
  readonly staged: StagedRestore;
  readonly note: ShownRestore;
}

type Attempt = Claim & ({ readonly kind: "claimed" } | ({ readonly kind: "staged" | "decided" } & Staged));

const CLUSTER_ID_BYTES = 16;
const PERCENT_STEP = 10;
const LISTING_MS_PER_FILE = 1;

export class Restorer implements BootstrapGuard {
  blockingReason: string | undefined;
  /** Whether this node was among empty nodes that would have bootstrapped a cluster. */
  hasWaitedForRestore = false;
  /** Resolves when the checks have ended. */
  ended: Promise<void> | undefined;
  readonly #deps: RestorerDeps;
  readonly #heartbeats = new HeartbeatTracker();
  readonly #damage = new Map<string, string>();
  #attempt: Attempt | undefined;
  /** The ids that all attempts use, so that a claim which could not be removed does not look like that of another node. */
  #blankLedger: BackupLedger | undefined;
  #failedRestoreCount = 0;
  /** Files of changes that contradict each other. Another download is of no use while all of them are there. */
  #fork: { readonly names: readonly string[]; readonly reason: string } | undefined;
  #claimedMs = 0;
  /** When this node was last free to bootstrap a cluster. */
  #freeMs = -Infinity;

  constructor(deps: RestorerDeps) {
    this.#deps = deps;
    this.blockingReason = `this instance looks for backups in ${deps.backups.destination.location}`;
  }

  /** The heartbeat file that this node must renew, if it has claimed a restore. */
  get claim(): HeartbeatContent | undefined {
    return this.#attempt && { seriesId: this.#attempt.ledger.seriesId, state: "restoring" };
  }

  get isDecided(): boolean {
    return this.#attempt?.kind === "decided";
  }

  /**
   * Whether this node may follow another cluster than the one that it has learned of, or has agreed to bootstrap. An
   * agreement binds for as long as its initiator can succeed (MF4).
   */
  readonly mayLearnAgain = (founding: string): boolean => {
    const isHeld = this.ended !== undefined && this.blockingReason !== undefined;
    const hasLapsed = isHeld && this.#deps.clock.nowMs() - this.#freeMs >= limits.foundingMs;
    return (founding === FOUNDING_LEARNED || hasLapsed) && this.#isVacant;
  };

  /** Whether this node has no data, and none is on its way. It may have heard from a leader that is gone. */
  get #isVacant(): boolean {
    const { raft, state } = this.#deps;
    if (isInitialized(this.#deps) || raft.view.leader !== undefined || raft.isReceivingSnapshot()) return false;
    return state.machine.appliedState.lastApplied.index === 0;
  }

  start(role: () => BootstrapRole): void {
    this.ended ??= this.#run(() => (this.#isVacant ? role() : "none"));
  }

  /** Commits a decided restore (KAR4). @returns what was restored, or `undefined` if nothing was */
  async commit(): Promise<{ readonly ledger: BackupLedger; readonly note: ShownRestore } | undefined> {
    const attempt = this.#attempt;
    if (attempt?.kind !== "decided") return undefined;
    const isEmpty = !isInitialized(this.#deps) && this.#deps.raft.view.leader === undefined;
    await (isEmpty ? attempt.staged.commit() : attempt.staged.discard());
    return isEmpty ? attempt : undefined;
  }

  async #run(role: () => BootstrapRole): Promise<void> {
    const { backups, clock, logger, signal } = this.#deps;
    while (!signal.aborted && !isInitialized(this.#deps)) {
      const wasFree = this.blockingReason === undefined;
      const pauseMs = await this.#step(role).catch((error: unknown) => {
        this.#heartbeats.noteOutage();
        this.blockingReason =
          `no instance has data, and the backups in ${backups.destination.location} cannot be used: ` +
          `${asAspenError(error).message}. This instance tries again; to start empty, set backups.restore to "none"`;
        return timing.emptyPollMs;
      });
      if (wasFree) this.#freeMs = clock.nowMs();
      if (this.isDecided) return backups.onRestartNeeded();
      await sleep(clock, pauseMs, signal);
    }
    await this.#withdraw().catch((error: unknown) =>
      logger.log("warn", "the files of an abandoned restore cannot be removed", {
        reason: asAspenError(error).message,
      }),
    );
  }

  /** Polls the destination, and takes the next step. @returns the pause in milliseconds until the next poll */
  async #step(roleNow: () => BootstrapRole): Promise<number> {
    const { backups, keyring, transport, clock, random, signal } = this.#deps;
    const { destination, restore } = backups;
    const attempt = this.#attempt;
    const askedMs = clock.nowMs();
    const lives = await listLives(destination, {}, signal);
    // A locked bucket keeps every life file, and a month of them takes minutes to list.
    const listingMs = lives.reduce((sum, { length }) => sum + length, 0) * LISTING_MS_PER_FILE;
    const all = (await listSeries(destination, signal, lives)).filter(({ id }) => id !== this.#blankLedger?.seriesId);
    const [unreadable] = unreadableHeartbeatFiles(all);
    if (unreadable !== undefined) throw new AspenError("unavailable", unreadable.problem);
    this.#heartbeats.note(all, clock.nowMs(), listingMs);
    const plan = planRestore({
      location: destination.location,
      all,
      livenessOf: (heartbeat) =>
        attempt?.ended.some(({ name, text }) => name === heartbeat.name && text === heartbeat.text) === true
          ? "ended"
          : this.#heartbeats.livenessOf(heartbeat),
      secrets: keyring.names,
      mayRestore: restore === "latest",
      damage: this.#damage,
    });
    const role = roleNow();
    const wouldBootstrap = role === "initiator" || role === "participant";
    this.hasWaitedForRestore ||= wouldBootstrap;
    if (
      attempt !== undefined &&
      (plan.kind !== "restore" || plan.backup.name !== attempt.ledger.origin || role === "none")
    ) {
      await this.#withdraw();
      // The pause is random, so that two initiators which have both withdrawn do not claim at the same time again.
      return random.below(timing.survivorMs);
    }
    if (plan.kind !== "restore") this.blockingReason = plan.kind === "wait" ? plan.reason : undefined;
    else if (attempt === undefined) {
      if (await this.#isForked()) return timing.renewalRetryMs;
      if (role === "initiator") return this.#claim(all, plan.backup);
      this.blockingReason = `another instance has to restore the backup from ${plan.backup.date}, and reports if it cannot`;
    } else if (attempt.kind === "claimed") {
      await this.#removeHeartbeats(
        this.#heartbeats.endedAmong(all.filter((series) => !isForeign(series, keyring.names))),
      );
      return this.#stage(attempt, plan.backup, roleNow);
    } else if (
      wouldBootstrap &&
      (transport.addresses.length === 0 || clock.nowMs() - this.#claimedMs >= timing.survivorMs)
    ) {
      // While a slow listing runs, this node's claim may lapse, and the late response would miss the claim of another
      // node.
      const isCurrent = clock.nowMs() - askedMs < 2 * timing.pollMs + listingMs;
      if (isCurrent && !signal.aborted) this.#attempt = { ...attempt, kind: "decided" };
    }
    return timing.emptyPollMs;
  }

  async #isForked(): Promise<boolean> {
    const { backups, signal } = this.#deps;
    for (const name of this.#fork?.names ?? []) {
      if ((await backups.destination.list(name, signal)).length === 0) this.#fork = undefined;
    }
    if (this.#fork !== undefined) this.blockingReason = this.#fork.reason;
    return this.#fork !== undefined;
  }

  async #claim(all: readonly Series[], backup: StoredBackup): Promise<number> {
    const { keyring, heartbeatWriter, random } = this.#deps;
    this.#blankLedger ??= newLedger(bytesToHex(random.bytes(CLUSTER_ID_BYTES)), random);
    const ledger = {
      ...this.#blankLedger,
      origin: backup.name,
      damaged: [...this.#damage.keys()],
      replaces: replacedBy(all, keyring.names, backup.name),
    };
    this.#noteProgress(`the backup from ${backup.date}`, 0, 1);
    this.#claimedMs = this.#deps.clock.nowMs();
    this.#attempt = { kind: "claimed", ledger, ended: this.#heartbeats.endedAmong(all) };
    await heartbeatWriter.set(this.claim).catch((error: unknown) => {
      this.#attempt = undefined;
      throw error;
    });
    return 0;
  }

  /**
   * Removes heartbeat files that would delay the next restore. A destination that forbids that must not prevent this
   * one.
   */
  async #removeHeartbeats(heartbeats: readonly Heartbeat[]): Promise<void> {
    const { backups, logger, signal } = this.#deps;
    try {
      for (const heartbeat of heartbeats) await removeHeartbeat(backups.destination, heartbeat, signal);
    } catch (error) {
      logger.log("warn", "the signs of life of ended nodes cannot be removed", { reason: asAspenError(error).message });
    }
  }

  async #stage({ ledger, ended }: Claim, backup: StoredBackup, role: () => BootstrapRole): Promise<number> {
    const { backups, logger, signal } = this.#deps;
    const { destination } = backups;
    const noteProgress = (what: string, doneBytes: number, totalBytes: number): void => {
      if (role() === "none") throw new AspenError("conflict", "a member of the cluster has answered");
      this.#noteProgress(`${what} ${backup.date}`, doneBytes, totalBytes);
    };
    const source = this.#download(backup, (doneBytes) => noteProgress("the backup from", doneBytes, backup.byteLength));
    const onProgress = noteProgress.bind(undefined, "the changes since");
    const replay = new Replay({ destination, backup, onProgress, signal });
    // The restored backup counts as the new cluster's latest, so that a service which loses its disks again and again
    // does not fill the destination with copies of one state.
    const amend = (entries: readonly KeyValueEntry[]) =>
      amendLedger(entries, ({ begun }) => ({ ...ledger, begun, verified: begun }));
    try {
      const staged = await backups.stage({ source, replay, clusterId: ledger.clusterId, amend });
      this.#attempt = { kind: "staged", ledger, ended, staged, note: { ...replay.outcome, origin: backup.name } };
      return 0;
    } catch (error) {
      // The second reading tells a damaged file from a fault of the transfer, or of this node's disk (KAR3).
      const damage = isDamageError(error) ? await findDamage(destination, backup.name, signal) : undefined;
      await this.#withdraw();
      const names = forkedFilesOf(error);
      if (names !== undefined) {
        this.#fork = { names, reason: asAspenError(error).message };
        return 0;
      }
      if (damage === undefined) {
        this.blockingReason = `the restore of ${backup.name} has failed, and is tried again: ${asAspenError(error).message}`;
        return Math.min(timing.pollMs, retryMsAfter((this.#failedRestoreCount += 1)));
      }
      logger.log("warn", "a backup is damaged", { name: backup.name, reason: damage });
      this.#damage.set(backup.name, damage);
      return 0;
    } finally {
      await source.return();
    }
  }

  async *#download(backup: StoredBackup, onProgress: (doneBytes: number) => void): AsyncGenerator<Uint8Array, void> {
    const { backups, signal } = this.#deps;
    let doneBytes = 0;
    for await (const chunk of backups.destination.read(backup.name, signal)) {
      onProgress((doneBytes += chunk.byteLength));
      yield chunk;
    }
  }

  #noteProgress(what: string, doneBytes: number, totalBytes: number): void {
    const percent = PERCENT_STEP * Math.floor((100 * doneBytes) / Math.max(1, totalBytes) / PERCENT_STEP);
    this.blockingReason = `this instance restores ${what} (${percent} %)`;
  }

  async #withdraw(): Promise<void> {
    const attempt = this.#attempt;
    if (attempt === undefined) return;
    this.#attempt = undefined;
    await Promise.all([
      attempt.kind === "claimed" ? undefined : attempt.staged.discard(),
      this.#deps.heartbeatWriter.set(undefined).catch((error: unknown) => {
        this.#deps.logger.log("warn", "the claim of a restore cannot be removed", {
          reason: asAspenError(error).message,
        });
      }),
    ]);
  }
}
