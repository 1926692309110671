import type { OutputFile } from "@aspenjs/runtime/internal/output";
import type { BackupOptions } from "@aspenjs/client";
import { formatBytes, formatCount, formatDuration, printable, UsageError } from "@aspenjs/operator/internal";
import type { BackupHead, BackupOmissions } from "@aspenjs/protocol";
import { freeBytes } from "@aspenjs/runtime/internal";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { writeOutput } from "../../content/output.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { StatusLine } from "../../output/status-line.ts";
import { bytesText } from "../../output/transfer-progress.ts";
import type { Host, ClusterClient } from "../../terminal/host.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";
import { backupReport, type DescribedBackup } from "../backup/backup-report.ts";
import { backUpToDestination, destinationOf } from "./backup-to-destination.ts";

interface BackupFlags {
  readonly skipLostValues?: boolean;
}

export function clusterBackupCommand(): AspenCommand {
  return new AspenCommand("backup")
    .summary("write a backup of the whole cluster")
    .description(
      "Writes all keys with their revisions, the leases, large values and documents to one file, as of one moment. The\n" +
        "cluster keeps working. Restore it with aspen-node restore.\n" +
        "Given the destination of the cluster's automatic backups, it has the leader make the next one now, and waits until\n" +
        "that is verified. Any other directory or s3://BUCKET/FOLDER gets a backup without changes, unless another cluster uses it.",
    )
    .argument(
      "<file>",
      "the file to write, replaced when the backup is complete; - is standard output; or a destination",
      argParser(parsePath),
    )
    .option("--skip-lost-values", "leave out the content of large values that no member has, and keep their keys")
    .notes(`
Needs a ticket with admin access to all keys. One node makes the backup; choose it with --endpoint. It needs free disk space
for a copy of the keys. A destination needs the leader, so leave out --endpoint. End the name of a new directory with a slash.
`)
    .examples(
      "aspen cluster backup aspen.backup",
      ["aspen cluster backup - | gzip > aspen.backup.gz", "without a file in between"],
      ["aspen cluster backup backups/", "at a destination"],
      ["aspen backup verify aspen.backup", "reads it without a cluster"],
    )
    .run(async (invocation, file: string, options: BackupFlags) => {
      const to = file === "-" ? undefined : await destinationOf(file, invocation.host.workingDirectory);
      if (to !== undefined) return backUpTo(invocation, to, options);
      if (file !== "-") return backUpToFile(invocation, file, options);
      const { output } = invocation.host.terminal;
      if (output.isTty) throw new UsageError("a backup is binary; write it to a file, or pipe it into a program");
      output.makePrivate?.();
      const { head, byteLength } = await backUp(invocation, output, options);
      invocation.hint(`backed up ${formatCount(head.keyCount)} keys, ${formatBytes(byteLength)}`);
      return EXIT_CODES.ok;
    });
}

/**
 * Writes a backup to a file. After Ctrl-C or an error, an existing file stays as it is, and no partial file is left.
 */
async function backUpToFile(invocation: Invocation, file: string, flags: BackupFlags): Promise<ExitCode> {
  using interruption = watchForInterruption(invocation.host);
  const { signal } = interruption;
  try {
    const fill = (target: OutputFile) => interruption.guard(backUp(invocation, target, { ...flags, signal }));
    await invocation.print(backupReport(await writeOutput(invocation, file, fill, { isPrivate: true, signal }), file));
    return EXIT_CODES.ok;
  } catch (error) {
    invocation.hint(`${signal.aborted ? "aspen: interrupted: " : ""}${printable(file)} was not written`);
    if (!signal.aborted) throw error;
    return EXIT_CODES.failed;
  }
}

