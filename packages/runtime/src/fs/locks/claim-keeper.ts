/**
 * The fallback for systems without the `flock` command, such as distroless images. One child process, the "keeper",
 * holds POSIX locks for this thread and ends with it. A POSIX lock is lost when its process closes any handle to the
 * file, but nothing that the program does with the files can release the locks of another process.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { nodeExecutable } from "../node-executable.ts";

/**
 * The program of the child process. It ignores signals to the process group, so that it keeps the locks while its
 * parent is still closing the stores.
 */
const SCRIPT = `
const { DatabaseSync } = require("node:sqlite"), held = new Map();
process.title = "aspen-locks";
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP", "SIGUSR2"]) process.on(signal, () => {});
process.on("message", ({ id, path }) => {
  let problem;
  try {
    if (path) held.set(id, new DatabaseSync(path)).get(id).exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
  } catch (error) { problem = error.message; }
  if (!path || problem) { held.get(id)?.close(); held.delete(id); }
  if (path) process.send({ problem });
});`;

type Answer = { readonly problem?: string };

let keeper: Promise<ChildProcess> | undefined;
let lastId = 0;
/** The callbacks of the unanswered lock requests, oldest first. The child process answers in this order. */
const waiting: ((answer: Answer) => void)[] = [];

/**
 * Locks a file in the child process.
 * @returns a function that releases the lock; `undefined` if the file is already locked
 */
export async function lockInKeeper(path: string): Promise<(() => void) | undefined> {
  const child = await (keeper ??= startKeeper().catch((error: unknown) => {
    keeper = undefined;
    throw error;
  }));
  const id = (lastId += 1);
  child.ref();
  // A failed send is ignored, because the child's `exit` event then fails all waiting requests.
  child.send({ id, path }, () => {});
  const { problem } = await new Promise<Answer>((resolve) => void waiting.push(resolve));
  if (waiting.length === 0) child.unref();
  if (problem === undefined) return () => void child.send({ id }, () => {});
  if (problem === "database is locked") return undefined;
  throw new Error(problem);
}

async function startKeeper(): Promise<ChildProcess> {
  // The script relies on the POSIX locks of the SQLite in Node.js.
  if ("bun" in process.versions || "deno" in process.versions) throw new Error("the command flock is missing");
  const { command, variables } = nodeExecutable();
  const child = spawn(command, ["-e", SCRIPT], { env: variables, stdio: ["ignore", "ignore", "ignore", "ipc"] });
  await once(child, "spawn");
  child.on("message", (answer: Answer) => waiting.shift()?.(answer));
  child.on("exit", () => {
    keeper = undefined;
    const problem = "the process aspen-locks has ended";
    process.emitWarning(`${problem}: restart this program, or another container may open its stores`);
    for (const settle of waiting.splice(0)) settle({ problem });
  });
  child.channel?.unref();
  return child;
}
