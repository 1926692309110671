/** Writes large values as parts of a backup. */
import type { ValueBlob } from "@aspenjs/ports";
import { encodeBackupBlob, type BackupWriter } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { isLostError, type LostValues } from "../../blobs/lost-values.ts";

/** The access that a backup needs to the blobs (large values) of this node. */
export interface BackupBlobs {
  /**
   * Protects these blobs from garbage collection on this node until `release`, whether or not they have arrived yet.
   */
  hold(blobs: readonly ValueBlob[]): { release(): void };
  readonly lost: Pick<LostValues, "keysOf">;
  isHere(blob: ValueBlob): boolean;
  /** Returns these blobs, plus those child blobs of directories among them that this node has. @throws AspenError */
  withChildren(blobs: readonly ValueBlob[]): Promise<readonly ValueBlob[]>;
  /** Returns the blob with this hash, or `undefined` if this node lacks all or part of it. */
  find(hash: string): ValueBlob | undefined;
  /** Fetches the blob from other members to this node. @throws AspenError */
  fetch(blob: ValueBlob): Promise<void>;
  /**
   * Reads the content of the blob, which is first fetched from other members if this node lacks it.
   * @throws AspenError
   */
  read(blob: ValueBlob): AsyncIterable<Uint8Array>;
}

export function totalBytes(items: readonly { readonly byteLength: number }[]): number {
  return items.reduce((sum, { byteLength }) => sum + byteLength, 0);
}

/** Yields each blob with its content. @throws AspenError if this node lacks one, or it is damaged */
export async function* blobParts(
  named: readonly ValueBlob[],
  writer: BackupWriter,
  { blobs, isSkippingLostValues }: { readonly blobs: BackupBlobs | undefined; readonly isSkippingLostValues: boolean },
): AsyncGenerator<Uint8Array, void> {
  if (named.length === 0) return;
  if (blobs === undefined) throw new AspenError("unsupported", "this node has no large values; ask another one");
  for (const [at, blob] of named.entries()) {
    yield writer.part("blob", encodeBackupBlob(blob));
    try {
      for await (const bytes of blobs.read(blob)) yield writer.part("content", bytes);
    } catch (error) {
      if (isSkippingLostValues && isMissingError(error)) await noteDamageOf(named.slice(at + 1), blobs);
      throw error;
    }
  }
}

/**
 * Reads these blobs, so that the node notes which of them are damaged. A backup that meets damage fails, because its
 * head has already counted that blob. Without this pass, each damaged file would cost one more attempt.
 */
async function noteDamageOf(named: readonly ValueBlob[], blobs: BackupBlobs): Promise<void> {
  for (const blob of named) {
    try {
      for await (const _bytes of blobs.read(blob));
    } catch (error) {
      // The next attempt fetches this blob, or reports it.
      if (!isMissingError(error)) throw error;
    }
  }
}

/** Whether a fetch or read has failed because this node lacks the content, or lacked it when the read began. */
export function isMissingError(error: unknown): boolean {
  return AspenError.isCode(error, "not_found") || AspenError.isCode(error, "unavailable") || isLostError(error);
}