async function backUpTo(invocation: Invocation, to: string, flags: BackupFlags): Promise<ExitCode> {
  using interruption = watchForInterruption(invocation.host);
  const { signal } = interruption;
  try {
    const report = await invocation.withClient((client) => {
      const source = fetchBackup(invocation, client, { ...flags, signal });
      return backUpToDestination(to, { invocation, client, source, signal });
    });
    await invocation.print(report);
    return EXIT_CODES.ok;
  } catch (error) {
    if (!signal.aborted) throw error;
    invocation.hint('aspen: interrupted: the backup is not verified; "aspen backup ls" shows whether it was stored');
    return EXIT_CODES.failed;
  }
}

function backUp(invocation: Invocation, target: OutputFile, options: BackupOptions): Promise<DescribedBackup> {
  return invocation.withClient(async (client) => {
    let byteLength = 0;
    let head: BackupHead | undefined;
    let digest: string | undefined;
    const onBegun = (begun: BackupHead): void => void (head = begun);
    const onDigest = (whole: string): void => void (digest = whole);
    for await (const bytes of fetchBackup(invocation, client, { ...options, onBegun, onDigest })) {
      await target.write(bytes);
      byteLength += bytes.byteLength;
    }
    if (head === undefined || digest === undefined) throw new Error("a complete backup has a head and a digest");
    return { head, byteLength, digest };
  });
}

/** Yields the bytes of a backup, shows its progress, and says what it lacks. A chunk is valid until the next one. */
async function* fetchBackup(
  invocation: Invocation,
  client: ClusterClient,
  options: BackupOptions,
): AsyncGenerator<Uint8Array, void> {
  const progress = new BackupProgress(invocation.host);
  let omissions: BackupOmissions | undefined;
  const onOmitted = (omitted: BackupOmissions): void => void (omissions = omitted);
  const onBegun = (head: BackupHead): void => {
    options.onBegun?.(head);
    progress.begin(head);
  };
  try {
    for await (const bytes of client.backup({ ...options, onBegun, onOmitted })) {
      yield bytes;
      progress.doneBytes += bytes.byteLength;
      freeBytes(bytes);
    }
  } finally {
    progress.end();
  }
  if (omissions !== undefined) for (const line of omissionLines(omissions)) invocation.hint(line);
  if (options.skipLostValues === true) {
    invocation.hint('aspen: the content of lost values is left out; "aspen health --cluster" names their keys');
  }
}

function omissionLines({ keyCount, keys }: BackupOmissions): readonly string[] {
  return [
    "aspen: the backup has these keys of documents without their content, which no reachable member has:",
    ...keys.map(({ document, key }) => printable(`  document "${document}", key ${JSON.stringify(key)}`)),
    ...(keyCount > keys.length ? [`  and ${formatCount(keyCount - keys.length)} more`] : []),
    "Connect the member or peer that has the content and back up again, or write the values again, or delete the keys.",
    "The last two replace the old content in every copy, so it is lost even if a peer still has it.",
  ];
}

/**
 * The estimated bytes of an entry's revisions, version and lease in a backup. It is used only for the progress line.
 */
const ENTRY_HEAD_BYTES = 14;

class BackupProgress {
  doneBytes = 0;
  readonly #host: Host;
  readonly #line: StatusLine;
  readonly #startMs: number;
  #begun: { readonly atMs: number; readonly bytesTotal: number } | undefined;

  constructor(host: Host) {
    this.#host = host;
    this.#startMs = host.nowMs();
    this.#line = new StatusLine(host, () => this.#text());
  }

  begin({ entryBytes, entryCount, blobBytes, documentBytes }: BackupHead): void {
    const bytesTotal = entryBytes + entryCount * ENTRY_HEAD_BYTES + blobBytes + documentBytes;
    this.#begun = { atMs: this.#host.nowMs(), bytesTotal };
  }

  end(): void {
    this.#line.end();
  }

  #text(): string {
    const nowMs = this.#host.nowMs();
    if (this.#begun === undefined) return `the node takes a snapshot, ${formatDuration(nowMs - this.#startMs)}`;
    const { atMs, bytesTotal } = this.#begun;
    const doneBytes = Math.min(this.doneBytes, bytesTotal);
    return bytesText({ doneBytes, startBytes: 0, bytesTotal, elapsedMs: nowMs - atMs });
  }
}
