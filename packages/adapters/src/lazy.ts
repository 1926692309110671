/** A value, such as a namespace, that an adapter derives from its client, which may not be open yet. */
export class Lazy<Value> {
  /** Runs the work as soon as the value exists, in the order of the calls. Rejects if the client could not be opened. */
  readonly use: <Result>(work: (value: Value) => Result | Promise<Result>) => Promise<Result>;

  private constructor(use: Lazy<Value>["use"]) {
    this.use = use;
  }

  /**
   * Wraps a value that exists already. `use` starts its work synchronously, so that the work precedes any later call of
   * the client, such as `close`.
   */
  static of<Value>(value: Value): Lazy<Value> {
    return new Lazy(async (work) => work(value));
  }

  /** Calls `open` at the first use, and at the next use after it has failed. */
  static from<Value>(open: () => Promise<Value>): Lazy<Value> {
    let opening: Promise<Value> | undefined;
    const forget = (error: unknown): never => {
      opening = undefined;
      throw error;
    };
    return new Lazy((work) => (opening ??= open().catch(forget)).then(work));
  }

  /** Returns the same lazy value, but each use goes through `run`, which decides when to start it. */
  through(run: <Result>(value: Value, start: () => Result | Promise<Result>) => Promise<Result>): Lazy<Value> {
    return new Lazy((work) => this.use((value) => run(value, () => work(value))));
  }

  /** Derives another value once, at its first use. */
  map<Derived extends object>(derive: (value: Value) => Derived): Lazy<Derived> {
    let derived: Derived | undefined;
    return new Lazy((work) => this.use((value) => work((derived ??= derive(value)))));
  }
}
