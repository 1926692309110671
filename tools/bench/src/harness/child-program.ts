import { fork, type ChildProcess, type ForkOptions } from "node:child_process";
import { once } from "node:events";

type Reply<Answer> = { readonly answer: Answer } | { readonly failure: string };

/** A process whose script calls `answerOrders`. It takes one order at a time, and ends with its parent. */
export class ChildProgram<Order extends object | string, Answer> {
  readonly process: ChildProcess;
  readonly #ended = new AbortController();

  constructor(script: URL, words: readonly string[] = [], options: ForkOptions = {}) {
    this.process = fork(script, words, { serialization: "advanced", ...options });
    this.process.once("exit", (code, signal) => this.#ended.abort(`has ended with ${code ?? signal}`));
  }

  async ask(order: Order, timeoutMs?: number): Promise<Answer> {
    const { signal } = this.#ended;
    // A timeout stops the process, because its late answer could be mistaken for the answer to the next order.
    const giveUp = (): void => void this.stop(`has not answered within ${timeoutMs} ms`);
    const timer = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
    if (this.process.connected) this.process.send(order);
    const [reply] = (await once(this.process, "message", { signal })
      .catch((cause: unknown) => {
        throw new Error(`a worker process ${String(signal.reason ?? "has failed")}`, { cause });
      })
      .finally(() => clearTimeout(timer))) as [Reply<Answer>];
    if ("failure" in reply) throw new Error(reply.failure);
    return reply.answer;
  }

  /** Kills the process. The reason becomes part of the error of a pending `ask`. */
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

export function answerOrders<Order, Answer>(carryOut: (order: Order) => Promise<Answer>): void {
  const send = (reply: Reply<Answer>): void => void process.send?.(reply);
  process.on("message", (order: Order) => {
    carryOut(order).then(
      (answer) => send({ answer }),
      (error: unknown) => send({ failure: String(error) }),
    );
  });
  process.once("disconnect", () => process.exit());
}
