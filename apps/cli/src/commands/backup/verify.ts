import { resolve } from "node:path";
import { isDamageError, type StoredBackup } from "@aspenjs/data-directory/internal";
import { backupPlaceOf, chooseBackups, meansChanges, type BackupCatalog } from "@aspenjs/data-directory/internal/fs";
import type { KeyValueEntry } from "@aspenjs/kv";
import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { open, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "@aspenjs/operator/internal";
import { readBackup, type BackupHead } from "@aspenjs/protocol";
import { argParser } from "../../arguments/arg-parser.ts";
import { parsePath } from "../../arguments/path-argument.ts";
import { EXIT_CODES } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { Report } from "../../output/report.ts";
import { showBytes } from "../../output/transfer-progress.ts";
import type { Host } from "../../terminal/host.ts";
import { keepYoungGeneration } from "../../young-generation.ts";
import { backupReport, type DescribedBackup } from "./backup-report.ts";
import { printFromCatalog } from "./read-catalog.ts";
import { ChangeCheck, withChanges } from "./verify-changes.ts";

type OnEntries = (entries: readonly KeyValueEntry[]) => void;

const READ_BYTES = 1_048_576;

export function backupVerifyCommand(): AspenCommand {
  return new AspenCommand("verify")
    .summary("check a backup and print what it holds")
    .description(
      "Reads a whole backup, compares all its checksums, and prints what it holds. Needs no cluster. At a destination it also\n" +
        "reads the changes after the backup, and fails if a restore would stop early or need a choice. With\n" +
        "DESTINATION/NAME.backup it reads only that backup.",
    )
    .argument(
      "<source>",
      "a file, - for standard input, a directory or s3://BUCKET/FOLDER for its latest backup, or DESTINATION/NAME",
      argParser(parsePath),
    )
    .examples("aspen backup verify aspen.backup", "gunzip < aspen.backup.gz | aspen backup verify -")
    .run(async (invocation, file: string) => {
      await keepYoungGeneration();
      const place = file === "-" ? undefined : await backupPlaceOf(file, invocation.host.workingDirectory);
      if (place !== undefined) {
        return printFromCatalog(invocation, place.to, (catalog, signal) =>
          verifyStored(invocation, catalog, place.name, signal),
        );
      }
      await invocation.print(backupReport(await verify(invocation, file), file));
      return EXIT_CODES.ok;
    });
}

async function verifyStored(
  { host }: Invocation,
  catalog: BackupCatalog,
  chosen: string | undefined,
  signal: AbortSignal,
): Promise<Report> {
  const { destination } = catalog;
  const [backup] = chooseBackups(catalog, chosen);
  const file = `${destination.location}/${backup.name}`;
  const check = meansChanges(chosen) ? new ChangeCheck(destination, backup, chosen, signal) : undefined;
  const onEntries = (entries: readonly KeyValueEntry[]): void => check?.replay.noteEntries(entries);
  const described = await describeStored(host, destination, backup, { onEntries, signal });
  const report = backupReport(described, file);
  return check === undefined ? report : withChanges(report, await check.run(host, described.head, file));
}

/** Reads a whole backup at a destination. @throws AspenError `corrupt`; as the destination */
export async function describeStored(
  host: Host,
  destination: BackupDestination,
  { name, byteLength: bytesTotal }: Pick<StoredBackup, "name" | "byteLength">,
  { onEntries, signal }: { readonly onEntries?: OnEntries; readonly signal: AbortSignal },
): Promise<DescribedBackup> {
  let doneBytes = 0;
  using _status = showBytes(host, () => doneBytes, { bytesTotal });
  try {
    const source = counted(destination.read(name, signal), (byteLength) => (doneBytes += byteLength));
    return await describe(source, onEntries);
  } catch (error) {
    throw isDamageError(error) ? new AspenError("corrupt", `${destination.location}/${name}: ${error.message}`) : error;
  }
}

async function verify({ host }: Invocation, file: string): Promise<DescribedBackup> {
  if (file === "-") return describe(host.terminal.input.chunks());
  const handle = await openFile(resolve(host.workingDirectory, file));
  const { size } = await handle.stat();
  let doneBytes = 0;
  using _status = showBytes(host, () => doneBytes, { bytesTotal: size });
  const stream = handle.createReadStream({ highWaterMark: READ_BYTES });
  return await describe(counted(stream, (byteLength) => (doneBytes += byteLength)));
}

async function openFile(path: string) {
  try {
    return await open(path);
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${systemErrorCode(error)}`);
  }
}

async function* counted(
  source: AsyncIterable<Uint8Array>,
  onRead: (byteLength: number) => void,
): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of source) {
    yield chunk;
    onRead(chunk.byteLength);
  }
}

/**
 * Reads a whole backup, which checks its checksums, and returns its header, size and digest.
 * @throws AspenError `corrupt`, `unsupported`, `invalid_request`
 */
async function describe(source: AsyncIterable<Uint8Array>, onEntries?: OnEntries): Promise<DescribedBackup> {
  let head: BackupHead | undefined;
  let end: { readonly digest: string; readonly byteLength: number } | undefined;
  for await (const item of readBackup(source)) {
    if (item.kind === "head") head = item.head;
    else if (item.kind === "entries") onEntries?.(item.entries);
    else if (item.kind === "end") end = item;
  }
  if (head === undefined || end === undefined) throw new AspenError("corrupt", "the backup is incomplete");
  return { head, ...end };
}
