import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT_DIRECTORY } from "./workspace.ts";

export interface CommandOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** Show the output as it comes, besides collecting it. */
  readonly isEchoed?: boolean;
}

export interface CommandOutcome {
  /** `undefined` when a signal ended the command, as it does at the time limit. */
  readonly exitCode: number | undefined;
  readonly hasTimedOut: boolean;
  /** Standard output and standard error, in the order in which they came. */
  readonly output: string;
}

/** The default time limit of a command, which is longer than a tier of tests takes on a busy machine. */
const TIMEOUT_MS_DEFAULT = 42 * 60_000;

/** Runs a program without a shell. Never rejects for what the program does, only when it cannot be started. */
export async function runCommand(
  command: string,
  commandArguments: readonly string[],
  options: CommandOptions = {},
): Promise<CommandOutcome> {
  const { promise, resolve, reject } = Promise.withResolvers<CommandOutcome>();
  const [program, ...leading] = process.platform === "win32" ? windowsProgram(command) : [command];
  const child = spawn(program, [...leading, ...commandArguments], {
    cwd: options.cwd,
    env: { ...process.env, ...options.env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  let hasTimedOut = false;
  const collect = (chunk: string): void => {
    output += chunk;
    if (options.isEchoed === true) process.stdout.write(chunk);
  };
  child.stdout.setEncoding("utf8").on("data", collect);
  child.stderr.setEncoding("utf8").on("data", collect);
  const timer = setTimeout(() => {
    hasTimedOut = true;
    child.kill("SIGKILL");
  }, options.timeoutMs ?? TIMEOUT_MS_DEFAULT);
  child.once("error", reject);
  child.once("close", (exitCode) => {
    resolve({ exitCode: exitCode ?? undefined, hasTimedOut, output });
  });
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * On Windows, the programs of packages are batch files, which only a shell can start, and a shell would change the
 * arguments. So Node.js runs the script that the package names.
 */
function windowsProgram(command: string): readonly [string, ...string[]] {
  if (command === "node") return [process.execPath];
  const manifests = [ROOT_DIRECTORY, join(ROOT_DIRECTORY, "tools")].map(readToolManifest);
  for (const name of manifests.flatMap(({ devDependencies = {} }) => Object.keys(devDependencies))) {
    const directory = join(ROOT_DIRECTORY, "node_modules", name);
    // An installation from git has only the root's list.
    if (!existsSync(directory)) continue;
    const { bin } = readToolManifest(directory);
    const script = (typeof bin === "string" ? { [basename(name)]: bin } : bin)?.[command];
    if (script !== undefined) return [process.execPath, join(directory, script)];
  }
  return [command];
}

interface ToolManifest {
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

function readToolManifest(directory: string): ToolManifest {
  return JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as ToolManifest;
}

/** Like `runCommand`, but returns only the output, and throws unless the program exits with 0. */
export async function requireCommand(
  command: string,
  commandArguments: readonly string[],
  options: CommandOptions = {},
): Promise<string> {
  const outcome = await runCommand(command, commandArguments, options);
  if (outcome.exitCode === 0) return outcome.output;
  const ending = outcome.hasTimedOut ? "ran out of time" : `ended with ${outcome.exitCode ?? "a signal"}`;
  throw new Error(`${command} ${commandArguments.join(" ")} ${ending}\n${outcome.output}`);
}
