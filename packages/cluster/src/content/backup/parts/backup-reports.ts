import { backupOfName, dateOfMoment } from "@aspenjs/data-directory/internal";
import { BACKUP_TASKS as TASKS, type BackupLedger, type RestoreNote } from "@aspenjs/protocol/internal";
import { noteOfRestore } from "../../../migrations/restore-note.ts";
import type { Needs } from "../../../foundation/feature.ts";
import type { NodeWarning, NodeWarnings } from "../../../foundation/node-warnings.ts";

export type ShownRestore = Pick<RestoreNote, "origin" | "momentMs" | "problem">;

const REMINDER_MS = 3_600_000;

/** Tells the application, the log and the health check about backups and restores. */
export class BackupReports {
  readonly #deps: Needs<"faults" | "clock" | "logger">;
  readonly #warnings: NodeWarnings;
  readonly #warnedMs = new Map<keyof typeof TASKS, number>();

  constructor(deps: Needs<"faults" | "clock" | "logger">, warnings: NodeWarnings) {
    this.#deps = deps;
    this.#warnings = warnings;
  }

  /** Reports a problem when it begins, and once an hour while it lasts. A message of `undefined` ends it. */
  show(kind: keyof typeof TASKS, message: string | undefined): void {
    const { faults, clock } = this.#deps;
    faults.show(TASKS[kind], message);
    if (message === undefined) this.#warnedMs.delete(kind);
    else if (clock.nowMs() - (this.#warnedMs.get(kind) ?? -Infinity) >= REMINDER_MS) {
      this.#warnedMs.set(kind, clock.nowMs());
      this.#warn({ code: kind === "rival" ? "ASPEN_OTHER_CLUSTER" : "ASPEN_BACKUP", message });
    }
  }

  isFailing(kind: keyof typeof TASKS): boolean {
    return this.#warnedMs.has(kind);
  }

  /** Reports what a node that stops could not store, even if it has warned of the cause before. */
  showLoss(message: string): void {
    this.#warn({ code: "ASPEN_BACKUP", message });
  }

  /** Reports the moment to which the cluster of this ledger has gone back, if it was restored. */
  showRestore({ origin, damaged }: BackupLedger, stored: ShownRestore | undefined): void {
    const backup = backupOfName(origin);
    if (backup === undefined) return;
    if (damaged.length > 0) {
      this.#warn({
        code: "ASPEN_BACKUP",
        message: `an older backup was restored, because these are damaged: ${damaged.join(", ")}`,
      });
    }
    const note = noteOfRestore(stored, origin);
    const date = dateOfMoment(note?.momentMs ?? backup.createdMs);
    if (note?.problem !== undefined) this.showLoss(`the restore has ended at ${date}: ${note.problem}`);
    const message =
      `no instance had data, so the cluster was restored from the backup ${backup.name} and the changes after it. ` +
      `It has gone back to ${date}: any later writes are lost, and jobs may run again`;
    this.#warn({ code: "ASPEN_RESTORED", message, detail: date });
  }

  #warn(warning: NodeWarning): void {
    this.#deps.logger.log("warn", warning.message);
    this.#warnings.emit(warning);
  }
}
