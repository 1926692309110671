import { mustDecode } from "@aspenjs/codec/internal";
import type { TransferOptions } from "@aspenjs/kv";
import type { BackupHead, BackupOmissions } from "@aspenjs/protocol";
import {
  BackupParts,
  decodeBackupHead,
  decodeBackupOmissions,
  decodeBackupStreamEvent,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { freeBytes } from "@aspenjs/runtime/internal";
import type { Transfer, ValueStreams } from "../blobs/value-streams.ts";

/** Options of a backup: callbacks for its progress, and what to do about content that no member has. */
export interface BackupOptions extends TransferOptions {
  /** Called when the backup begins, with its header: which cluster state it captures, and how much it will hold. */
  readonly onBegun?: (head: BackupHead) => void;
  /**
   * Leaves out the content of large values that no member has, and keeps their keys. By default such a value fails the
   * backup with `corrupt`.
   */
  readonly skipLostValues?: boolean;
  /**
   * Called at the end of a backup that lacks the content of some keys of documents, because no reachable member has it.
   * This is not an error: a peer that is offline may have the content.
   */
  readonly onOmitted?: (omissions: BackupOmissions) => void;
  /** Receives the SHA-256 of the complete backup, which the client computes anyway to check the backup. @internal */
  readonly onDigest?: (digest: string) => void;
}

export type WriteFile = (
  path: string,
  pieces: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
) => Promise<void>;

/** Whether the argument is a URL, a stream, or options with a path. */
export function namesFile(argument: unknown): boolean {
  return ["href", "write", "path", "file"].some((name) => name in Object(argument));
}

/**
 * Reads a backup from one node. Another node is tried only as long as nothing has arrived, because each makes a backup of its
 * own.
 */
export async function* readRemoteBackup(
  streams: ValueStreams,
  options: BackupOptions,
): AsyncGenerator<Uint8Array, void> {
  const transfer = streams.begin(options);
  try {
    const parts = new BackupParts();
    while (parts.checkedBytes === 0) {
      try {
        await transfer.open({ kind: "backup", skipLostValues: options.skipLostValues === true });
        yield* checkedBytes(transfer, parts, options);
      } catch (error) {
        if (parts.checkedBytes > 0) throw incompleteError(error);
        await transfer.afterFailure(error);
      }
    }
    transfer.finish();
  } finally {
    transfer.close();
  }
}

async function* checkedBytes(
  transfer: Transfer,
  parts: BackupParts,
  { onBegun, onOmitted, onDigest }: BackupOptions,
): AsyncGenerator<Uint8Array, void> {
  let omissions: BackupOmissions | undefined;
  for (;;) {
    const chunk = await transfer.next();
    if (chunk === undefined) break;
    const omitted = decoded(chunk, decodeBackupOmissions);
    omissions ??= omitted;
    const bytes = omitted === undefined ? decoded(chunk, decodeBackupStreamEvent) : undefined;
    if (bytes === undefined) continue;
    for (const { kind, content } of parts.push(bytes)) {
      if (kind === "head") onBegun?.(decodeBackupHead(content));
      freeBytes(content);
    }
    transfer.noteMoved(bytes.byteLength);
    yield bytes;
  }
  // Reading `digest` throws if the end of the backup has not arrived.
  const { digest } = parts;
  onDigest?.(digest);
  if (omissions !== undefined) onOmitted?.(omissions);
}

function decoded<Event>(chunk: Uint8Array, decode: (chunk: Uint8Array) => Event): Event {
  return mustDecode(decode, chunk, "internal", "an event of the node cannot be read");
}

function incompleteError(error: unknown): unknown {
  if (!(error instanceof AspenError) || !error.retryable) return error;
  return new AspenError(error.code, `the backup ended early, and has to be made again: ${error.message}`, {
    cause: error.cause,
  });
}
