import { Blake3, BlobHasher, DirectoryHasher } from "@aspenjs/blobs/internal";
import type { TransferOptions, ValueSource } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { readEvent } from "./read-blob.ts";
import { UploadSource } from "./upload-source.ts";
import type { Transfer, ValueStreams } from "./value-streams.ts";

export interface WriteBlobOptions extends TransferOptions {
  readonly byteLength?: number;
  /** Whether the source is a directory, encoded as one stream of its index and its files. */
  readonly isDirectory?: boolean;
}

/**
 * Uploads content to a node, which stores it on enough members. After a lost connection, the upload resumes at the
 * offset that the node has reached. If it has to move to another node, it starts over, provided that the source can be
 * read again.
 */
export async function writeBlob(
  streams: ValueStreams,
  source: ValueSource,
  options: WriteBlobOptions = {},
): Promise<ValueBlob> {
  const byteLength = source instanceof Uint8Array ? source.byteLength : options.byteLength;
  const transfer = streams.begin(options);
  const { isDirectory = false } = options;
  const upload = new Upload(transfer, source, isDirectory);
  const uploadId = streams.newUploadId();
  try {
    for (;;) {
      try {
        await transfer.open({ kind: "write", uploadId, byteLength, isDirectory });
        const blob = await upload.send();
        transfer.finish();
        return blob;
      } catch (error) {
        await transfer.afterFailure(error, upload.assertContinues(error));
      }
    }
  } finally {
    upload.source.abandon();
    transfer.close();
  }
}

class Upload {
  readonly source: UploadSource;
  readonly #transfer: Transfer;
  readonly #isDirectory: boolean;
  readonly #hasher: BlobHasher | DirectoryHasher;
  #hashedBytes = 0;
  #hash: string | undefined;
  /** Whether any content has been sent to a node. */
  #isBegun = false;
  #attempts = 0;

  constructor(transfer: Transfer, source: ValueSource, isDirectory: boolean) {
    this.#isDirectory = isDirectory;
    this.#hasher = isDirectory ? new DirectoryHasher(new Blake3()) : new BlobHasher(new Blake3());
    this.#transfer = transfer;
    this.source = new UploadSource(source);
  }

  /** Sends what the node does not have yet. */
  async send(): Promise<ValueBlob> {
    const transfer = this.#transfer;
    let position = await receivedBytes(transfer);
    if (!this.source.has(position)) {
      const message = `the node has ${position} bytes of the stream, which cannot go back there. Send it again`;
      throw new AspenError("unavailable", message, { retryable: false, details: { outcome: "not_applied" } });
    }
    this.#attempts = 0;
    transfer.restart(position);
    const stored = storedBlob(transfer);
    // A refusal by the node interrupts the sending at once, even while the source is blocked. After the sending has
    // ended, the refusal must not interrupt any more, because it would then cut short the wait for the next attempt.
    let isSending = true;
    stored.catch((error: unknown) => isSending && transfer.interrupt(error));
    try {
      for (let piece = await this.#read(position); piece !== undefined; piece = await this.#read(position)) {
        this.#update(position, piece);
        await transfer.write(piece);
        this.#isBegun = true;
        position += piece.byteLength;
        transfer.noteMoved(piece.byteLength);
      }
    } finally {
      isSending = false;
    }
    await transfer.endWriting();
    const blob = await stored;
    this.#hash ??= bytesToHex(this.#hasher.finish().hash);
    if (blob.hash === this.#hash && this.#isDirectory) return { ...blob, format: "sequence" };
    if (blob.hash === this.#hash && blob.byteLength === position) return blob;
    throw new AspenError("corrupt", "the node stored different content than was sent, or the source has changed");
  }

  /**
   * Decides how the upload continues after an error.
   * @returns whether to resume at the same node
   * @throws the error, if no attempt could succeed
   */
  assertContinues(error: unknown): boolean {
    const { failure } = this.source;
    if (failure !== undefined) throw failure.error;
    if (!this.#isBegun) return false;
    const mayRestart = this.source.has(0);
    const mayResume = error instanceof AspenError && error.retryable;
    if (!mayRestart && !mayResume) throw error;
    this.#attempts += 1;
    return mayResume && (!mayRestart || this.#attempts <= limits.resumeAttemptsMax);
  }

  #read(position: number): Promise<Uint8Array | undefined> {
    return this.#transfer.orInterrupted(this.source.read(position));
  }

  /** Adds the piece to the hash, except for bytes that were hashed when an earlier attempt sent them. */
  #update(position: number, piece: Uint8Array): void {
    const added = piece.subarray(Math.max(0, this.#hashedBytes - position));
    this.#hasher.update(added);
    this.#hashedBytes += added.byteLength;
  }
}

async function receivedBytes(transfer: Transfer): Promise<number> {
  for (let chunk = await transfer.next(); chunk !== undefined; chunk = await transfer.next()) {
    const event = readEvent(chunk);
    if (event.kind === "received") return event.byteLength;
  }
  throw new AspenError("unavailable", "the node ended the stream before it took any content");
}

async function storedBlob(transfer: Transfer): Promise<ValueBlob> {
  for (let chunk = await transfer.next(); chunk !== undefined; chunk = await transfer.next()) {
    const event = readEvent(chunk);
    if (event.kind === "stored") return event.blob;
  }
  throw new AspenError("unavailable", "the node ended the stream before it had stored the content");
}
