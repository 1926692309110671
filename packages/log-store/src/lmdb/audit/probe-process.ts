import { spawn } from "node:child_process";
import { stat } from "node:fs/promises";
import type { StorageFault } from "@aspenjs/ports";
import { processScript } from "@aspenjs/runtime/internal/fs";
import { corruptFault, interruptedFault } from "../../store/storage-faults.ts";
import { lmdbFault, namedDiskFull } from "../lmdb-fault.ts";
import { DAMAGED_EXIT_CODE, WITHOUT_LMDB } from "./probe-protocol.ts";
import { script } from "./probe.script.ts";

const OUTPUT_BYTES_MAX = 4_096;
const PROBE_MS_MIN = 30_000;
/** The slowest reading speed that the probe's timeout allows for. A slower disk is treated as one that hangs. */
const PROBE_BYTES_PER_MS_MIN = 1_000;
/** The signals that mean that a process has crashed by itself. Any other signal was sent from outside. */
const CRASH_SIGNALS: readonly NodeJS.Signals[] = ["SIGABRT", "SIGBUS", "SIGFPE", "SIGILL", "SIGSEGV", "SIGTRAP"];

interface ProbeEnd {
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly isTimedOut: boolean;
  readonly output: string;
  readonly startError: Error | undefined;
}

/**
 * Checks an LMDB file by reading all of it in a child process, the "probe". Some damage makes LMDB end the process that
 * reads it, by an assertion or a page beyond the end of the file, and that must not be the node.
 *
 * A full disk, a lack of memory or a signal ends that process too. After a crash, a second process, which reads the
 * file without LMDB, decides whether the file is damaged.
 */
export async function probeDatabase(file: string, timeoutMs?: number): Promise<StorageFault | undefined> {
  let limitMs: number;
  try {
    limitMs = timeoutMs ?? PROBE_MS_MIN + Math.ceil((await stat(file)).size / PROBE_BYTES_PER_MS_MIN);
  } catch (error) {
    return lmdbFault("cannot find the log file", error);
  }
  const end = await runProbe([file], limitMs);
  if (end.exitCode === 0) return undefined;
  if (end.exitCode === DAMAGED_EXIT_CODE) return damageFault(file, end);
  const interruption = interruptionOf(end, file, limitMs);
  if (interruption !== undefined) return interruption;
  const examined = await runProbe([file, WITHOUT_LMDB], limitMs);
  if (examined.exitCode === DAMAGED_EXIT_CODE) return damageFault(file, examined);
  const result =
    examined.exitCode === 0 ? "its pages are intact" : `its pages could not be checked: ${endText(examined)}`;
  const fault = interruptedFault(`LMDB cannot read the log file ${file}: ${endText(end)}; ${result}`);
  return interruptionOf(examined, file, limitMs) ?? (await namedDiskFull(fault, file, 0));
}

/** The fault of a probe that did not start, or that was ended from outside. `undefined` for one that ended by itself. */
function interruptionOf(end: ProbeEnd, file: string, limitMs: number): StorageFault | undefined {
  const { signal, startError } = end;
  const subject = `the process that checks the log file ${file}`;
  if (startError !== undefined) return interruptedFault(`${subject} cannot start: ${startError.message}`, startError);
  if (end.isTimedOut) {
    return interruptedFault(`${subject} had not finished after ${limitMs} ms: the disk or the machine is too slow`);
  }
  if (signal === null || CRASH_SIGNALS.includes(signal)) return undefined;
  const reason = signal === "SIGKILL" ? "; the system does this when memory runs out" : "";
  return interruptedFault(`${subject} was ended by ${signal}${reason}`);
}

function damageFault(file: string, { output }: ProbeEnd): StorageFault {
  return corruptFault(`the log file ${file} is damaged: ${output}`);
}

function endText({ exitCode, signal, output }: ProbeEnd): string {
  return `its process ended with ${signal ?? `exit code ${exitCode}`} ${output}`.trim();
}

function runProbe(parameters: readonly string[], timeoutMs: number): Promise<ProbeEnd> {
  const end = { exitCode: null, signal: null, isTimedOut: false, startError: undefined };
  const running = new Promise<ProbeEnd>((resolve) => {
    // The probe process does not inherit the Node.js flags of this process.
    const { command, words, variables, input } = processScript(script);
    const child = spawn(command, [...words, String(process.pid), ...parameters], {
      env: { ...process.env, ...variables },
      stdio: ["pipe", "ignore", "pipe"],
      timeout: timeoutMs,
      killSignal: "SIGKILL",
      windowsHide: true,
    });
    // An error on the child's input is ignored, because the child's exit reports the failure.
    child.stdin?.on("error", () => {}).end(input);
    let output = "";
    child.stderr?.setEncoding("utf8");
    child.stderr?.on("data", (chunk: string) => {
      output = (output + chunk).slice(0, OUTPUT_BYTES_MAX);
    });
    child.once("error", (startError) => resolve({ ...end, output, startError }));
    // `child.killed` means a timeout, because this process kills the probe for no other reason.
    child.once("close", (exitCode, signal) => resolve({ ...end, exitCode, signal, output, isTimedOut: child.killed }));
  });
  return running.catch((error: unknown) => ({ ...end, output: "", startError: error as Error }));
}
