import { backupOfName } from "@aspenjs/data-directory/internal";
import type { BackupLedger, BackupRequestStatus } from "@aspenjs/protocol/internal";

interface BackupRequestsDeps {
  /** Returns the ledger, if this cluster has a series of its own. */
  readonly ledger: () => BackupLedger | undefined;
  readonly onBackupNeeded: () => void;
}

/**
 * Makes a full backup due because an operator asks for one. The client names the latest backup that was begun before
 * its command, and repeats its request until a later one is verified. So a new leader needs to know nothing of it.
 */
export class BackupRequests {
  readonly #deps: BackupRequestsDeps;
  #wanted: { readonly after: string | undefined } | undefined;
  #failure: string | undefined;
  #failureCount = 0;

  constructor(deps: BackupRequestsDeps) {
    this.#deps = deps;
  }

  /** Whether a client waits for a backup that has not begun yet. */
  get isPending(): boolean {
    if (this.#wanted === undefined) return false;
    if (this.#laterOf("begun", this.#wanted.after) !== undefined) this.#wanted = undefined;
    return this.#wanted !== undefined;
  }

  /** The backup that was begun last, and its cluster's series. */
  get latest(): Readonly<Record<"seriesId" | "begun", string | undefined>> {
    const ledger = this.#deps.ledger();
    return { seriesId: ledger?.seriesId, begun: ledger?.begun?.name };
  }

  request(after: string | undefined): BackupRequestStatus {
    if (this.#laterOf("begun", after) === undefined && !this.isPending) {
      this.#wanted = { after };
      this.#deps.onBackupNeeded();
    }
    return { verified: this.#laterOf("verified", after), failure: this.#failure, failureCount: this.#failureCount };
  }

  /** Call it after each of the leader's rounds. */
  noteRound(failure: string | undefined): void {
    this.#failure = failure;
    if (failure !== undefined) this.#failureCount += 1;
  }

  /** Returns the name of this backup of the ledger, if the cluster has begun it after the named one. */
  #laterOf(field: "begun" | "verified", after: string | undefined): string | undefined {
    const ledger = this.#deps.ledger();
    const backup = backupOfName(ledger?.[field]?.name);
    const earlier = backupOfName(after);
    if (backup === undefined || backup.seriesId !== ledger?.seriesId) return undefined;
    return backup.seriesId !== earlier?.seriesId || backup.number > earlier.number ? backup.name : undefined;
  }
}
