import { spawn, type ChildProcess } from "node:child_process";
import { mkdtemp, open, rm, writeFile } from "node:fs/promises";
import { constants } from "node:os";
import { join } from "node:path";
import { systemErrorCode, temporaryFolder } from "@aspenjs/runtime/internal/fs";
import { UsageError } from "@aspenjs/operator/internal";
import type { ProgramCall } from "./host.ts";

const SIGNAL_EXIT_CODE = 128;

/**
 * Runs a program, and returns its exit code. Streamed input is first saved to a temporary file, because in a pipe the
 * program could not tell a failed download from the end of its input.
 * @throws UsageError if the program cannot be started
 */
export async function runSystemProgram(call: ProgramCall): Promise<number> {
  const { input } = call;
  if (input instanceof Uint8Array) return run(call, input);
  let directory: string | undefined;
  try {
    directory = await mkdtemp(join(temporaryFolder(), "aspen-input-"));
    const path = join(directory, "value");
    await writeFile(path, input);
    await using file = await open(path);
    return await run(call, file.fd);
  } catch (error) {
    if (error instanceof UsageError || !(error instanceof Error && "syscall" in error)) throw error;
    throw new UsageError(
      `cannot keep the input of "${call.words[0]}" in ${temporaryFolder()}: ${systemErrorCode(error)}; set TMPDIR to another directory`,
    );
  } finally {
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  }
}

/**
 * Starts the program, and resolves with its exit code.
 * @param input its standard input: the bytes, or the descriptor of a file
 */
function run({ words: [command, ...rest], variables }: ProgramCall, input: Uint8Array | number): Promise<number> {
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  const refuse = (error: unknown): void => {
    reject(new UsageError(`cannot run "${command}": ${error instanceof Error ? error.message : String(error)}`));
  };
  let child: ChildProcess;
  try {
    child = spawn(command, rest, {
      env: { ...process.env, ...variables },
      stdio: [typeof input === "number" ? input : "pipe", "inherit", "inherit"],
    });
  } catch (error) {
    // Node.js throws some failures to start, such as ENOTDIR and E2BIG, and emits the others.
    refuse(error);
    return promise;
  }
  child.once("error", refuse);
  child.once("exit", (exitCode, signal) => {
    resolve(exitCode ?? SIGNAL_EXIT_CODE + (signal === null ? 0 : constants.signals[signal]));
  });
  // A broken pipe is ignored, because a program need not read its input.
  if (typeof input !== "number") child.stdin?.on("error", () => {}).end(input);
  return promise;
}
