/** Connections within one machine. They begin with a few lines of JSON, and then carry a session. */
import type { Duplex } from "node:stream";
import { AspenError } from "@aspenjs/runtime";

const LINE_BYTES_MAX = 65_536;
const LINE_FEED = 10;

export function writeLine(stream: Duplex, value: unknown): void {
  stream.write(`${JSON.stringify(value)}\n`);
}

/**
 * Reads one line of JSON, and leaves the bytes after it in the stream.
 * @throws AspenError `unavailable`, after closing the stream, if no valid line arrives or the signal aborts
 */
export function readLine(stream: Duplex, signal?: AbortSignal): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers<unknown>();
  let bytes = Buffer.alloc(0);
  const detach = (): void => {
    stream.off("readable", read).off("close", fail);
    signal?.removeEventListener("abort", fail);
  };
  const fail = (): void => {
    detach();
    stream.destroy();
    reject(new AspenError("unavailable", "the local connection has ended without an answer"));
  };
  const read = (): void => {
    for (let chunk: unknown = stream.read(); chunk !== null; chunk = stream.read()) {
      bytes = Buffer.concat([bytes, chunk as Buffer]);
      const end = bytes.indexOf(LINE_FEED);
      if (end < 0 && bytes.byteLength <= LINE_BYTES_MAX) continue;
      try {
        resolve(JSON.parse(bytes.toString("utf8", 0, end)));
      } catch {
        return fail();
      }
      detach();
      return stream.unshift(bytes.subarray(end + 1));
    }
  };
  stream.on("readable", read).on("close", fail);
  signal?.addEventListener("abort", fail);
  if (stream.destroyed || signal?.aborted === true) fail();
  else read();
  return promise;
}
