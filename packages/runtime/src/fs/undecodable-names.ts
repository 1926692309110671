/**
 * Detects names with bytes that are not UTF-8. Node.js replaces such bytes with U+FFFD in arguments, environment
 * variables and the working directory, and would then use other files than those that the user has named.
 */
import { isUtf8 } from "node:buffer";
import { readFileSync, readlinkSync } from "node:fs";
import { isMissingFile, systemErrorCode } from "./file-access.ts";

const REPLACEMENT = "\ufffd";

/**
 * Returns the first argument in which Node.js has replaced bytes that are not UTF-8. `commandLine` returns the
 * arguments as they were given, or `undefined` where the system does not report it.
 */
export function findChangedArgument(
  words: readonly string[],
  commandLine: () => Uint8Array | undefined = () => ifKnown(() => readFileSync("/proc/self/cmdline")),
): string | undefined {
  const changed = words.find((word) => word.includes(REPLACEMENT));
  if (changed === undefined) return undefined;
  const bytes = commandLine();
  return bytes !== undefined && isUtf8(bytes) ? undefined : changed;
}

/** Returns the first of these environment variables in whose value Node.js has replaced bytes that are not UTF-8. */
export function findChangedVariable(
  names: readonly string[],
  variables: Readonly<Record<string, string | undefined>>,
  environment: () => Uint8Array | undefined = () => ifKnown(() => readFileSync("/proc/self/environ")),
): string | undefined {
  const suspects = names.filter((name) => variables[name]?.includes(REPLACEMENT) === true);
  if (suspects.length === 0) return undefined;
  const entries = Buffer.from(environment() ?? [])
    .toString("latin1")
    .split("\0");
  return suspects.find((name) => {
    const entry = entries.find((candidate) => candidate.startsWith(`${name}=`));
    return entry === undefined || !isUtf8(Buffer.from(entry, "latin1"));
  });
}

/** Returns why relative paths cannot be used, or `undefined`. */
export function workingDirectoryProblem(): string | undefined {
  let path: string;
  try {
    path = process.cwd();
  } catch (error) {
    if (isMissingFile(error)) return "the working directory was removed; change to one that exists";
    throw error;
  }
  if (!path.includes(REPLACEMENT)) return undefined;
  const bytes = ifKnown(() => readlinkSync("/proc/self/cwd", "buffer"));
  if (bytes !== undefined && isUtf8(bytes)) return undefined;
  return `the path of the working directory is not valid UTF-8: ${path}; rename it, or change to another one`;
}

function ifKnown(read: () => Uint8Array): Uint8Array | undefined {
  try {
    return read();
  } catch (error) {
    if (systemErrorCode(error) !== "") return undefined;
    throw error;
  }
}
