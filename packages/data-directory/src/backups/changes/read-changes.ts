/** Reads the files of changes along a path. It downloads small files ahead, because a restore may need thousands. */
import type { BackupDestination, ValueBlob } from "@aspenjs/ports";
import { readChangeFile, type ChangeFileItem } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { StoredChanges } from "./change-names.ts";

export type AddBlob = (blob: ValueBlob, content: AsyncIterable<Uint8Array>) => Promise<void>;

/** The revisions of a file, or what is wrong with it. */
export type ChangeFileOutcome =
  | Extract<ChangeFileItem, { kind: "changes" }>
  | { readonly kind: "unusable"; readonly problem: string };

const FILES_AHEAD = 16;
const AHEAD_FILE_BYTES_MAX = 1_048_576;

export class ChangeReader {
  readonly #destination: BackupDestination;
  readonly #signal: AbortSignal;
  /** A download that has failed gives `undefined`. The file is then read again, and that reports the failure. */
  readonly #ahead = new Map<string, Promise<readonly Uint8Array[] | undefined>>();

  constructor(destination: BackupDestination, signal: AbortSignal) {
    this.#destination = destination;
    this.#signal = signal;
  }

  /** Begins to download the files of the path from this index on. */
  readAhead(path: readonly StoredChanges[], at: number): void {
    for (const { name, byteLength } of path.slice(at, at + FILES_AHEAD)) {
      if (byteLength > AHEAD_FILE_BYTES_MAX || this.#ahead.has(name)) continue;
      this.#ahead.set(
        name,
        copiesOf(this.#destination.read(name, this.#signal)).catch(() => undefined),
      );
    }
  }

  /**
   * Reads a file, and passes its large values on. A file is unusable only if two readings say so, because the fault may
   * be one of the transfer (KAR3).
   * @throws AspenError as the destination, or as `addBlob`
   */
  async read(file: StoredChanges, addBlob: AddBlob): Promise<ChangeFileOutcome> {
    const ahead = await this.#ahead.get(file.name);
    this.#ahead.delete(file.name);
    const download = (): AsyncIterable<Uint8Array> => this.#destination.read(file.name, this.#signal);
    const first = await readOnce(ahead ?? download(), file, addBlob);
    return first.kind === "changes" ? first : readOnce(download(), file, addBlob);
  }
}

async function copiesOf(source: AsyncIterable<Uint8Array>): Promise<readonly Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of source) chunks.push(new Uint8Array(chunk));
  return chunks;
}

async function readOnce(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  file: StoredChanges,
  addBlob: AddBlob,
): Promise<ChangeFileOutcome> {
  const items = readChangeFile(source, file);
  // The error of the file is kept apart, because a fault of the local disk in `addBlob` may have the same code.
  let readError: unknown;
  const next = async (): Promise<ChangeFileItem | void> => {
    const result = await items.next().catch((error: unknown) => Promise.reject((readError = error)));
    return result.value;
  };
  async function* contentOf({ byteLength }: ValueBlob): AsyncGenerator<Uint8Array, void> {
    for (let missingBytes = byteLength; missingBytes > 0;) {
      const item = await next();
      if (item?.kind !== "content") throw (readError = new AspenError("corrupt", "a large value is incomplete"));
      missingBytes -= item.bytes.byteLength;
      yield item.bytes;
    }
  }
  try {
    for (;;) {
      const item = await next();
      if (item?.kind === "changes") return item;
      if (item?.kind !== "blob") throw (readError = new AspenError("corrupt", "a large value is too long"));
      await addBlob(item.blob, contentOf(item.blob));
    }
  } catch (error) {
    if (AspenError.isCode(readError, "not_found")) return { kind: "unusable", problem: `${file.name} is missing` };
    if (!AspenError.isCode(readError, "corrupt")) throw error;
    return { kind: "unusable", problem: `${file.name} is damaged (${readError.message})` };
  } finally {
    await items.return();
  }
}
