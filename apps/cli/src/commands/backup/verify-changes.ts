import { Replay, type Replayed, type ReplayTarget, type StoredBackup } from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";
import type { BackupHead } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import type { Report } from "../../output/report.ts";
import { StatusLine } from "../../output/status-line.ts";
import type { Host } from "../../terminal/host.ts";
import type { BackupReport } from "./backup-report.ts";

async function discard(_described: unknown, content: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const _bytes of content);
}

const NO_TARGET: ReplayTarget = {
  addBlob: discard,
  addDocument: discard,
  change: async () => {},
  update: async () => {},
  leaseKeyCounts: async () => [],
};

/** Reads the changes after a backup as a restore does, and keeps none of them. */
export class ChangeCheck {
  /** It must see the entries of the backup before `run`. */
  readonly replay: Replay;
  #percent = 0;

  constructor(destination: BackupDestination, backup: StoredBackup, lastName: string | undefined, signal: AbortSignal) {
    const onProgress = (done: number, total: number): void => void (this.#percent = Math.floor((100 * done) / total));
    this.replay = new Replay({ destination, backup, lastName, onProgress, signal });
  }

  /** @throws AspenError `corrupt` if a restore would lack something; `conflict` at a fork; as `Replay.run` */
  async run(host: Host, head: BackupHead, file: string): Promise<Replayed> {
    using _status = new StatusLine(host, (columns) => (columns === undefined ? "" : `changes: ${this.#percent} %`));
    await this.replay.run(head, [], NO_TARGET);
    const { outcome } = this.replay;
    if (outcome.problem === undefined) return outcome;
    const moment = new Date(outcome.momentMs).toISOString();
    const effect = outcome.isEarly ? `end at ${moment}` : "be incomplete";
    const advice =
      'If the cluster runs, "aspen cluster backup DESTINATION" makes a full backup that needs none of this';
    throw new AspenError("corrupt", `${file} is intact, but a restore would ${effect}: ${outcome.problem}. ${advice}`);
  }
}

/** Adds the outcome of the check to the report on the backup. */
export function withChanges(report: BackupReport, replayed: Replayed): Report {
  const { fileCount, revision, momentMs } = replayed;
  const reaches = new Date(momentMs).toISOString();
  const files = fileCount === 0 ? "none" : `${fileCount} intact ${fileCount === 1 ? "file" : "files"}`;
  return {
    ...report,
    json: { ...report.json, changes: { fileCount, revision, reaches } },
    table: (view) => `${report.table(view)}\nlater changes ${files}; a restore reaches ${reaches}`,
  };
}
