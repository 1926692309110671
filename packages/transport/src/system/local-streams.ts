/** Connections within one machine. They begin with a few lines of JSON, and then carry a session. */
import { Duplex } from "node:stream";
import type { MessagePort } from "node:worker_threads";
import { AspenError } from "@aspenjs/api";

const LINE_BYTES_MAX = 65_536;
const LINE_FEED = 10;
/** Node.js delivers up to 1,000 messages in a row, also those that arrive meanwhile, before it runs any timer or I/O. */
const MESSAGES_PER_TURN = 32;

/** A port has no backpressure. The limits of the session bound what is on its way. */
export function portStream(port: MessagePort): Duplex {
  const stream = new Duplex({
    read() {},
    write(bytes: Uint8Array, _encoding, done) {
      // A message would take along all the memory that the bytes are a view of.
      const copy = new Uint8Array(bytes);
      port.postMessage(copy, copy.byteLength > LINE_BYTES_MAX ? [copy.buffer] : []);
      done();
    },
    final: (done) => (port.close(), done()),
    destroy: (error, done) => (port.close(), done(error)),
  });
  let count = 0;
  let held: Uint8Array[] | undefined;
  const release = (): void => {
    const all = held ?? [];
    held = undefined;
    for (const bytes of all) stream.push(bytes);
  };
  port.on("message", (bytes: Uint8Array) => {
    if (held !== undefined) return void held.push(bytes);
    stream.push(bytes);
    count = (count + 1) % MESSAGES_PER_TURN;
    if (count > 0) return;
    held = [];
    setImmediate(release);
  });
  port.on("close", () => (release(), stream.destroy()));
  return stream;
}

export function writeLine(stream: Duplex, value: unknown): void {
  stream.write(`${JSON.stringify(value)}\n`);
}

/** Leaves what follows the line in the stream. @throws AspenError `unavailable`, and closes the stream then */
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
