/** Runs a program in another process, and calls its functions. */
import { fork, type ChildProcess, type ForkOptions } from "node:child_process";
import { once } from "node:events";
import { cleanUpOnExit } from "./clean-up.ts";

/** The functions that a program passes to `offer`. Their arguments and results are copied between the processes. */
export type Functions = Readonly<Record<string, (...parts: never[]) => unknown>>;

export interface ProgramOptions extends ForkOptions {
  /** The time limit of each call, which should catch only a process that hangs. By default there is none. */
  readonly timeoutMs?: number;
}

type Request = readonly [name: string, ...parts: never[]];
type Response<Result> = { readonly result: Result } | { readonly failure: string };
type ResultOf<Offered extends Functions, Name extends keyof Offered> = Awaited<ReturnType<Offered[Name]>>;

/**
 * The options for a program that loads installed packages. The program inherits no flags of Node.js, because the source
 * condition would make it look for TypeScript sources.
 */
export const USES_INSTALLED: ProgramOptions = { execArgv: [] };

/** A process whose script calls `offer`. It takes one call at a time, and is killed when this process exits. */
export class ChildProgram<Offered extends Functions> {
  readonly process: ChildProcess;
  readonly #timeoutMs: number | undefined;
  readonly #ended = new AbortController();

  constructor(script: URL, words: readonly string[] = [], { timeoutMs, ...options }: ProgramOptions = {}) {
    this.#timeoutMs = timeoutMs;
    this.process = fork(script, words, { serialization: "advanced", ...options });
    this.process.once("exit", (code, signal) => this.#ended.abort(`has ended with ${code ?? signal}`));
    const kill = cleanUpOnExit(() => this.process.kill("SIGKILL"));
    this.process.once("exit", kill);
  }

  get pid(): number {
    return Number(this.process.pid);
  }

  call<Name extends keyof Offered & string>(
    name: Name,
    ...parts: Parameters<Offered[Name]>
  ): Promise<ResultOf<Offered, Name>> {
    return this.callWithin(this.#timeoutMs, name, ...parts);
  }

  /** Like `call`, with a time limit for this call alone. */
  async callWithin<Name extends keyof Offered & string>(
    timeoutMs: number | undefined,
    name: Name,
    ...parts: Parameters<Offered[Name]>
  ): Promise<ResultOf<Offered, Name>> {
    const { signal } = this.#ended;
    // A timeout stops the process, because its late response could be mistaken for the response to the next call.
    const giveUp = (): void => void this.stop(`has not responded within ${timeoutMs} ms`);
    const timer = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
    if (this.process.connected) this.process.send([name, ...parts]);
    const [response] = (await once(this.process, "message", { signal })
      .catch((cause: unknown) => {
        throw new Error(`a child process ${String(signal.reason ?? "has failed")}`, { cause });
      })
      .finally(() => clearTimeout(timer))) as [Response<ResultOf<Offered, Name>>];
    if ("failure" in response) throw new Error(response.failure);
    return response.result;
  }

  /** Kills the process. The reason becomes part of the error of a pending call. */
  async stop(reason = "was stopped"): Promise<void> {
    this.#ended.abort(reason);
    if (this.process.kill("SIGKILL")) await once(this.process, "exit");
  }

  /**
   * Lets the process exit by itself instead of killing it, so that `--cpu-prof` in `NODE_OPTIONS` writes its profile.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#ended.signal.aborted || !this.process.connected) return;
    this.process.disconnect();
    await once(this.process, "exit");
  }
}

/**
 * Lets the parent process call these functions through its `ChildProgram`. This process exits when the parent
 * disconnects.
 * @param around runs each call, for example inside a span
 */
export function offer(functions: Functions, around = (call: () => Promise<unknown>) => call()): void {
  const send = (response: Response<unknown>): void => void process.send?.(response);
  process.on("message", ([name, ...parts]: Request) => {
    around(async () => functions[name]?.(...parts)).then(
      (result) => send({ result }),
      (error: unknown) => send({ failure: String(error) }),
    );
  });
  process.once("disconnect", () => process.exit());
}
