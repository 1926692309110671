/**
 * Runs a command that must not outlive a lock or a job, and neither must any process that the command starts.
 *
 * Killing only the child would leave its own children running, so the command gets a process group, and signals go to
 * the whole group. That is not enough if this process is itself killed with SIGKILL. So a small shell, the watchdog,
 * reads from a pipe of this process, and ends the group if the pipe closes before the command has ended.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { accessSync, existsSync, constants as fileConstants, readdirSync, readFileSync, statSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { AspenError } from "@aspenjs/runtime";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { EXIT_CODES } from "../exit-code.ts";
import { limits } from "../limits.ts";

const FORWARDED = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2", "SIGALRM", "SIGWINCH"] as const;

/**
 * The script of the watchdog. It reads the ID of the process group. If its input then ends without a second line, this
 * process has died, and the watchdog ends the group with SIGTERM and later SIGKILL.
 */
const WATCHDOG = `trap '' INT TERM HUP QUIT
read group || exit
read ended && exit
kill -s TERM -- "-$group" || exit
kill -s CONT -- "-$group"
sleep "$1"
kill -s KILL -- "-$group"`;

/**
 * The script that starts the command. It first sends its process ID, which is the ID of the group, to the watchdog, so
 * that the command never runs unwatched, even if this process dies at once.
 */
const LAUNCHER = 'echo $$ >&3 && exec "$@" 3>&-';

export interface GroupCall {
  readonly words: readonly [string, ...string[]];
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** How long the group has to exit after SIGTERM, before it gets SIGKILL. */
  readonly graceMs: number;
  /** Aborting this signal terminates the process group. */
  readonly signal: AbortSignal;
  /**
   * The command's input, and a receiver for its error output. If they are not given, the command inherits the standard
   * input and standard error of this process, and gets its signals.
   */
  readonly pipes?: { readonly input: Uint8Array; readonly onErrorOutput: (chunk: Buffer) => Promise<void> };
}

export interface GroupEnd {
  /** The exit code of the command, as a shell reports it. */
  readonly exitCode: number;
  /** Whether `signal` was aborted before the command had exited by itself. */
  readonly wasAborted: boolean;
}

export class StartFailure extends Error {
  override readonly name = "StartFailure";
  /** The exit code that a shell would report: 127 if the command was not found, and otherwise 126. */
  readonly exitCode: number;

  constructor(command: string, error: unknown) {
    const code = systemErrorCode(error);
    const advice = /\s/.test(command) ? "; for a line of the shell, use: -- sh -c 'LINE'" : "";
    const reason = code === "EACCES" ? "it is not executable" : error instanceof Error ? error.message : String(error);
    super(`cannot run "${command}": ${code === "ENOENT" ? `command not found${advice}` : reason}`);
    this.exitCode = code === "ENOENT" ? EXIT_CODES.commandNotFound : EXIT_CODES.commandNotStarted;
  }
}

