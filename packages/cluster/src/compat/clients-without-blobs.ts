/**
 * Keeps references to blobs away from clients of release 0.1.0. Such a client would mistake the reference for the value
 * itself, so it gets an error instead.
 */
import { decodeValueBlob, type KeyChange, type KeyValueEntry } from "@aspenjs/kv";
import { AspenError, type ErrorDetails } from "@aspenjs/runtime";

export function hasBlob(change: KeyChange): boolean {
  return (
    (change.kind === "put" && isLarge(change.entry)) || (change.previous !== undefined && isLarge(change.previous))
  );
}

export function largeValueError(details: ErrorDetails = {}): AspenError {
  const message = "the value is larger than 1 MiB, which this release of the client cannot read. Upgrade the client";
  return new AspenError("unsupported", message, { details });
}

/**
 * Checks a response for a client that does not know large values.
 * @throws AspenError `unsupported` if it has an entry whose value is a reference to a blob
 */
export function assertWithoutBlobs(response: unknown): void {
  if (typeof response !== "object" || response === null) return;
  if ("entry" in response) return assertSmall([response.entry]);
  if ("entries" in response) return assertSmall(response.entries);
  if (!("kind" in response) || response.kind !== "written" || !("result" in response)) return;
  // The write has taken effect, so the client must not repeat it.
  const details = { outcome: "applied" };
  const { result } = response as { readonly result: object };
  const parts = "results" in result && Array.isArray(result.results) ? (result.results as object[]) : [result];
  for (const part of parts) {
    for (const name of ["previous", "actual", "entry", "entries"]) {
      const found: unknown = Reflect.get(part, name);
      assertSmall(Array.isArray(found) ? found : [found], name === "actual" ? { outcome: "not_applied" } : details);
    }
  }
}

function assertSmall(entries: unknown, details?: ErrorDetails): void {
  if (!Array.isArray(entries)) return;
  for (const entry of entries as (KeyValueEntry | undefined)[]) {
    if (entry !== undefined && isLarge(entry)) throw largeValueError({ key: entry.key, ...details });
  }
}

function isLarge({ value }: KeyValueEntry): boolean {
  return decodeValueBlob(value) !== undefined;
}
