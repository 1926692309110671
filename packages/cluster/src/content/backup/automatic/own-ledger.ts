import { mustDecode } from "@aspenjs/codec/internal";
import {
  BACKUP_LEDGER_KEY,
  decodeBackupLedger,
  encodeBackupLedger,
  type BackupLedger,
} from "@aspenjs/protocol/internal";
import { SystemValue } from "../../../core/replication/system-value.ts";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { ReplacementPort } from "./backup-maker.ts";

type OwnLedgerDeps = Needs<"identity" | "state" | "logger"> & { readonly replacement: ReplacementPort };

export function ledgerOf(state: OwnLedgerDeps["state"]): SystemValue<BackupLedger> {
  return new SystemValue(state, {
    key: BACKUP_LEDGER_KEY,
    decode: (bytes) => mustDecode(decodeBackupLedger, bytes, "unsupported", "a later release has made the last backup"),
    encode: encodeBackupLedger,
    onChange: () => {},
  });
}

/** The ledger as this node has applied it. */
export class OwnLedger {
  readonly #deps: OwnLedgerDeps;
  readonly #stored: SystemValue<BackupLedger>;

  constructor(deps: OwnLedgerDeps) {
    this.#deps = deps;
    this.#stored = ledgerOf(deps.state);
  }

  /** Returns the ledger, if this cluster has a series of its own. A replaced series gets no more files. */
  readonly read = (): BackupLedger | undefined => {
    const { identity, replacement, logger } = this.#deps;
    try {
      this.#stored.refresh();
    } catch (error) {
      // Heartbeats must continue while a snapshot replaces the state. The leader reports a ledger that it cannot read.
      logger.log("debug", "the ledger of backups cannot be read", { reason: asAspenError(error).message });
    }
    const ledger = this.#stored.value;
    if (replacement.standingOf(ledger?.seriesId) !== "serving") return undefined;
    return ledger?.clusterId === identity.clusterId && ledger.role === "writer" ? ledger : undefined;
  };

  get isDrill(): boolean {
    return this.read() === undefined && this.#stored.value?.role === "drill";
  }

  get isRestoredWithoutBackup(): boolean {
    const ledger = this.read();
    return ledger?.origin !== undefined && ledger.verified?.name === ledger.origin;
  }
}
