/**
 * The two locks that Linux has for a file. They do not exclude each other, so every process takes both:
 *
 * - An `flock` belongs to the open file, so it survives when the program reads or copies its own files. Node.js has no
 *   `flock`, but a child process can take it on a descriptor of this process and then exit.
 * - A POSIX lock needs no child process, but ends when its process closes any handle to the file. It excludes a process
 *   that cannot take an `flock`.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { systemErrorCode } from "../file-access.ts";
import { nodeExecutable } from "../node-executable.ts";
import { isShortage } from "../shortage.ts";

type Release = () => void;

const SQLITE_BUSY = 5;

/** Does what `flock -xn 0` does, for systems without that command. 6 is `LOCK_EX | LOCK_NB`, and 11 is `EAGAIN`. */
const FLOCK_SCRIPT = `
const { dlopen, getInt32 } = require("node:ffi");
const { flock, __errno_location } = dlopen(null, {
  flock: { arguments: ["i32", "i32"], return: "i32" },
  __errno_location: { arguments: [], return: "pointer" },
}).functions;
const place = __errno_location(), errno = flock(0, 6) === 0 ? 0 : getInt32(place);
if (errno !== 0 && errno !== 11) console.error("flock failed with errno " + errno);
process.exitCode = errno;`;

/**
 * Takes both locks. The `flock` ends when the caller closes the descriptor.
 * @returns a function that releases the POSIX lock; `undefined` if either lock is held
 */
export async function lockOnLinux(path: string, descriptor: number): Promise<Release | undefined> {
  const problems: unknown[] = [];
  let release = takePosixLock(path, problems);
  if (release === undefined) return undefined;
  try {
    if (!(await takeFlock(descriptor))) {
      // NFS and SMB treat both locks as one kind, so the holder may be this function's own POSIX lock.
      release();
      release = () => {};
      if (!(await takeFlock(descriptor))) return undefined;
      release = takePosixLock(path, problems) ?? release;
    }
  } catch (error) {
    if (isShortage(error)) {
      release();
      throw error;
    }
    problems.push(error);
  }
  // This is only a warning, because stores must also run where no process may be started or the file system lacks one
  // of the locks. Their other locks still hold.
  if (problems.length > 0) {
    process.emitWarning(`Aspen cannot lock ${path} (${problems.join("; ")}): do not share it between containers`);
  }
  return release;
}

/** SQLite takes a POSIX lock on any file, without writing to it. If that fails, the error is added to `problems`. */
function takePosixLock(path: string, problems: unknown[]): Release | undefined {
  let file: { exec(statements: string): void; close(): void } | undefined;
  try {
    file = new (process.getBuiltinModule("node:sqlite").DatabaseSync)(path);
    file.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
    return () => file?.close();
  } catch (error) {
    file?.close();
    if ((error as { readonly errcode?: number }).errcode === SQLITE_BUSY) return undefined;
    problems.push(error);
    return () => {};
  }
}

/** @returns `false` if the lock is held */
function takeFlock(descriptor: number): Promise<boolean> {
  // The standard directories come first, so that every process on the machine finds `flock`, whatever its own `PATH`.
  const PATH = `/usr/bin:/bin:${process.env["PATH"] || "/usr/local/bin"}`;
  return runLocker(descriptor, "flock", ["-xn", "0"], { PATH }).catch((error: unknown) => {
    if (!["ENOENT", "EACCES"].includes(systemErrorCode(error))) throw error;
    const { command, variables } = nodeExecutable();
    return runLocker(descriptor, command, ["--experimental-ffi", "--no-warnings", "-e", FLOCK_SCRIPT], variables);
  });
}

async function runLocker(
  descriptor: number,
  command: string,
  words: string[],
  env: NodeJS.ProcessEnv,
): Promise<boolean> {
  const child = spawn(command, words, { env, stdio: [descriptor, "ignore", "pipe"] });
  await once(child, "spawn");
  const [problem] = await Promise.all([child.stderr && text(child.stderr), once(child, "exit")]);
  // `flock` fails without a message if the lock is held. The exit code does not identify that case, because BusyBox's
  // `flock` uses the same code for other failures.
  if (child.exitCode !== 0 && problem) throw new Error(problem.trim());
  return child.exitCode === 0;
}
