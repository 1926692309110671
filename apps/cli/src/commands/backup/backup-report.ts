import { formatBytes, formatCount, printable } from "@aspenjs/operator/internal";
import type { BackupHead } from "@aspenjs/protocol";
import type { JsonValue, Report } from "../../output/report.ts";

export interface DescribedBackup {
  readonly head: BackupHead;
  /** The size of the file. `digest` is its SHA-256. */
  readonly byteLength: number;
  readonly digest: string;
}

/** A report to whose JSON output more fields can be added. */
export type BackupReport = Omit<Report, "json"> & { readonly json: Readonly<Record<string, JsonValue | undefined>> };

export function backupReport({ head, byteLength, digest }: DescribedBackup, file: string): BackupReport {
  const { lastApplied, createdMs, ...contents } = head;
  const created = new Date(createdMs).toISOString();
  return {
    json: { file, byteLength, sha256: digest, created, ...contents, term: lastApplied.term, index: lastApplied.index },
    table: () =>
      [
        `${printable(file)}: complete and intact, ${formatBytes(byteLength)}`,
        `sha256        ${digest}`,
        `created       ${created} by release ${printable(head.release)}`,
        `cluster       ${printable(head.clusterId)}, entry ${lastApplied.index} of the log, revision ${head.revision}`,
        `keys          ${formatCount(head.keyCount)}, ${formatBytes(head.entryBytes)}`,
        `leases        ${formatCount(head.leaseCount)}`,
        `large values  ${formatCount(head.blobCount)}, ${formatBytes(head.blobBytes)}`,
        `documents     ${formatCount(head.documentCount)}, ${formatBytes(head.documentBytes)}`,
      ].join("\n"),
    raw: () => `${digest}\n`,
  };
}
