import { open } from "node:fs/promises";
import { AspenError, type Logger } from "@aspenjs/api";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { asOwnerOfDataDirectory, readSecretFile, restoreBackup, type RestoredNode } from "@aspenjs/data-directory/fs";
import type { OfflineCommand } from "./offline-command.ts";
import { IGNORED_CLUSTER_ID } from "./recover.ts";
import { interruptionSignal } from "./interruption.ts";

const PROGRESS_MS = 2_000;
const READ_BYTES = 1_048_576;

/** Restores a backup into the data directory. After Ctrl-C or an error, no files are left behind. @throws AspenError */
export async function restore({ options, logger, write }: OfflineCommand, file: string): Promise<void> {
  const { dataDirectory, secretFile, clusterId, nodeId, logStore } = options;
  const secret = options.secret ?? (secretFile === undefined ? undefined : await readSecretFile(secretFile));
  const source = interruptible(await openSource(file, logger), interruptionSignal("nothing was restored"));
  const restored = await asOwnerOfDataDirectory(dataDirectory, () =>
    restoreBackup({
      directory: dataDirectory,
      source,
      logger,
      secret,
      nodeId,
      logStore,
      onBegun: ({ clusterId: oldId, createdMs, keyCount, blobCount }) =>
        logger.log("info", "restoring a backup", {
          cluster: oldId,
          created: new Date(createdMs).toISOString(),
          keys: keyCount,
          largeValues: blobCount,
        }),
    }),
  );
  for (const line of resultLines(restored, dataDirectory)) write(line);
  if (clusterId !== undefined) write(IGNORED_CLUSTER_ID);
}

function resultLines({ head, nodeId, clusterId, revision, digest }: RestoredNode, directory: string): string[] {
  return [
    `restored: ${head.keyCount} keys, ${head.leaseCount} leases, ${head.blobCount} large values, ${head.documentCount} documents`,
    `sha256:   ${digest}`,
    `revision: ${head.revision} in the backup, ${revision} from now on`,
    `cluster:  ${clusterId}, new; the backup is of ${head.clusterId}`,
    `node:     ${nodeId}`,
    `start it with "aspen-node --data-dir ${directory}" and your other settings, or start your program; ` +
      `others join with the secret, or with a ticket of "aspen cluster ticket --join"`,
  ];
}

/** Yields the chunks of the source, but throws as soon as the signal aborts, even while it waits for a pipe. */
async function* interruptible(
  source: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const chunks = source[Symbol.asyncIterator]();
  for (;;) {
    signal.throwIfAborted();
    const next = Promise.withResolvers<IteratorResult<Uint8Array>>();
    const onAbort = (): void => next.reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    chunks.next().then(next.resolve, next.reject);
    const result = await next.promise.finally(() => signal.removeEventListener("abort", onAbort));
    if (result.done === true) return;
    yield result.value;
  }
}

async function openSource(file: string, logger: Logger): Promise<AsyncIterable<Uint8Array>> {
  if (file === "-") return process.stdin;
  try {
    const handle = await open(file);
    const { size } = await handle.stat();
    return withProgress(handle.createReadStream({ highWaterMark: READ_BYTES }), size, logger);
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === "ENOENT") throw new AspenError("not_found", `there is no backup ${file}`);
    if (code === "EACCES") throw new AspenError("forbidden", `this user may not read ${file}`);
    throw error;
  }
}

async function* withProgress(
  source: AsyncIterable<Uint8Array>,
  bytesTotal: number,
  logger: Logger,
): AsyncGenerator<Uint8Array, void> {
  const startMs = performance.now();
  let shownMs = startMs;
  let doneBytes = 0;
  for await (const chunk of source) {
    yield chunk;
    doneBytes += chunk.byteLength;
    const nowMs = performance.now();
    if (nowMs - shownMs < PROGRESS_MS) continue;
    shownMs = nowMs;
    const bytesPerSecond = (doneBytes * 1_000) / (nowMs - startMs);
    logger.log("info", "restoring", {
      percent: Math.floor((doneBytes * 100) / bytesTotal),
      megabytesPerSecond: Math.round(bytesPerSecond / 100_000) / 10,
      secondsLeft: Math.ceil((bytesTotal - doneBytes) / bytesPerSecond),
    });
  }
}
