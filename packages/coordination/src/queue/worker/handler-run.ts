import type { TransactionOperation } from "@aspenjs/api";
import { assertNoSurplus, durationUntil } from "@aspenjs/api/internal";
import { AspenError } from "@aspenjs/runtime";
import { assertFunction, wholeMs } from "../../arguments.ts";
import type { Context } from "../../context.ts";
import { escapeName } from "../../names.ts";
import { Draft } from "../../transactions/draft.ts";
import { viewOf } from "../../transactions/transaction-view.ts";
import type { Transaction } from "../../transactions/transaction.ts";
import { asError, messageOf } from "../problems.ts";
import { JSON_CODEC } from "../queue-parts.ts";
import type { JobContext } from "../queue.ts";
import type { JobData } from "./job-data.ts";

export interface RunHost {
  readonly signal: AbortSignal;
  readonly data: JobData;
}

/** What `snooze` or `fail` has asked for. It holds even if the handler catches what they throw. */
export type Decision =
  | { readonly kind: "snooze"; readonly delayMs: number }
  | { readonly kind: "fail"; readonly error: unknown };

type Facts = Omit<JobContext, "signal" | "tx" | "step" | "progress" | "snooze" | "fail">;

/**
 * One call of a handler. Its signal and its transaction are created when they are first used: most handlers use neither,
 * and both cost more than the rest of an attempt.
 */
export class HandlerRun {
  readonly jobContext: JobContext;
  draft: Draft | undefined;
  decision: Decision | undefined;
  /** By name. */
  steps: Map<string, Promise<unknown>> | undefined;
  #isEnded = false;
  /** The step whose function runs, if that is certain. Beside parallel steps, other code may use the transaction. */
  #currentStep: string | undefined;
  #openStepCount = 0;
  #hasParallelSteps = false;

  constructor(context: Context, facts: Facts, host: RunHost) {
    const tx = (): Transaction => {
      this.draft ??= new Draft(context, () => host.signal);
      this.draft.onChange ??= () => {
        if (this.#currentStep === undefined) return;
        this.#refuse(`a retry would lose changes of tx during the step "${this.#currentStep}"; make them after it`);
      };
      if (this.#isEnded) this.draft.end();
      return viewOf(this.draft);
    };
    this.jobContext = {
      id: facts.id,
      attempt: facts.attempt,
      isLastAttempt: facts.isLastAttempt,
      addedAtMs: facts.addedAtMs,
      group: facts.group,
      scheduledAtMs: facts.scheduledAtMs,
      step: (...given) => this.#step(host, given) as never,
      progress: (...given) => {
        assertNoSurplus("progress", 1, given);
        return this.#isEnded ? Promise.resolve() : host.data.report(given[0]);
      },
      snooze: (...given) => {
        assertNoSurplus("snooze", 1, given);
        const [until] = given;
        const delayMs = typeof until === "object" ? durationUntil("the date", until, context.clock.wallMs()) : until;
        this.decision ??= { kind: "snooze", delayMs: wholeMs("the time of snooze, unless it is a Date,", delayMs) };
        throw new AspenError("conflict", "the job is snoozed; let this error end the handler");
      },
      fail: (...given) => {
        assertNoSurplus("fail", 1, given);
        this.decision ??= { kind: "fail", error: given[0] };
        throw asError(given[0]);
      },
      get signal() {
        return host.signal;
      },
      get tx() {
        return tx();
      },
    };
  }

  /** @returns the steps that make the changes of the transaction */
  end(): TransactionOperation[] {
    this.#isEnded = true;
    return this.draft?.end() ?? [];
  }

  async #step(host: RunHost, given: [name: string, run: () => unknown]): Promise<unknown> {
    const [name, run] = given;
    assertNoSurplus("step", 2, given);
    assertFunction("the second argument of step(name, run)", run);
    if (this.#isEnded || this.decision !== undefined) {
      throw new AspenError("invalid_request", "the handler has ended; await each step");
    }
    const steps = (this.steps ??= new Map());
    if (steps.has(name)) {
      throw new AspenError("invalid_request", `the step "${name}" has run already; give each its own name`);
    }
    const result = host.data.step(escapeName("the name of a step", name), () => this.#call(name, run));
    steps.set(name, result);
    if (this.#openStepCount++ > 0) [this.#hasParallelSteps, this.#currentStep] = [true, undefined];
    try {
      return await result;
    } catch (error) {
      // The handler may try it again.
      steps.delete(name);
      throw error;
    } finally {
      this.#openStepCount -= 1;
    }
  }

  async #call(name: string, run: () => unknown): Promise<Uint8Array> {
    this.#currentStep = name;
    const running = new Promise((resolve) => resolve(run()));
    if (this.#hasParallelSteps) this.#currentStep = undefined;
    const result = await running.finally(() => (this.#currentStep = undefined));
    try {
      return JSON_CODEC.encode({ result });
    } catch (cause) {
      return this.#refuse(`the result of the step "${name}" cannot be stored: ${messageOf(cause)}`);
    }
  }

  /** A retry would repeat the step's effect, and then fail in the same way. */
  #refuse(message: string): never {
    return this.jobContext.fail(new AspenError("invalid_request", message));
  }
}
