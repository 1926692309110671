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
 * Routes all output to standard error through a non-blocking writer, including crashes and the warnings of Node.js.
 * However the program exits, a slow reader gets a moment to take the last lines.
 */
export function takeOverStderr(): LogOutput {
  const output = new LogOutput({ writeBytes: nonBlockingWriter(), lostLinesText });
  process.on("exit", () => flushBeforeExit(output));
  process.on("uncaughtException", (error) => {
    output.write(`aspen-node: internal: ${inspect(error)}\n`);
    process.exit(EXIT_CRASHED);
  });
  // The default listener for warnings is replaced. With `--no-warnings` there is none, and warnings stay off.
  if (process.listenerCount("warning") > 0) {
    process.removeAllListeners("warning");
    process.on("warning", ({ name, message }) => output.write(`(node:${process.pid}) ${name}: ${message}\n`));
  }
  return output;
}

/**
 * Returns a function that writes to standard error without blocking. Node.js makes a pipe or socket non-blocking when
 * `process.stderr` is opened, but that is not enough: all processes that hold the descriptor share the mode, and
 * Node.js sets it back to blocking for each child that inherits it.
 */
function nonBlockingWriter(): (bytes: Uint8Array) => number {
  const { stderr } = process;
  stderr.on("error", () => {});
  const descriptor = ownDescriptor() ?? STANDARD_ERROR;
  // The mode is set again before each write, because a socket (as of journald) cannot be reopened, and macOS shares the
  // mode even of a reopened pipe. Terminals are left alone, because a shell expects them to block. On Windows the mode
  // has no effect on `writeSync`.
  const isModeSet = !stderr.isTTY && process.platform !== "win32";
  const { _handle: handle } = stderr as { readonly _handle?: { setBlocking?(isBlocking: boolean): number } };
  return (bytes) => {
    if (isModeSet) handle?.setBlocking?.(false);
    return writeSync(descriptor, bytes);
  };
}

/**
 * Reopens standard error as a non-blocking descriptor of this process alone, if it is a pipe or a terminal (which
 * Ctrl-S can stop).
 */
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
