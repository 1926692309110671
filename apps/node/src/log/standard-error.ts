import { constants, fstatSync, openSync, writeSync } from "node:fs";
import { inspect } from "node:util";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { limits } from "../limits.ts";
import { LogOutput } from "./log-output.ts";
import { lostLinesText } from "./logger.ts";

const STANDARD_ERROR = 2;
const POLL_MS = 10;
const EXIT_CRASHED = 1;

/**
 * Everything that this program writes to standard error, also its crash and the warnings of Node.js. However the program
 * exits, a slow reader gets a moment to take the last lines.
 */
export function takeOverStderr(): LogOutput {
  const output = new LogOutput({ writeBytes: nonBlockingWriter(), lostLinesText });
  process.on("exit", () => flushBeforeExit(output));
  process.on("uncaughtException", (error) => {
    output.write(`aspen-node: internal: ${inspect(error)}\n`);
    process.exit(EXIT_CRASHED);
  });
  // With --no-warnings there is no listener.
  if (process.listenerCount("warning") > 0) {
    process.removeAllListeners("warning");
    process.on("warning", ({ name, message }) => output.write(`(node:${process.pid}) ${name}: ${message}\n`));
  }
  return output;
}

/**
 * Opening `process.stderr` makes a pipe or socket non-blocking, but all processes that have it share that mode, and
 * Node.js makes it blocking for each child that inherits it.
 */
function nonBlockingWriter(): (bytes: Uint8Array) => number {
  const { stderr } = process;
  stderr.on("error", () => {});
  const descriptor = ownDescriptor() ?? STANDARD_ERROR;
  // A socket, as of journald, cannot be opened again, and macOS shares the mode of a pipe even then. A shell expects its
  // terminal to block, and on Windows the mode has no effect on `writeSync`.
  const isModeSet = !stderr.isTTY && process.platform !== "win32";
  const { _handle: handle } = stderr as { readonly _handle?: { setBlocking?(isBlocking: boolean): number } };
  return (bytes) => {
    if (isModeSet) handle?.setBlocking?.(false);
    return writeSync(descriptor, bytes);
  };
}

/** For a pipe, and for a terminal, which Ctrl-S stops. */
function ownDescriptor(): number | undefined {
  try {
    if (!process.stderr.isTTY && !fstatSync(STANDARD_ERROR).isFIFO()) return undefined;
    return openSync(`/dev/fd/${STANDARD_ERROR}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch (error) {
    if (systemErrorCode(error) !== "") return undefined;
    throw error;
  }
}

function flushBeforeExit(output: LogOutput): void {
  const endMs = performance.now() + limits.logFlushMsMax;
  const neverSet = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  while (!output.flush() && output.isReaderSlow && performance.now() < endMs) Atomics.wait(neverSet, 0, 0, POLL_MS);
}
