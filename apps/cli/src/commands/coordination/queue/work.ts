import { once } from "node:events";
import type { JobContext, JobFailure, Queue } from "@aspenjs/coordination";
import { encodeText, formatDuration, printable, UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Command } from "commander";
import { countParser } from "../../../arguments/arg-parser.ts";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { limits } from "../../../limits.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import {
  exitCodeOfSignal,
  refuseSuspension,
  runInGroup,
  StartFailure,
  type GroupEnd,
} from "../../../terminal/process-group.ts";
import { splitAtCommand, variableText, type Words } from "../command-line.ts";
import { timeoutOption } from "../holding.ts";
import { graceMsOf, labelOption, scopedCommand, ttlOption, withScope } from "../scope.ts";
import type { LeaseOptions, ScopeOptions } from "../scope.ts";
import { payloadText, queueOf } from "./payload.ts";

const OUTLASTED_CODES = ["resource_exhausted", "unsupported", "invalid_request"];

interface WorkOptions extends ScopeOptions, LeaseOptions {
  readonly concurrency: number;
  readonly timeout?: number;
  readonly untilEmpty?: boolean;
  readonly jsonInput?: boolean;
}

export function queueWorkCommand(): AspenCommand {
  return scopedCommand("work")
    .summary("run a command for each job")
    .description(
      "Runs the command for each job, until Ctrl-C. The job is done if the command exits with 0. Otherwise the attempt has\n" +
        "failed, and the end of the command's standard error is its error.",
    )
    .usage("[options] <name> -- <command...>")
    .argument("<name>", "the queue")
    .argument("[command...]", "the command and its arguments, after --")
    .option("--concurrency <n>", "how many jobs run at once", countParser(1, limits.jobConcurrencyMax), 1)
    .addOption(timeoutOption("end the command after this time, which fails the attempt"))
    .option("--until-empty", "exit when no job waits, is delayed or runs")
    .option("--json-input", "pass a string as JSON too, with its quotes")
    .addOption(ttlOption())
    .addOption(labelOption())
    .notes(`
The command gets the job and a line feed on standard input: a string without its quotes, and anything else as JSON. Its
environment has ASPEN_QUEUE_NAME, ASPEN_JOB_ID, ASPEN_JOB_ATTEMPT and ASPEN_JOB_GROUP.

The first Ctrl-C or SIGTERM lets the running jobs finish. The second one ends their commands, and returns the jobs to the
queue without counting the attempt. Each command has a process group, which is ended as by "aspen lock".
`)
    .examples("aspen queue work emails --concurrency 4 --until-empty -- cat")
    .run((invocation, _name: unknown, _words: unknown, options: WorkOptions, command: Command) => {
      const { names, words } = splitAtCommand(command, 1);
      const [name = ""] = names;
      if (words === undefined) throw new UsageError("specify the command to run for each job after --");
      return withScope(invocation, options, (scope) =>
        new CommandWorker(invocation, queueOf(scope, name), words, options).run(),
      );
    });
}

/**
 * Runs a command for each job of a queue. A job must not be retried elsewhere while its command still runs, so this
 * class, and not the queue's worker, handles timeouts and returns jobs, after the command's process group has ended.
 */
class CommandWorker {
  readonly #invocation: Invocation;
  readonly #queue: Queue<Uint8Array>;
  readonly #words: Words;
  readonly #options: WorkOptions;
  readonly #stopping = new AbortController();
  /** The commands that are running, each with the controller that terminates it. */
  readonly #running = new Map<Promise<GroupEnd>, AbortController>();
  /** The attempts in progress. Shutdown waits for them, so that their jobs are not returned to the queue unfinished. */
  readonly #handlers = new Set<Promise<unknown>>();
  #isReturning = false;
  #startFailure: StartFailure | undefined;

  constructor(invocation: Invocation, queue: Queue<Uint8Array>, words: Words, options: WorkOptions) {
    this.#invocation = invocation;
    this.#queue = queue;
    this.#words = words;
    this.#options = options;
  }

