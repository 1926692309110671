import { close, fstatSync, open, read, type BigIntStats } from "node:fs";
import { promisify } from "node:util";
import type { RepeatableSource } from "../ports/repeatable-source.ts";
import { AspenError } from "../errors/aspen-error.ts";
import { retryWhileHeld } from "./held-files.ts";

const PIECE_BYTES = 262_144;

/**
 * The content of a file, for `putStream` and `blobs.add`. An upload that was interrupted continues where it was. All
 * pieces are from one version of the file: once it has changed, reading fails with the `AspenError` `conflict`. A pipe or
 * a device can be read once, from its start.
 */
export function fileSource(path: string): RepeatableSource {
  let version: BigIntStats | undefined;
  async function* readFrom(start: number): AsyncGenerator<Uint8Array, undefined> {
    const descriptor = await retryWhileHeld(() => promisify(open)(path, "r"));
    try {
      const opened = fstatSync(descriptor, { bigint: true });
      const isFile = opened.isFile();
      const before = start === 0 ? opened : (version ?? opened);
      version = before;
      for (let position = start; ;) {
        // The size is only a hint: the files of /proc have content and a size of 0.
        const restBytes = Number(opened.size) - position;
        const piece = Buffer.allocUnsafeSlow(isFile && restBytes > 0 ? Math.min(PIECE_BYTES, restBytes) : PIECE_BYTES);
        const at = isFile || start > 0 ? position : null;
        const { bytesRead } = await promisify(read)(descriptor, piece, 0, piece.byteLength, at);
        // The file is checked after each read. A write updates the timestamps before the content, so a piece that
        // passes the check has no byte of a later version.
        if (isFile) assertUnchanged(path, before, fstatSync(descriptor, { bigint: true }));
        if (bytesRead === 0) return;
        yield bytesRead === piece.byteLength ? piece : Buffer.from(piece.subarray(0, bytesRead));
        if (isFile && bytesRead === restBytes) return;
        position += bytesRead;
      }
    } finally {
      await promisify(close)(descriptor);
    }
  }
  return { readFrom, [Symbol.asyncIterator]: () => readFrom(0) };
}

/** Compares the status of a file before and after it was read. @throws AspenError `conflict` */
export function assertUnchanged(path: string, before: BigIntStats, after: BigIntStats): void {
  // The time of the last status change exposes writers that set the modification time back. It also moves when the
  // file gains or loses a name, which leaves its content alone.
  const isStatusSame = after.ctimeNs === before.ctimeNs || after.nlink !== before.nlink;
  const isSame = after.ino === before.ino && after.size === before.size && after.mtimeNs === before.mtimeNs;
  if (isSame && isStatusSame) return;
  const message = `${path} has changed while it was read; try again when no program writes to it, or use a copy`;
  throw new AspenError("conflict", message);
}
