/** Options for writing to a path that a user has named, which may be a file, a pipe or a device. */
import { constants, fchmod, open as openDescriptor, write } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { PRIVATE_FILE_MODE } from "../durable-file.ts";
import { systemErrorCode } from "../file-access.ts";
import { NOT_CHANGEABLE } from "../file-modes.ts";
import { open } from "../held-files.ts";
import { EarlySyncs } from "./early-syncs.ts";
import { findOutputTarget, outputError, succeeds } from "./output-target.ts";
import { existsError, stageOutputFile, type StagedFileOptions } from "./staged-file.ts";

export interface OutputFileOptions extends Omit<StagedFileOptions, "resumeKey"> {
  /** Aborts the wait for a pipe to get a reader. */
  readonly signal?: AbortSignal;
}

export interface OutputFile {
  /** Wait for each write before the next one. */
  write(content: string | Uint8Array): Promise<void>;
}

interface OpenOutput extends OutputFile {
  finish(): Promise<void>;
  discard(): Promise<void>;
}

const READER_POLL_MS = 50;
const FULL_PIPE_POLL_MS = 1;

/**
 * Writes what `fill` produces, as `cp` and `curl -o` do. Symbolic links are followed, a new file gets its mode from the
 * umask, and an existing one keeps its mode, owner and hard links. A regular file changes only after `fill` has
 * succeeded and the content is synced. Pipes, devices and descriptors such as `/dev/stdout` get each write at once.
 * @throws AspenError `invalid_request` for a path that cannot be written; errors of the system, such as `ENOSPC`
 */
export async function writeOutputFile<Result>(
  path: string,
  fill: (file: OutputFile) => Promise<Result>,
  options: OutputFileOptions = {},
): Promise<Result> {
  const output = await openOutput(path, options).catch((error: unknown) => {
    throw outputError(path, error);
  });
  try {
    const result = await fill(output);
    await output.finish();
    return result;
  } catch (error) {
    await output.discard();
    throw error;
  }
}

async function openOutput(path: string, options: OutputFileOptions): Promise<OpenOutput> {
  const target = await findOutputTarget(path);
  if (options.isNew === true && target.kind !== "missing") throw existsError(path);
  if (target.kind === "descriptor") {
    if (options.isPrivate === true && target.stats.isFile()) {
      await succeeds(promisify(fchmod)(target.descriptor, PRIVATE_FILE_MODE), NOT_CHANGEABLE);
    }
    return descriptorOutput(path, target.descriptor, options.signal);
  }
  if (target.kind === "stream") {
    if (target.stats.isFIFO()) return openPipe(path, options.signal);
    const device = await open(path, constants.O_WRONLY | constants.O_NOCTTY);
    return {
      write: (content) => device.writeFile(content),
      finish: async () => {
        if (target.stats.isBlockDevice()) await device.sync();
        await device.close();
      },
      discard: () => device.close(),
    };
  }
  const staged = await stageOutputFile(path, options);
  const file = await open(staged.path, "r+").catch(async (error: unknown) => {
    await staged.discard();
    throw error;
  });
  const syncs = new EarlySyncs(file);
  return {
    write: async (content) => {
      await file.writeFile(content);
      syncs.noteWritten(content.length);
    },
    finish: async () => {
      await syncs.finish();
      await file.close();
      await staged.commit();
    },
    discard: async () => {
      await file.close();
      await staged.discard();
    },
  };
}

/**
 * Writes to an open descriptor, and leaves it open. Opening its path again would lose the position of a shell's `>>`,
 * and fails for sockets.
 */
function descriptorOutput(path: string, descriptor: number, signal: AbortSignal | undefined): OpenOutput {
  return {
    write: async (content) => {
      let rest = typeof content === "string" ? Buffer.from(content) : content;
      while (rest.byteLength > 0) {
        try {
          rest = rest.subarray((await promisify(write)(descriptor, rest)).bytesWritten);
        } catch (error) {
          if (systemErrorCode(error) !== "EAGAIN") throw outputError(path, error);
          await delay(FULL_PIPE_POLL_MS, undefined, { signal });
        }
      }
    },
    finish: () => Promise.resolve(),
    discard: () => Promise.resolve(),
  };
}

/**
 * Opens a named pipe by polling until it has a reader. A blocking call would keep the process from exiting while there
 * is no reader, or one that does not read.
 */
async function openPipe(path: string, signal: AbortSignal | undefined): Promise<OpenOutput> {
  for (;;) {
    try {
      const descriptor = await promisify(openDescriptor)(path, constants.O_WRONLY | constants.O_NONBLOCK);
      return await pipeOutput(descriptor, signal);
    } catch (error) {
      if (systemErrorCode(error) !== "ENXIO") throw error;
    }
    await delay(READER_POLL_MS, undefined, { signal });
  }
}

async function pipeOutput(descriptor: number, signal: AbortSignal | undefined): Promise<OpenOutput> {
  const { Socket } = await import("node:net");
  const pipe = new Socket({ fd: descriptor, readable: false, writable: true, signal });
  // The event is ignored, because the callback of each write receives its own error.
  pipe.on("error", () => {});
  const closed = new Promise<void>((resolve) => pipe.once("close", () => resolve()));
  const end = (): Promise<void> => {
    pipe.destroy();
    return closed;
  };
  return {
    write: async (content) => {
      const error = await new Promise<Error | null | undefined>((resolve) => {
        pipe.write(content, resolve);
      });
      signal?.throwIfAborted();
      if (error) throw error;
    },
    finish: end,
    discard: end,
  };
}
