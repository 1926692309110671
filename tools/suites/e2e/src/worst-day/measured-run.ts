import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";

export interface MeasuredRun {
  readonly output: string;
  readonly seconds: number;
  /** The peak resident memory of the process. */
  readonly peakBytes: number;
}

const POLL_MS = 50;

/** Runs the main file of a program to its end. @throws Error with what it has printed, if it fails */
export async function runMeasured(
  main: string,
  words: readonly string[],
  variables: Readonly<Record<string, string>> = {},
): Promise<MeasuredRun> {
  const startMs = performance.now();
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", main, ...words], {
    env: { ...process.env, ...variables },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  let errors = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
  let peakBytes = 0;
  const timer = setInterval(() => {
    void peakOf(child.pid).then((bytes) => (peakBytes = Math.max(peakBytes, bytes)));
  }, POLL_MS);
  const exitCode = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", resolve);
  }).finally(() => clearInterval(timer));
  if (exitCode !== 0) throw new Error(`${words.join(" ")} ended with ${exitCode}:\n${output}${errors}`);
  return { output, seconds: (performance.now() - startMs) / 1_000, peakBytes };
}

/** Returns the peak resident memory of a process in bytes, or 0 if the operating system does not report it. */
export async function peakOf(pid: number | undefined): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8").catch(() => "");
  return Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1] ?? 0) * 1_024;
}
