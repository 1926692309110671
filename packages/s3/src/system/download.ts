/**
 * A download that breaks off continues with a request for the rest of the same version of the object. That also serves a
 * slow reader, whose idle connection either side may close.
 */
import type { Readable } from "node:stream";
import { AspenError } from "@aspenjs/runtime";
import { onAbort } from "@aspenjs/runtime/internal";
import { unlessCode } from "../failure.ts";
import { EMPTY_ANSWERS_MAX } from "../limits.ts";
import type { Bucket } from "./bucket.ts";

interface Version {
  readonly tag: string;
  readonly byteLength: number;
}

export async function* download(
  bucket: Bucket,
  name: string,
  silenceMsMax: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const object = bucket.object(name);
  let version: Version | undefined;
  let position = 0;
  let reason = "";
  for (let emptyCount = 0; emptyCount < EMPTY_ANSWERS_MAX;) {
    const request = position === 0 ? object : { ...object, Range: `bytes=${position}-` };
    const answer = await bucket.send("GetObject", signal, (s3, options) =>
      unlessCode("NoSuchKey", s3.getObject(request, options)),
    );
    if (answer === undefined) throw new AspenError("not_found", `${bucket.location} has no file ${name}`);
    const body = answer.Body as Readable;
    const forget = onAbort(signal, () => body.destroy());
    try {
      const tag = bucket.required(answer.ETag, "an ETag");
      const byteLength = position + bucket.required(answer.ContentLength, "a length");
      if (position === 0) version = { tag, byteLength };
      if (version?.tag !== tag || version.byteLength !== byteLength) {
        throw bucket.unavailable(`sent other content when the download of ${name} continued; try again`);
      }
      const received = yield* chunksOf(body, silenceMsMax, signal);
      position += received.byteLength;
      if (position === byteLength) return;
      emptyCount = received.byteLength === 0 ? emptyCount + 1 : 0;
      reason = received.reason;
    } finally {
      forget();
      body.destroy();
    }
  }
  throw bucket.unavailable(`stopped sending ${name} after ${position} bytes (${reason}); check the network`);
}

/** Yields what arrives, and returns how much that was and why it ended. The reader's own time is no silence. */
async function* chunksOf(
  body: Readable,
  silenceMsMax: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, { readonly byteLength: number; readonly reason: string }> {
  const chunks = body[Symbol.asyncIterator]() as AsyncIterator<Uint8Array, Error | undefined>;
  for (let byteLength = 0; ;) {
    const timer = setTimeout(() => body.destroy(new Error(`silent for ${silenceMsMax} ms`)), silenceMsMax);
    const next = await chunks.next().catch((error: Error) => ({ done: true as const, value: error }));
    clearTimeout(timer);
    signal.throwIfAborted();
    if (next.done === true) return { byteLength, reason: next.value?.message ?? "the answer ended" };
    byteLength += next.value.byteLength;
    yield next.value;
  }
}
