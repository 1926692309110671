/// <reference lib="dom" />
/** Reads byte ranges of a stored segment from a Blob, which the browser keeps in a file. */
import type { SegmentBody } from "./log/log-storage.ts";
import { storageError } from "./storage-errors.ts";

type ReadBlob = (blob: Blob) => Uint8Array;

/** `FileReaderSync` exists only in Web Workers. */
declare const FileReaderSync: (new () => { readAsArrayBuffer(blob: Blob): ArrayBuffer }) | undefined;

/**
 * Caches how a Blob can be read synchronously here. It is probed once, at first use, because the browser logs each
 * attempt in a page that may not do so.
 */
let probed: { readonly read: ReadBlob | undefined } | undefined;

export function blobBody(blob: Blob): SegmentBody {
  return {
    byteLength: blob.size,
    async read(start, end) {
      try {
        return new Uint8Array(await blob.slice(start, end).arrayBuffer());
      } catch (error) {
        throw storageError(error);
      }
    },
    synchronousReader() {
      const { read } = (probed ??= { read: probe() });
      if (read === undefined) return undefined;
      return (start, end) => {
        try {
          const part = blob.slice(start, end);
          const bytes = read(part);
          if (bytes.byteLength !== part.size) throw new Error("a stored file cannot be read");
          return bytes;
        } catch (error) {
          throw storageError(error);
        }
      };
    },
  };
}

export function bytesBody(bytes: Uint8Array): SegmentBody {
  return {
    byteLength: bytes.byteLength,
    read: (start, end) => Promise.resolve(bytes.subarray(start, end)),
    synchronousReader: () => undefined,
  };
}

function probe(): ReadBlob | undefined {
  if (typeof FileReaderSync === "function") {
    return (blob) => new Uint8Array(new FileReaderSync().readAsArrayBuffer(blob));
  }
  const sample = Uint8Array.from({ length: 256 }, (_, index) => index);
  try {
    return request(new Blob([sample])).join() === sample.join() ? request : undefined;
  } catch {
    // The page's policy forbids synchronous requests, or this is a service worker, which has none.
    return undefined;
  }
}

/**
 * Reads a Blob with a synchronous XMLHttpRequest, the only synchronous read that a page has. The response is text, and
 * the character set `x-user-defined` maps each byte to one character.
 */
function request(blob: Blob): Uint8Array {
  const url = URL.createObjectURL(blob);
  try {
    const reader = new XMLHttpRequest();
    reader.open("GET", url, false);
    reader.overrideMimeType("text/plain; charset=x-user-defined");
    reader.send();
    const text = reader.responseText;
    const bytes = new Uint8Array(text.length);
    for (let index = 0; index < text.length; index += 1) bytes[index] = text.charCodeAt(index);
    return bytes;
  } finally {
    URL.revokeObjectURL(url);
  }
}
