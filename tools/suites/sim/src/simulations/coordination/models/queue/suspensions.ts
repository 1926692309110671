/**
 * Checks the records of jobs that are suspended in their workers (QW7), and notes which sleeps a wake has ended. The model's
 * handlers do no untracked work beside their sleeps, so none of them may resume in a paused queue.
 */
import { textOf, type Change } from "../../ledger.ts";
import type { ModelTools } from "../../model.ts";
import { jobOf, LONG_SLEEPS_MS, sleepName, type Life } from "./life.ts";

interface History {
  readonly prefix: string;
  readonly isPaused: boolean;
  readonly lives: ReadonlyMap<number, Life>;
  wasWokenSince(life: Life, revision: number): boolean;
}

export class SuspensionCheck {
  static readonly situations = ["suspended in memory", "woken while suspended", "suspension ended"];
  readonly #tools: ModelTools;
  readonly #history: History;

  constructor(tools: ModelTools, history: History) {
    this.#tools = tools;
    this.#history = history;
  }

  /** @param writer the worker whose transaction the commit is */
  onCommit(changes: readonly Change[], writer: string | undefined): void {
    const { expect, ledger } = this.#tools;
    const { prefix, lives } = this.#history;
    const [active, suspensions] = [`${prefix}jobs/active/`, `${prefix}rests/`];
    for (const change of changes) {
      const { key, after } = change;
      if (writer === undefined && key.includes("/waits/") && textOf(after).includes('"wokenMs"')) this.#noteMarked(key);
      const folder = [active, suspensions].find((each) => key.startsWith(each));
      if (folder === undefined) continue;
      const name = key.slice(folder.length);
      const job = ledger.entries.get(active + name);
      expect(
        job !== undefined || !ledger.entries.has(suspensions + name),
        `the record ${suspensions + name} has no job`,
      );
      const life = job && folder === suspensions ? lives.get(jobOf(job).number) : undefined;
      if (life !== undefined) this.#explain(life, change, writer);
    }
  }

  /** Checks a change of the record of a job that stays with its worker. */
  #explain(life: Life, { before, after }: Change, writer: string | undefined): void {
    const { expect, count, ledger } = this.#tools;
    const { name, claim } = life;
    if (before !== undefined && after !== undefined) {
      expect(this.#history.wasWokenSince(life, ledger.revision), `the record of ${name} changes without a wake`);
      return count("woken while suspended", name);
    }
    if (claim === undefined || claim.worker !== writer) {
      return expect(false, `a suspension of ${name} begins or ends without its worker`);
    }
    expect(claim.lastRun?.end === "asleep", `${name} is suspended, but its handler does not sleep`);
    expect(after !== undefined || !this.#history.isPaused, `${name} resumes while the queue is paused`);
    claim.suspension = after === undefined ? "ended" : "stored";
    life.enter("active", ledger.revision);
    count(after === undefined ? "suspension ended" : "suspended in memory", name);
  }

  #noteMarked(key: string): void {
    for (const life of this.#history.lives.values()) {
      const delayMs = life.job.sleepsMs.find((each) => key.endsWith(`/${sleepName(life.job, each)}`));
      if (delayMs === undefined) continue;
      life.markedSleepsMs.add(delayMs);
      life.isSleepWoken ||= LONG_SLEEPS_MS.includes(delayMs);
    }
  }
}
