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
import type { JobHeader } from "../stored-job.ts";
import type { ClaimedJob } from "./claimed-job.ts";
import type { JobData } from "./job-data.ts";

export interface RunHost {
  readonly signal: AbortSignal;
  readonly data: JobData;
  readonly claimed: ClaimedJob;
}

/** What `snooze` or `fail` has asked for. It holds even if the handler catches what they throw. */
export type Decision =
  | { readonly kind: "snooze"; readonly change: Partial<JobHeader> }
  | { readonly kind: "fail"; readonly error: unknown };

type Facts = Omit<JobContext, "signal" | "tx" | "step" | "sleep" | "progress" | "snooze" | "fail">;

/**
 * One call of a handler, with the `JobContext` that the handler gets. The signal and the transaction are created at
 * their first use, because most handlers use neither, and both cost more than the rest of an attempt.
 *
 * QT6  A later run skips a stored step, and so would commit without checking what that step has read through `tx`. Such
 *      a read is therefore refused. While steps run in parallel, it is not known whose read it is. Those steps store
 *      the names of these reads, and a run that skips them may commit only if it has made the same reads itself.
 */
export class HandlerRun {
  readonly jobContext: JobContext;
  draft: Draft | undefined;
  decision: Decision | undefined;
  /** The results of the `step` calls of this run, by the name of the step. */
  steps: Map<string, Promise<unknown>> | undefined;
  #isEnded = false;
  /**
   * The name of the step whose function is running. It is `undefined` when steps run in parallel, because a use of `tx`
   * may then come from any of them, or from other code.
   */
  #currentStep: string | undefined;
  #openStepCount = 0;
  #hasParallelSteps = false;
  /**
   * `#reads` has the keys that this run has read through `tx`. `#neededReads` has the keys that were read during its
   * stored steps, each with the step's name. The run may commit only if it has read those itself (QT6).
   */
  #reads: string[] | undefined;
  #neededReads: Map<string, string> | undefined;

  constructor(context: Context, facts: Facts, host: RunHost) {
    const tx = (): Transaction => {
      this.draft ??= new Draft(context, () => host.signal);
      this.draft.onChange ??= () => {
        if (this.#currentStep === undefined) return;
        this.#refuse(`a retry would lose changes of tx during the step "${this.#currentStep}"; make them after it`);
      };
      this.draft.onRead ??= (name) => {
        (this.#reads ??= []).push(name);
        if (this.#currentStep !== undefined) this.#refuse(readInStep(this.#currentStep));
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
        assertNoSurplus<JobContext["progress"]>("progress", 1, given);
        return this.#isEnded ? Promise.resolve() : host.data.report(given[0]);
      },
      sleep: (...given) => this.#sleep(context, host, given),
      snooze: (...given) => {
        assertNoSurplus<JobContext["snooze"]>("snooze", 1, given);
        return this.#snooze({ delayMs: delayOf(context, "snooze", given[0]) });
      },
      fail: (...given) => {
        assertNoSurplus<JobContext["fail"]>("fail", 1, given);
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

  /**
   * Ends the run, after which the handler's context refuses calls.
   * @returns the operations that apply the changes of `tx`
   */
  end(): TransactionOperation[] {
    this.#isEnded = true;
    const changes = this.draft?.end() ?? [];
    if (changes.length === 0 && this.draft?.needsPlan !== true) return changes;
    for (const name of this.#reads ?? []) this.#neededReads?.delete(name);
    const [step] = this.#neededReads?.values() ?? [];
    if (step !== undefined) {
      this.decision ??= { kind: "fail", error: new AspenError("invalid_request", readInStep(step)) };
    }
    return changes;
  }

  #snooze(change: Partial<JobHeader>): never {
    this.decision ??= { kind: "snooze", change: { ...change, isSnoozed: true } };
    throw new AspenError("conflict", "the job is snoozed; let this error end the handler");
  }

  /**
   * Implements `sleep` as a step. The first run snoozes the job, and the cluster's time makes it due again. The next
   * run finds the sleep's name in the job's header, and stores the step as done.
   */
  async #sleep(context: Context, host: RunHost, given: [name: string, until: number | Date]): Promise<void> {
    assertNoSurplus<JobContext["sleep"]>("sleep", 2, given);
    const [asleep, until] = given;
    const delayMs = delayOf(context, "sleep", until);
    await this.#step(host, [
      asleep,
      () => void (host.claimed.job.header.asleep === asleep || this.#snooze({ delayMs, asleep })),
    ]);
  }

  async #step(host: RunHost, given: [name: string, run: () => unknown]): Promise<unknown> {
    const [name, run] = given;
    assertNoSurplus<JobContext["step"]>("step", 2, given);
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
    if (this.#openStepCount++ > 0) {
      this.#hasParallelSteps = true;
      this.#currentStep = undefined;
    }
    try {
      const stored = await result;
      for (const read of stored.reads ?? []) (this.#neededReads ??= new Map()).set(read, name);
      return stored.result;
    } catch (error) {
      // A failed step is forgotten, so that the handler may call it again under the same name.
      steps.delete(name);
      throw error;
    } finally {
      this.#openStepCount -= 1;
    }
  }

  async #call(name: string, run: () => unknown): Promise<Uint8Array> {
    const readCount = this.#reads?.length ?? 0;
    this.#currentStep = name;
    const running = new Promise((resolve) => resolve(run()));
    if (this.#hasParallelSteps) this.#currentStep = undefined;
    const result = await running.finally(() => (this.#currentStep = undefined));
    try {
      const reads = this.#reads?.slice(readCount) ?? [];
      return JSON_CODEC.encode(reads.length === 0 ? { result } : { result, reads });
    } catch (cause) {
      return this.#refuse(`the result of the step "${name}" cannot be stored: ${messageOf(cause)}`);
    }
  }

  /** Fails the job without a retry, because a retry would repeat the step's effect and then fail in the same way. */
  #refuse(message: string): never {
    return this.jobContext.fail(new AspenError("invalid_request", message));
  }
}

function delayOf({ clock }: Context, call: string, until: number | Date): number {
  const delayMs = typeof until === "object" ? durationUntil("the date", until, clock.wallMs()) : until;
  return wholeMs(`the time of ${call}, unless it is a Date,`, delayMs);
}

function readInStep(step: string): string {
  return `a retry would not check what tx reads during the step "${step}"; read it after the step, or read with the client`;
}
