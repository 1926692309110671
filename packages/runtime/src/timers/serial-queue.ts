/** Runs tasks one after the other, in the order of the calls. After a failed task the next one runs. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  /** Resolves when all tasks so far have ended. Only their callers get their failures. */
  get settled(): Promise<unknown> {
    return this.#last;
  }

  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => {});
    return result;
  }
}
