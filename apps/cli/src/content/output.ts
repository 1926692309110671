/** Writes the output files that users name on the command line. All commands use this module for that. */
import { fstatSync } from "node:fs";
import { AspenError } from "@aspenjs/runtime";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import type { OutputFile, OutputFileOptions, OutputTarget } from "@aspenjs/runtime/internal/output";
import { errorCodeOf } from "../exit-code.ts";
import type { Invocation } from "../invocation/invocation.ts";
import { systemPath } from "./system-path.ts";

const STANDARD_OUTPUT = 1;
const STANDARD_ERROR = 2;

/**
 * Writes what `fill` produces to the file, as `writeOutputFile` does. A new file is private, because it holds the
 * data of a cluster. If the path leads to standard output or standard
 * error, as `/dev/stdout` does, the command prints its own messages on the other stream.
 * @throws AspenError `invalid_request`, `disk_full`
 */
export async function writeOutput<Result>(
  invocation: Invocation,
  file: string,
  fill: (output: OutputFile) => Promise<Result>,
  options: OutputFileOptions = {},
): Promise<Result> {
  const { workingDirectory, terminal } = invocation.host;
  const path = systemPath(workingDirectory, file);
  // The import is dynamic because most commands write no file.
  const { findOutputTarget, writeOutputFile } = await import("@aspenjs/runtime/internal/output");
  const target = await findOutputTarget(path);
  invocation.reserve({ output: leadsTo(target, STANDARD_OUTPUT), errors: leadsTo(target, STANDARD_ERROR) });
  if (target.kind === "descriptor" && target.descriptor === STANDARD_OUTPUT) {
    if (options.isPrivate === true) terminal.output.makePrivate?.();
    return fill(terminal.output);
  }
  try {
    return await writeOutputFile(path, fill, { ...options, isPrivateIfNew: true });
  } catch (error) {
    if (systemErrorCode(error) === "EPIPE") {
      throw new AspenError("internal", `the reader of ${file} closed it before everything was written`);
    }
    throw explainFullDisk(error, file, "some space");
  }
}

/**
 * Turns the system's error about a full local disk into one with advice, and returns any other error unchanged. An
 * `AspenError` with the code `disk_full` is also unchanged, because it is about the disk of a node.
 */
export function explainFullDisk(error: unknown, file: string, neededSpace: string): unknown {
  if (error instanceof AspenError || errorCodeOf(error) !== "disk_full") return error;
  const message = `the disk of ${file} is full. Free ${neededSpace} there, and run the command again`;
  return new AspenError("disk_full", message, { cause: error });
}

function leadsTo(target: OutputTarget, descriptor: number): boolean {
  if (target.kind === "descriptor" && target.descriptor === descriptor) return true;
  // A terminal or /dev/null can take both the data and the report, so it does not count. On Windows, pipes have no
  // inode to compare.
  if (target.kind === "missing" || target.stats.isCharacterDevice() || target.stats.ino === 0) return false;
  const { dev, ino } = fstatSync(descriptor);
  return target.stats.dev === dev && target.stats.ino === ino;
}
