import { backupLimits, type BackupLedger } from "@aspenjs/protocol/internal";
import { sleep } from "@aspenjs/runtime/internal";
import type { BackupParts } from "../../../foundation/backup-parts.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { BackupReports } from "../parts/backup-reports.ts";
import { timing } from "../parts/timing.ts";
import type { BackupMaker, ReplacementPort } from "./backup-maker.ts";
import type { HeartbeatContent, HeartbeatWriter } from "./heartbeat-writer.ts";
import type { Restorer } from "./restorer.ts";

export interface PresenceDeps extends Needs<"raft" | "clock"> {
  readonly backups: BackupParts;
  readonly ledger: () => BackupLedger | undefined;
  readonly heartbeatWriter: HeartbeatWriter;
  readonly maker: BackupMaker;
  readonly restorer: Restorer | undefined;
  readonly replacement: ReplacementPort;
  readonly reports: BackupReports;
  readonly isForming: () => boolean;
  /** Called when a renewal succeeds after a failure. */
  readonly onDestinationBack: () => void;
  /** After this signal, the node only renews its heartbeat. */
  readonly finishing: AbortSignal;
  /** Aborts a poll of the destination. */
  readonly stopping: AbortSignal;
}

/** Runs on every node. It renews the node's heartbeat at the destination, and warns if the leader makes no backups. */
export class Presence {
  readonly #deps: PresenceDeps;
  /** The latest verified backup, and when this node first saw it. */
  #seen: { readonly name: string | undefined; readonly sinceMs: number } | undefined;

  constructor(deps: PresenceDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { backups, reports, onDestinationBack, clock } = this.#deps;
    while (!signal.aborted) {
      const outcome = await this.#renew().catch(asAspenError);
      if (signal.aborted) return;
      const isDone = typeof outcome === "number";
      if (isDone && reports.isFailing("marker")) onDestinationBack();
      const problem = `this instance cannot renew its sign of life next to the backups in ${backups.destination.location}`;
      reports.show("marker", isDone ? undefined : `${problem}: ${outcome.message}`);
      await sleep(clock, isDone ? outcome : timing.renewalRetryMs, signal);
    }
  }

  /** @returns the pause in milliseconds until the next renewal */
  async #renew(): Promise<number> {
    const { raft, heartbeatWriter, maker, restorer, reports, finishing, stopping } = this.#deps;
    const ledger = this.#deps.ledger();
    const isFinishing = finishing.aborted;
    if (isFinishing && ledger === undefined) return timing.renewalMs;
    this.#checkSchedule(ledger);
    const state = raft.view.leader === undefined ? "leaderless" : "serving";
    const content: HeartbeatContent | undefined =
      ledger === undefined ? restorer?.claim : { seriesId: ledger.seriesId, state };
    await heartbeatWriter.set(content);
    if (content === undefined) return timing.localPollMs;
    if (isFinishing) return timing.renewalMs;
    if (content.state === "leaderless") {
      // No leader polls for other clusters now, and this node may belong to one that was replaced.
      await maker.poll(stopping);
      return timing.renewalRetryMs;
    }
    if (raft.view.role !== "leader") reports.show("rival", undefined);
    return timing.renewalMs;
  }

  /** Warns if backups are overdue. A leader without the settings makes none, and has no failure to report. */
  #checkSchedule(ledger: BackupLedger | undefined): void {
    const { backups, replacement, reports, isForming, clock } = this.#deps;
    const name = ledger?.verified?.name;
    if (this.#seen === undefined || this.#seen.name !== name || isForming() || replacement.isReplaced) {
      this.#seen = { name, sinceMs: clock.nowMs() };
    }
    const waitedMs = clock.nowMs() - this.#seen.sinceMs;
    const periodsMs = name === undefined ? 0 : 2 * (backups.everyMs ?? backupLimits.everyMsDefault);
    const problem =
      `the cluster has completed no backup for ${Math.round(waitedMs / 60_000)} minutes. The leader makes them, ` +
      'so check that every instance has the same settings for backups, and run "aspen health --cluster"';
    reports.show("overdue", waitedMs > periodsMs + timing.overdueMs ? problem : undefined);
  }
}
