type State =
  | { readonly kind: "held" | "given" | "over" }
  /** The handler has asked the worker for a slot. */
  | { readonly kind: "wanted"; readonly regained: PromiseWithResolvers<void> };

/** The slot of a running handler, which gives it up while it only awaits the results of other jobs (QS5). */
export class HandlerSlot {
  readonly #tell: (event: "awaitsResult" | "waitEnded") => void;
  readonly #lost = new AbortController();
  #state: State = { kind: "held" };

  constructor(tell: (event: "awaitsResult" | "waitEnded") => void) {
    this.#tell = tell;
  }

  get isHeld(): boolean {
    return this.#state.kind === "held";
  }

  /** Aborts if the attempt ends while the handler has no slot. The handler then never gets a slot again. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  giveUp(): void {
    if (!this.isHeld) return;
    this.#state = { kind: "given" };
    this.#tell("awaitsResult");
  }

  /** Resolves when the handler has a slot again, or when the attempt is over. */
  regain(): Promise<void> {
    if (this.#state.kind === "given") {
      this.#state = { kind: "wanted", regained: Promise.withResolvers() };
      this.#tell("waitEnded");
    }
    return this.#state.kind === "wanted" ? this.#state.regained.promise : Promise.resolve();
  }

  noteRegained(): void {
    this.#enter("held");
  }

  noteOver(reason: unknown): void {
    if (this.isHeld) return;
    this.#lost.abort(reason);
    this.#enter("over");
  }

  #enter(kind: "held" | "over"): void {
    if (this.#state.kind === "wanted") this.#state.regained.resolve();
    this.#state = { kind };
  }
}
