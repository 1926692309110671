import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { canaryLaunch, type Canary } from "@aspenjs/canary";

/** Why system calls cannot be traced here; `undefined` when they can. */
export function straceProblem(): string | undefined {
  const probe = spawnSync("strace", ["-f", "-e", "trace=write", "-o", "/dev/null", "true"], { encoding: "utf8" });
  if (probe.error !== undefined) return `strace cannot be started: ${probe.error.message}`;
  return probe.status === 0 ? undefined : `strace cannot trace: ${probe.stderr.trim()}`;
}

export interface TracedRun {
  /** The lines that the program printed. */
  readonly lines: readonly string[];
  readonly calls: readonly SystemCall[];
}

/** A system call. Calls are in the order in which they returned. */
export interface SystemCall {
  readonly thread: string;
  readonly name: string;
  readonly text: string;
  readonly result: number;
}

/**
 * Runs a program of `test/programs` under strace, with a planted bug if one is given. With one thread in the pool a fault can be
 * injected into the n-th call.
 */
export function traceProgram(
  program: string,
  args: readonly string[],
  options: { readonly directory: string; readonly strace: readonly string[]; readonly canary?: Canary },
): TracedRun {
  const traceFile = join(options.directory, "trace.txt");
  const programFile = fileURLToPath(new URL(`./programs/${program}.ts`, import.meta.url));
  const launch = options.canary === undefined ? { execArgv: [], env: {} } : canaryLaunch(options.canary);
  const command = [
    "-f",
    "--seccomp-bpf",
    "-y",
    "-o",
    traceFile,
    ...options.strace,
    process.execPath,
    ...launch.execArgv,
    ...process.execArgv,
    programFile,
  ];
  const run = spawnSync("strace", [...command, ...args], {
    encoding: "utf8",
    env: { ...process.env, ...launch.env, UV_THREADPOOL_SIZE: "1" },
    timeout: 110_000,
  });
  if (run.status !== 0) throw new Error(`${program} ended with ${run.status ?? run.signal}: ${run.stderr}`);
  return { lines: run.stdout.trim().split("\n"), calls: parseTrace(readFileSync(traceFile, "utf8")) };
}

const UNFINISHED = " <unfinished ...>";
const RESUMED = /^<\.\.\. \w+ resumed>/;

/**
 * Parses the output of strace. If another thread makes a call meanwhile, strace prints a call in two halves. They are
 * joined without their markers, so that a test's pattern matches the call either way.
 */
export function parseTrace(trace: string): readonly SystemCall[] {
  const unfinished = new Map<string, string>();
  const calls: SystemCall[] = [];
  for (const line of trace.split("\n")) {
    const [, thread = "", text = ""] = /^(\d+) +(.*)$/.exec(line) ?? [];
    if (text.endsWith(UNFINISHED)) {
      unfinished.set(thread, text.slice(0, -UNFINISHED.length));
      continue;
    }
    const whole = text.replace(RESUMED, () => unfinished.get(thread) ?? "");
    const name = /^(\w+)\(/.exec(whole)?.[1];
    const result = /= (-?\d+)[^=]*$/.exec(whole)?.[1];
    if (name !== undefined && result !== undefined) calls.push({ thread, name, text: whole, result: Number(result) });
  }
  return calls;
}
