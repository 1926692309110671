/**
 * Reads and prints the value of an entry, which may come from a watch or an earlier revision and need not be current.
 */
import { limits as apiLimits, type CallOptions, type LargeValueStore } from "@aspenjs/kv";
import type { CheckedEntry, CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { freeBytes } from "@aspenjs/runtime/internal";
import { wholeResults } from "@aspenjs/store-kit/internal";
import type { Invocation } from "../invocation/invocation.ts";
import type { Report } from "../output/report.ts";
import type { ClusterClient } from "../terminal/host.ts";

/**
 * Returns the value of an entry. A large value is read by its hash, so it is never a later value of the key. A value
 * that is too large for one call is returned as a stream.
 * @throws AspenError `compacted` if the nodes have removed the content
 */
export async function contentOf(
  { store, blobs }: ClusterClient,
  entry: CheckedEntry,
  options?: CallOptions,
): Promise<Uint8Array | AsyncIterable<Uint8Array>> {
  if (entry.blob === undefined) return entry.value;
  const { key, modRevision, blob } = entry;
  try {
    if (blob.byteLength <= apiLimits.largeValuesBytesMax) return await store.readBlob(blob, options);
    return await blobs.get(blob.hash, {}, options);
  } catch (cause) {
    if (!AspenError.isCode(cause, "not_found")) throw cause;
    const message =
      `the large value that key "${key}" got at revision ${modRevision} is no longer kept; ` +
      "nodes keep a replaced one for the time of their setting blob-grace-ms";
    throw new AspenError("compacted", message, { cause });
  }
}

/**
 * Returns the store for a command that prints several values. With the `raw` format, its writes, scans and watches also
 * read the content of large values. The other formats only describe such values.
 */
export function storeForLines({ options }: Invocation, store: CheckedStore): CheckedStore {
  return options.output === "raw" ? { ...store, ...wholeResults(store as unknown as LargeValueStore) } : store;
}

/** Prints a report whose `raw` format is the value of the entry, byte for byte, or nothing if there is no entry. */
export async function printWithValue(
  invocation: Invocation,
  client: ClusterClient,
  entry: CheckedEntry | undefined,
  report: Omit<Report, "raw">,
): Promise<void> {
  const content = entry !== undefined && invocation.options.output === "raw" ? await contentOf(client, entry) : "";
  if (typeof content === "string" || content instanceof Uint8Array) {
    return invocation.print({ ...report, raw: () => content });
  }
  await printPieces(invocation, content);
}

/**
 * Writes downloaded pieces to standard output, and frees each at once, because leaving them to the garbage collector
 * would cost more time than verifying their hashes.
 */
export async function printPieces({ host }: Invocation, pieces: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const piece of pieces) {
    await host.terminal.output.write(piece);
    freeBytes(piece);
  }
}