  async run(): Promise<ExitCode> {
    const invocation = this.#invocation;
    const { concurrency, untilEmpty = false } = this.#options;
    using interruption = watchForInterruption(invocation.host, () => this.#returnJobs());
    using _suspension = refuseSuspension(() => invocation.hint("aspen: a worker cannot be suspended"));
    const { signal } = this.#stopping;
    const worker = this.#queue.work((job, context) => this.#handle(job, context), {
      concurrency,
      signal,
      onError: (error, failure) => this.#report(error, failure),
    });
    const emptied = untilEmpty ? [this.#queue.untilEmpty({ signal })] : [];
    try {
      await Promise.race([worker.closed, interruption.interrupted, once(signal, "abort"), ...emptied]);
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#stopping.abort();
      if (interruption.signal.aborted && this.#running.size > 0) {
        invocation.hint("waiting for the running jobs; press Ctrl-C again to return them to the queue");
      }
      while (this.#handlers.size > 0) await Promise.allSettled(this.#handlers);
      // One turn of the event loop lets the worker receive the outcomes of the last handlers before it is closed.
      await new Promise((resolve) => setImmediate(resolve));
      await worker.close({ timeoutMs: 0 });
    }
    if (this.#startFailure === undefined) return this.#isReturning ? EXIT_CODES.failed : EXIT_CODES.ok;
    invocation.hint(`aspen: ${printable(this.#startFailure.message)}`);
    return this.#startFailure.exitCode;
  }

  #returnJobs(): void {
    if (this.#running.size === 0) return this.#invocation.host.exitNow();
    this.#isReturning = true;
    for (const ending of this.#running.values()) ending.abort();
  }

  async #handle(job: Uint8Array, context: JobContext): Promise<void> {
    if (!this.#stopping.signal.aborted) {
      const attempt = this.#attempt(job, context);
      this.#handlers.add(attempt);
      if ((await attempt.finally(() => this.#handlers.delete(attempt))) === "done") return;
    }
    // To return the job to the queue, this handler stays pending, because closing the worker returns the job of every
    // handler that has not ended.
    if (!context.signal.aborted) await once(context.signal, "abort");
  }

  async #attempt(job: Uint8Array, context: JobContext): Promise<"done" | "return"> {
    const { timeout } = this.#options;
    const ending = new AbortController();
    const end = (): void => ending.abort();
    context.signal.addEventListener("abort", end);
    const timer = timeout === undefined ? undefined : setTimeout(end, timeout);
    let tail = Buffer.alloc(0);
    const running = this.#start(job, context, ending.signal, (chunk) => {
      tail = Buffer.concat([tail, chunk]).subarray(-limits.jobErrorBytesMax);
    });
    this.#running.set(running, ending);
    let ended: GroupEnd;
    try {
      ended = await running;
    } catch (error) {
      if (!(error instanceof StartFailure)) throw error;
      // The command cannot be started. The worker stops, because every other job would fail too and become a dead
      // letter.
      this.#startFailure = error;
      this.#stopping.abort();
      return "return";
    } finally {
      clearTimeout(timer);
      this.#running.delete(running);
    }
    const { exitCode, wasAborted } = ended;
    if (exitCode === 0 && !wasAborted) return "done";
    if (this.#isReturning || (exitCode === exitCodeOfSignal("SIGPIPE") && (await this.#isOutputGone()))) {
      return "return";
    }
    const problem = wasAborted ? `timed out after ${formatDuration(timeout ?? 0)}` : `exit code ${exitCode}`;
    // Keeping only the end of the output may have split a character, so leading replacement characters are removed.
    const output = tail
      .toString()
      .replace(/^\ufffd+/, "")
      .trim();
    // The stack trace is emptied, because it would be stored with the job and says nothing about the command.
    throw Object.assign(new Error(output === "" ? problem : `${problem}: ${output}`), { stack: "" });
  }

  /**
   * Checks whether the reader of standard output has gone, as after `| head`, in which case every other job would fail
   * too. Only a write can show that: the host reports the broken pipe as an interruption.
   */
  async #isOutputGone(): Promise<boolean> {
    const { host } = this.#invocation;
    using interruption = watchForInterruption(host, () => undefined);
    if (!host.terminal.output.isTty) await host.terminal.output.write("\n");
    return interruption.signal.aborted || this.#stopping.signal.aborted;
  }

  #start(
    job: Uint8Array,
    { id, attempt, group = "" }: JobContext,
    signal: AbortSignal,
    keep: (chunk: Buffer) => void,
  ): Promise<GroupEnd> {
    const { variables, terminal } = this.#invocation.host;
    const text = payloadText(job, this.#options.jsonInput);
    return runInGroup({
      words: this.#words,
      variables: {
        ...variables,
        ASPEN_QUEUE_NAME: this.#queue.name,
        ASPEN_JOB_ID: variableText(id),
        ASPEN_JOB_ATTEMPT: String(attempt),
        ASPEN_JOB_GROUP: variableText(group),
      },
      graceMs: graceMsOf(this.#options),
      signal,
      pipes: {
        input: text === undefined ? job : encodeText(`${text}\n`),
        onErrorOutput: (chunk) => {
          keep(chunk);
          return terminal.errors.write(chunk);
        },
      },
    });
  }

  #report(error: Error, failure: JobFailure | undefined): void {
    if (failure === undefined) {
      // Only errors that the worker survives, such as a full cluster or a broken schedule, are printed here. The others
      // stop the worker, and `run` throws them.
      const isOutlasted = error instanceof AspenError && OUTLASTED_CODES.includes(error.code);
      if (isOutlasted) this.#invocation.hint(`aspen: ${printable(error.message)}`);
      return;
    }
    const { id, attempt, isDead } = failure;
    // Only the part before the colon is shown, because the rest is the command's output, which was printed already.
    const [problem] = error.message.split(": ", 1);
    const line = `job ${id} has failed in attempt ${attempt}${isDead ? " and is dead" : ""}: ${problem}`;
    this.#invocation.hint(`aspen: ${printable(line)}`);
  }
}