export function exitCodeOfSignal(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/**
 * Checks that this system has process groups.
 * @throws AspenError `unsupported` on Windows
 */
export function assertProcessGroups(): void {
  if (process.platform !== "win32") return;
  throw new AspenError("unsupported", "Windows has no process groups with which to end the command; use WSL");
}

/**
 * Ignores Ctrl-Z until the result is disposed. Suspending this process would stop the renewal of its lease, while its
 * commands, which are in sessions of their own, would keep running.
 */
export function refuseSuspension(onRefused: () => void): Disposable {
  process.on("SIGTSTP", onRefused);
  return { [Symbol.dispose]: () => void process.off("SIGTSTP", onRefused) };
}

/**
 * Runs the command in a new process group, and resolves when no process of the group is left.
 *
 * Node.js creates a group only together with a session. The command can therefore read and write a terminal that it
 * inherits, but cannot open `/dev/tty`, and gets the terminal's signals through this process.
 * @throws StartFailure
 */
export async function runInGroup(call: GroupCall): Promise<GroupEnd> {
  const [command] = call.words;
  assertExecutable(command, call.variables["PATH"]);
  const watchdog = start("/bin/sh", () =>
    spawn("/bin/sh", ["-c", WATCHDOG, "aspen-watchdog", String(call.graceMs / 1_000)], {
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
      env: { PATH: `/usr/bin:/bin:${process.env["PATH"] ?? ""}` },
    }),
  );
  if (watchdog.pid === undefined) throw await failureOf("/bin/sh", watchdog);
  // An error on the pipe means that the watchdog has died. It is ignored, because this process still ends the group
  // itself.
  const orders = watchdog.stdin?.on("error", () => {});
  try {
    const stdio = call.pipes === undefined ? "inherit" : "pipe";
    const child = start(command, () =>
      spawn("/bin/sh", ["-c", LAUNCHER, "aspen", ...withUnusualVariables(call)], {
        detached: true,
        env: call.variables,
        stdio: [stdio, "inherit", stdio, orders],
      }),
    );
    if (child.pid === undefined) throw await failureOf(command, child);
    const ended = await attend(child, child.pid, call);
    orders?.write("ended\n");
    return ended;
  } finally {
    orders?.end();
  }
}

/**
 * Checks beforehand that the command exists and is executable, because the exit code of the shell that launches it
 * would not tell a missing command from one that has failed.
 */
function assertExecutable(command: string, path = "/usr/local/bin:/usr/bin:/bin"): void {
  const files = command.includes("/") ? [command] : path.split(":").map((directory) => join(directory, command));
  let code = "ENOENT";
  for (const file of files) {
    try {
      accessSync(file, fileConstants.X_OK);
      if (statSync(file).isFile()) return;
      code = "EACCES";
    } catch (error) {
      if (systemErrorCode(error) === "EACCES" && existsSync(file)) code = "EACCES";
    }
  }
  throw new StartFailure(command, Object.assign(new Error(code), { code }));
}

/**
 * Returns the words to run, wrapped in `env` if necessary. Some shells drop variables whose names are not identifiers,
 * such as `log.level`, and `env` sets them again after the launching shell.
 */
function withUnusualVariables({ words, variables }: GroupCall): readonly string[] {
  const unusual = Object.entries(variables).filter(([name]) => !/^[a-z_]\w*$/i.test(name));
  // `env` is not used for a command whose name contains `=`, because it would take that name for another variable.
  if (unusual.length === 0 || words[0].includes("=")) return words;
  return ["/usr/bin/env", "--", ...unusual.map(([name, value = ""]) => `${name}=${value}`), ...words];
}

/**
 * Spawns a process, and wraps the errors that `spawn` throws, such as ENOTDIR and E2BIG. Node.js emits the other
 * failures to start as an event, which `failureOf` handles.
 */
function start(command: string, spawnIt: () => ChildProcess): ChildProcess {
  try {
    return spawnIt();
  } catch (error) {
    throw new StartFailure(command, error);
  }
}

async function failureOf(command: string, child: ChildProcess): Promise<StartFailure> {
  const [error] = (await once(child, "error")) as [unknown];
  return new StartFailure(command, error);
}

async function attend(child: ChildProcess, group: number, { pipes, signal, graceMs }: GroupCall): Promise<GroupEnd> {
  const exited = new Promise<number>((resolve) => {
    child.once("exit", (exitCode, by) => resolve(exitCode ?? exitCodeOfSignal(by ?? "SIGKILL")));
  });
  const finishPipes = pipes === undefined ? undefined : connectPipes(child, pipes);
  const forward = (name: NodeJS.Signals): void => void signalGroup(group, name);
  const forwarded = pipes === undefined ? FORWARDED : [];
  for (const name of forwarded) process.on(name, forward);
  const { promise: aborted, resolve: onAbort } = Promise.withResolvers<unknown>();
  signal.addEventListener("abort", onAbort);
  if (!signal.aborted) await Promise.race([exited, aborted]);
  signal.removeEventListener("abort", onAbort);
  const wasAborted = signal.aborted;
  await endGroup(group, graceMs);
  for (const name of forwarded) process.off(name, forward);
  await finishPipes?.();
  return { exitCode: await exited, wasAborted };
}

/**
 * Writes the command's input and forwards its error output. Returns a function to call after the group has ended, which
 * waits for the rest of that output.
 */
function connectPipes({ stdin, stderr }: ChildProcess, pipes: NonNullable<GroupCall["pipes"]>): () => Promise<void> {
  // A broken pipe is ignored, because a command need not read its input.
  stdin?.on("error", () => {}).end(pipes.input);
  const copied = (async () => {
    for await (const chunk of stderr ?? []) await pipes.onErrorOutput(chunk as Buffer);
  })();
  return async () => {
    // The wait is limited, because a daemon that has left the group may keep the pipe open.
    const timer = setTimeout(() => stderr?.destroy(), limits.groupOutputMsMax);
    await copied.catch((error: unknown) => {
      if (systemErrorCode(error) !== "ERR_STREAM_PREMATURE_CLOSE") throw error;
    });
    clearTimeout(timer);
    stdin?.destroy();
  };
}

async function endGroup(group: number, graceMs: number): Promise<void> {
  if (!signalGroup(group, "SIGTERM")) return;
  signalGroup(group, "SIGCONT");
  const killAtMs = performance.now() + graceMs;
  // The group is polled, because no event reports the end of processes that are not children of this one.
  while (isRunning(group) && performance.now() < killAtMs) await delay(limits.groupPollMs);
  while (signalGroup(group, "SIGKILL") && isRunning(group)) await delay(limits.groupPollMs);
}

/** Sends a signal to every process of the group, and returns whether the group still exists. */
function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-group, signal);
  } catch (error) {
    // Only ESRCH means that the group is gone. With EPERM, its processes belong to another user, and must be waited
    // for.
    return systemErrorCode(error) !== "ESRCH";
  }
}

/**
 * Whether any process of the group is still alive. On Linux, zombies do not count, because in a container without an
 * init process nothing reaps them, and they would stay in the group for ever.
 */
function isRunning(group: number): boolean {
  if (!signalGroup(group, 0)) return false;
  if (process.platform !== "linux") return true;
  const states = unlessGone(() => readdirSync("/proc"), [])
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => unlessGone(() => readFileSync(`/proc/${pid}/stat`, "latin1"), ""))
    // In /proc/PID/stat, the name in parentheses is followed by the state, the parent's ID and the group's ID.
    .map((line) => line.slice(line.lastIndexOf(")") + 2).split(" ", 3))
    .filter((fields) => fields[2] === String(group));
  return states.length === 0 || states.some(([state]) => state !== "Z");
}

function unlessGone<Value>(read: () => Value, fallback: Value): Value {
  try {
    return read();
  } catch (error) {
    if (systemErrorCode(error) === "") throw error;
    return fallback;
  }
}
