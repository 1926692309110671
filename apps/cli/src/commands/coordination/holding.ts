/**
 * The code that `aspen lock` and `aspen elect` share. It waits for the lock or the leadership (a "hold"), keeps it
 * while a command runs or until Ctrl-C, and releases it.
 */
import type { Hold } from "@aspenjs/coordination";
import { parseDuration, printable, UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { Option } from "commander";
import { argParser } from "../../arguments/arg-parser.ts";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { limits } from "../../limits.ts";
import type { Report } from "../../output/report.ts";
import { watchForInterruption } from "../../terminal/interruption.ts";
import { exitCodeOfSignal, refuseSuspension, runInGroup, StartFailure } from "../../terminal/process-group.ts";
import type { Words } from "./command-line.ts";
import { graceMsOf, type LeaseOptions } from "./scope.ts";

export const HOLDING_NOTES = `
The command gets the standard input and the signals of aspen, and runs in a process group of its own. When it exits, when
the hold is lost, and when aspen is killed, the whole group gets SIGTERM, and SIGKILL after a fifth of --ttl.

The exit code is that of the command, or 128 plus its signal. It is 75 if another process was still the holder when the
wait ended, 76 if the hold was lost, 126 if the command cannot be run, and 127 if it is not found.
`;

export interface HoldingOptions extends LeaseOptions {
  readonly timeout?: number;
}

export interface Holding {
  /** Names what is held, for messages, as in `the lock "a"`. */
  readonly what: string;
  readonly words: Words | undefined;
  /**
   * Acquires the lock or the leadership. Resolves with `undefined` if it is busy and the user does not want to wait.
   */
  acquire(signal: AbortSignal): Promise<Hold | undefined>;
  holderLabel(signal: AbortSignal): Promise<string | undefined>;
  variables(hold: Hold): Readonly<Record<string, string>>;
  /** Returns what is printed once the lock or leadership is acquired, if there is no command to run. */
  report(hold: Hold): Report;
}

export function timeoutOption(description: string): Option {
  return new Option("--timeout <duration>", description).argParser(
    argParser((text) => {
      const timeoutMs = parseDuration(text);
      if (timeoutMs <= limits.timerMsMax) return timeoutMs;
      throw new UsageError("the timeout must not exceed 24d");
    }),
  );
}

export async function runHolding(invocation: Invocation, holding: Holding, options: HoldingOptions): Promise<ExitCode> {
  const { host } = invocation;
  let isCommandRunning = false;
  let interruptedBy: NodeJS.Signals = "SIGINT";
  using _signals = { [Symbol.dispose]: host.onInterrupt((signal = "SIGINT") => (interruptedBy = signal)) };
  using interruption = watchForInterruption(host, () => isCommandRunning || host.exitNow());
  await using hold = await acquire(invocation, holding, options, interruption.signal);
  if (interruption.signal.aborted) return exitCodeOfSignal(interruptedBy);
  if (hold === undefined) return await reportBusy(invocation, holding);
  let exitCode: ExitCode = EXIT_CODES.ok;
  if (holding.words === undefined) {
    const lost = new Promise((resolve) => hold.signal.addEventListener("abort", resolve));
    await invocation.print(holding.report(hold));
    if (hold.isHeld) await Promise.race([lost, interruption.interrupted]);
  } else if (hold.isHeld) {
    isCommandRunning = true;
    exitCode = await runCommand(invocation, holding.words, holding.variables(hold), hold.signal, options);
    isCommandRunning = false;
  }
  if (hold.isHeld) return exitCode;
  const reason: unknown = hold.signal.reason;
  invocation.hint(`aspen: ${printable(reason instanceof Error ? reason.message : `${holding.what} was lost`)}`);
  return EXIT_CODES.lost;
}

async function acquire(
  invocation: Invocation,
  holding: Holding,
  { timeout }: HoldingOptions,
  interrupted: AbortSignal,
): Promise<Hold | undefined> {
  const timedOut = new AbortController();
  const timer = timeout === undefined ? undefined : setTimeout(() => timedOut.abort(), timeout);
  const signal = AbortSignal.any([interrupted, timedOut.signal]);
  try {
    for (;;) {
      try {
        return await holding.acquire(signal);
      } catch (error) {
        if (signal.aborted) return undefined;
        if (!(error instanceof AspenError) || error.details["isLost"] !== true) throw error;
        invocation.hint(`aspen: lost the place in the line for ${printable(holding.what)}; waiting again`);
      }
    }
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Reports who holds the lock or leadership that this process did not get. A wait also times out while the cluster is
 * down, so if the holder cannot be read either, the error is `unavailable` and not "busy".
 */
async function reportBusy(invocation: Invocation, holding: Holding): Promise<ExitCode> {
  const signal = AbortSignal.timeout(limits.statusProbeMs);
  const label = await holding.holderLabel(signal).catch((error: unknown) => {
    if (!signal.aborted) throw error;
    throw new AspenError("unavailable", `did not get ${holding.what}, because the cluster does not answer`);
  });
  const problem = label === undefined ? "was not free in time" : `is held by ${label}`;
  invocation.hint(`aspen: ${printable(`${holding.what} ${problem}`)}`);
  return EXIT_CODES.busy;
}

async function runCommand(
  invocation: Invocation,
  words: Words,
  own: Readonly<Record<string, string>>,
  signal: AbortSignal,
  options: LeaseOptions,
): Promise<ExitCode> {
  using _suspension = refuseSuspension(() => invocation.hint("aspen: a holder cannot be suspended"));
  const variables = { ...invocation.host.variables, ...own };
  try {
    return (await runInGroup({ words, variables, signal, graceMs: graceMsOf(options) })).exitCode;
  } catch (error) {
    if (!(error instanceof StartFailure)) throw error;
    invocation.hint(`aspen: ${printable(error.message)}`);
    return error.exitCode;
  }
}
